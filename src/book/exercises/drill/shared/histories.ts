import { checkOperations, findModel } from '../../../../checkers/index.ts';
import { NO_MACHINE } from '../../../../core/ids.ts';
import type { SeededRandom } from '../../../../core/random.ts';
import { assertDefined } from '../../../../core/unreachable.ts';
import type { Operation } from '../../../../history/operation.ts';
import type { Block } from '../../../../view/block.ts';
import { figureBlock } from '../../../../view/diagram/figure.ts';
import type { TimelineData } from '../../../../view/diagram/timeline.ts';
import { drawTimeline } from '../../../../view/diagram/timeline.ts';
import type { Variation } from '../drill.ts';

/** A successful read or write. No two writes of a key have the same value. */
export interface Access {
  /** Operations are numbered from 1, in the order in which they begin. */
  readonly id: number;
  readonly client: string;
  readonly effect: 'read' | 'write';
  readonly key: string;
  readonly value: string;
  /** Positions in time. No two are equal. */
  readonly start: number;
  readonly end: number;
}

export type History = readonly Access[];

export type Write = Pick<Access, 'key' | 'value'>;

/** The value of every key before its first write. */
export const INITIAL_VALUE = 'red';

export const REGISTER_WRITES: readonly Write[] = ['blue', 'green', 'pink'].map((value) => ({ key: 'x', value }));

export const HISTORY_LEGEND =
  'Each bar lasts from a request to its response, and each read returned the value at the end of its row.';

const CLIENTS = ['ana', 'ben', 'carl'];

export const readsOf = (history: History): History => history.filter(({ effect }) => effect === 'read');

export const endsBefore = (first: Access, second: Access): boolean => first.end < second.start;

/** The initial value, and those whose writes began before the read ended. */
const readableValues = (history: History, read: Access): readonly string[] => [
  INITIAL_VALUE,
  ...history
    .filter(({ effect, key, start }) => effect === 'write' && key === read.key && start < read.end)
    .map(({ value }) => value),
];

/** Interleaves `writes` with reads of their keys. Each client runs one operation at a time. */
export function generateHistory(random: SeededRandom, writes: readonly Write[], readCount: number): History {
  const reads = Array.from({ length: readCount }, () => ({
    effect: 'read' as const,
    key: random.pick(writes).key,
    value: '',
  }));
  const [first, ...rest] = writes.map((write) => ({ effect: 'write' as const, ...write }));
  // Operations are taken from the end, so a write starts first.
  // A history that began with a read would waste it.
  const waiting = [...random.shuffle([...rest, ...reads]), assertDefined(first, 'a history has a write')];

  // At each tick, a random client starts its next operation or ends its running one.
  const running = new Map<string, Omit<Access, 'end'>>();
  const history: Access[] = [];
  for (let time = 0; waiting.length + running.size > 0; time++) {
    const client = random.pick(waiting.length > 0 ? CLIENTS : [...running.keys()]);
    const open = running.get(client);
    if (open === undefined) {
      const next = assertDefined(waiting.pop(), 'an idle client is picked only while operations wait');
      running.set(client, { ...next, id: history.length + running.size + 1, client, start: time });
    } else {
      history.push({ ...open, end: time });
      running.delete(client);
    }
  }

  // The reads get their values last, at random, so the history may violate any model.
  history.sort((a, b) => a.id - b.id);
  return history.map((access) =>
    access.effect === 'read' ? { ...access, value: random.pick(readableValues(history, access)) } : access,
  );
}

/** The histories in which one read returns another value. */
export const changeOneRead = (history: History): readonly Variation<History>[] =>
  readsOf(history).flatMap((read) =>
    readableValues(history, read)
      .filter((value) => value !== read.value)
      .map(
        (value): Variation<History> => [
          history.with(read.id - 1, { ...read, value }),
          `read ${read.id} returns ${value} instead of ${read.value}`,
        ],
      ),
  );

const toOperation = ({ id, client, effect, key, value, start, end }: Access): Operation => ({
  id,
  process: client,
  client,
  node: NO_MACHINE,
  effect,
  key,
  value: value === INITIAL_VALUE ? null : value,
  status: 'ok',
  callRank: start,
  returnRank: end,
  callUs: start,
  returnUs: end,
});

function check(model: string, history: History, order: boolean): ReturnType<typeof checkOperations> {
  const checker = assertDefined(findModel(model), 'drills name only known models');
  return checkOperations(checker, history.map(toOperation), { steps: 100_000, order, verdictOnly: true });
}

export const satisfies = (model: string, history: History): boolean => check(model, history, false).valid === true;

/** The checker's order for a history that satisfies the model. */
export const legalOrder = (model: 'linearizable' | 'sequential', history: History): History =>
  assertDefined(check(model, history, true).order, 'a valid history has an order').flatMap((row) => history[row] ?? []);

export const formatOrder = (order: History): string => order.map(({ id }) => id).join(', ');

export function drawHistory(history: History): Block {
  const data: TimelineData = {
    operations: history.map(({ id, client, effect, key, value, start, end }) => ({
      n: id,
      client,
      callUs: start,
      returnUs: end,
      status: 'ok',
      ...(effect === 'read' ? { label: `read ${key}`, result: value } : { label: `write ${key}=${value}`, result: '' }),
    })),
    faults: [],
    nowUs: 2 * history.length,
    ordered: true,
  };
  // The last row says that the drawing is not to scale, and these histories have no times.
  return figureBlock({ kind: 'timeline', data }, (width) => drawTimeline(data, width).slice(0, history.length));
}
