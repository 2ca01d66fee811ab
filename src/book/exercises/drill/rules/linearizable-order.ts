import { joinWithAnd } from '../../../../core/text.ts';
import { orderForm } from '../answer-forms.ts';
import type { Drill } from '../drill.ts';
import type { History } from '../shared/histories.ts';
import {
  changeOneRead,
  drawHistory,
  endsBefore,
  formatOrder,
  generateHistory,
  HISTORY_LEGEND,
  INITIAL_VALUE,
  legalOrder,
  REGISTER_WRITES,
  readsOf,
  satisfies,
} from '../shared/histories.ts';

const isLinearizable = (history: History): boolean => satisfies('linearizable', history);

/** Says where an order of all operations breaks real time or gives a read the wrong value. Undefined if it is legal. */
function findMistake(order: History): string | undefined {
  let current = INITIAL_VALUE;
  for (const [i, access] of order.entries()) {
    const earlier = order.slice(i + 1).find((other) => endsBefore(other, access));
    if (earlier !== undefined) return `But ${earlier.id} ended before ${access.id} began.`;
    if (access.effect === 'write') current = access.value;
    else if (access.value !== current) return `But then read ${access.id} would return ${current}.`;
  }
  return undefined;
}

/** Follows the value of x through a legal order. */
function describeOrder(order: History): string {
  const forReads = (value: string): string => {
    const ids = readsOf(order).flatMap((read) => (read.value === value ? [String(read.id)] : []));
    return ids.length === 0 ? '' : ` for ${ids.length === 1 ? 'read' : 'reads'} ${joinWithAnd(ids)}`;
  };
  const writes = order
    .filter(({ effect }) => effect === 'write')
    .map(({ id, value }) => `write ${id} makes it ${value}${forReads(value)}`);
  return [`x is ${INITIAL_VALUE}${forReads(INITIAL_VALUE) || ' at first'}`, ...writes].join(', then ');
}

export const linearizableOrder: Drill<History> = {
  name: 'linearizable-order',
  title: 'Linearizability: finding a legal order',
  generate(random) {
    const history = generateHistory(random, REGISTER_WRITES.slice(0, 2), 3);
    // Sorting by start or by end must not solve it.
    const isTrivial = [history, history.toSorted((a, b) => a.end - b.end)].some(
      (order) => findMistake(order) === undefined,
    );
    return !isTrivial && isLinearizable(history) ? history : undefined;
  },
  vary: (history) => changeOneRead(history).filter(([changed]) => isLinearizable(changed)),
  pose(history) {
    const order = legalOrder('linearizable', history);
    // Operations are numbered from 1 as they begin, so these are the pairs that take effect in the opposite order.
    const swaps = order.flatMap((access, i) =>
      order.slice(i + 1).flatMap((later) => (later.id < access.id ? [`${access.id} can precede ${later.id}`] : [])),
    );
    return {
      prompt: `The key x starts as ${INITIAL_VALUE}. ${HISTORY_LEGEND} Show that this history is linearizable: in which order could the operations have taken effect?`,
      figure: drawHistory(history),
      form: orderForm(
        history.map(({ id }) => String(id)),
        `all ${history.length} operation numbers in order`,
      ),
      answer: formatOrder(order),
      findMistake: (answer) => findMistake(answer.split(', ').flatMap((id) => history[Number(id) - 1] ?? [])),
      explanation:
        `In the order ${formatOrder(order)}, ${describeOrder(order)}. ` +
        (swaps.length === 0
          ? 'This is the order in which they began.'
          : `Only overlapping operations may change places, so ${joinWithAnd(swaps)}.`),
    };
  },
};
