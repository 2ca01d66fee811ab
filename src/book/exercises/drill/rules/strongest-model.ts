import { assertDefined } from '../../../../core/unreachable.ts';
import { choiceForm } from '../answer-forms.ts';
import type { Drill } from '../drill.ts';
import type { Access, History } from '../shared/histories.ts';
import {
  changeOneRead,
  drawHistory,
  endsBefore,
  formatOrder,
  generateHistory,
  HISTORY_LEGEND,
  INITIAL_VALUE,
  legalOrder,
  readsOf,
  satisfies,
} from '../shared/histories.ts';

// Asks for the strongest model that a history satisfies. The checkers decide the answer, and this file explains it.
// Each key is written once, so a read either returns that write's value or misses it and returns the initial value.
// A model is violated if its constraints order a write before a read that misses it. Operations are numbered from 1 in
// the order in which they begin (`id`).

/** With one write per key, all the usual definitions of causal consistency agree. */
const WRITES = [
  { key: 'x', value: 'blue' },
  { key: 'y', value: 'green' },
];

const MODELS = ['linearizable', 'sequential', 'causal'] as const;
const CHOICES = ['linearizability', 'sequential consistency', 'causal consistency', 'none of these'];

/** An index into `CHOICES`. */
function strongestModelOf(history: History): number {
  const index = MODELS.findIndex((model) => satisfies(model, history));
  return index < 0 ? MODELS.length : index;
}

/** Says why one operation must precede another, or returns undefined if it need not. */
type Constraint = (first: Access, second: Access) => string | undefined;

const realTime: Constraint = (first, second) => (endsBefore(first, second) ? 'real time' : undefined);

/** One step of happens-before: a client's own order, or a write and a read of its value. */
const happensBefore: Constraint = (first, second) => {
  if (first.client === second.client && first.id < second.id) return `${first.client}'s order`;
  return first.effect === 'write' && second.effect === 'read' && first.value === second.value
    ? `${second.id} reads ${first.value}`
    : undefined;
};

const misses = (read: Access, write: Access): boolean =>
  read.value === INITIAL_VALUE && write.effect === 'write' && read.key === write.key;

/** In a single order of all operations, a read that misses a write must also precede that write. */
const singleOrder: Constraint = (first, second) =>
  happensBefore(first, second) ?? (misses(first, second) ? `${first.id} reads ${INITIAL_VALUE}` : undefined);

/** Describes the shortest chain of constraints from a write to a read that misses it. */
function explainMissedWrite(history: History, constraint: Constraint): string {
  const chains = history
    .filter(({ effect }) => effect === 'write')
    .map((write) => ({ write, path: [write], steps: [] as string[] }));
  // The loop also visits the chains that it appends, which makes it a breadth-first search.
  for (const { write, path, steps } of chains) {
    const last = assertDefined(path.at(-1), 'a path starts at a write');
    if (misses(last, write)) return `${steps.join(', ')}, yet read ${last.id} misses write ${write.id}`;
    for (const next of history) {
      const reason = path.includes(next) ? undefined : constraint(last, next);
      if (reason !== undefined)
        chains.push({ write, path: [...path, next], steps: [...steps, `${last.id} precedes ${next.id} (${reason})`] });
    }
  }
  throw new Error('a violation with one write per key has a read that misses a write');
}

function explain(history: History, model: (typeof MODELS)[number] | undefined): string {
  switch (model) {
    case 'linearizable':
      return `In the order ${formatOrder(legalOrder(model, history))}, every read returns the latest write of its key. That order also matches real time, because no operation comes before one that ended before it began.`;
    case 'sequential': {
      const violation = explainMissedWrite(
        history,
        (first, second) => realTime(first, second) ?? happensBefore(first, second),
      );
      return `It is not linearizable: ${violation}. But the order ${formatOrder(legalOrder(model, history))} explains every read and keeps each client's own order.`;
    }
    case 'causal':
      return `No single order fits: ${explainMissedWrite(history, singleOrder)}. But no read misses a write that happens before it, so the history is causally consistent.`;
    case undefined:
      return `By happens-before, ${explainMissedWrite(history, happensBefore)}. That violates causal consistency, and so the two stronger models too.`;
  }
}

/**
 * Rejects most histories at a fraction of the checkers' cost. To violate causal consistency, a
 * client must see a write and then miss one. To violate only sequential consistency, that must
 * happen to both writes. `wanted` is an index into `CHOICES`.
 */
function mayHaveAnswer(history: History, wanted: number): boolean {
  const hasSeenWrite = (read: Access): boolean =>
    history.some(({ client, id, value }) => client === read.client && id < read.id && value !== INITIAL_VALUE);
  const missed = WRITES.filter(({ key }) =>
    history.some((read) => read.key === key && read.value === INITIAL_VALUE && hasSeenWrite(read)),
  );
  if (MODELS[wanted] === 'causal') return missed.length === WRITES.length;
  const wantsNone = wanted === MODELS.length;
  return !wantsNone || missed.length > 0;
}

export const strongestModel: Drill<History> = {
  name: 'strongest-model',
  title: 'The strongest consistency model',
  generate(random, target) {
    const history = generateHistory(random, random.shuffle(WRITES), random.int(3, 4));
    const reads = readsOf(history);
    // Whatever the answer, both keys are read as unwritten, and a read misses a write above it.
    const isRich =
      WRITES.every(({ key }) => reads.some((read) => read.key === key && read.value === INITIAL_VALUE)) &&
      reads.some(({ value }) => value !== INITIAL_VALUE) &&
      reads.some((read) => history.some((write) => misses(read, write) && write.id < read.id));
    // `target` is the same in every attempt, so each choice is the answer equally often.
    const wanted = target % CHOICES.length;
    return isRich && mayHaveAnswer(history, wanted) && strongestModelOf(history) === wanted ? history : undefined;
  },
  vary: changeOneRead,
  pose(history) {
    const index = strongestModelOf(history);
    return {
      prompt: `The keys x and y start as ${INITIAL_VALUE}. ${HISTORY_LEGEND} Which is the strongest consistency model that this history satisfies?`,
      figure: drawHistory(history),
      form: choiceForm(CHOICES),
      answer: assertDefined(CHOICES[index], 'every model is a choice'),
      explanation: explain(history, MODELS[index]),
    };
  },
};
