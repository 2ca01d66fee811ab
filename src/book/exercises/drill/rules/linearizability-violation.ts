import { assertDefined } from '../../../../core/unreachable.ts';
import { oneOfForm } from '../answer-forms.ts';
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
  REGISTER_WRITES,
  readsOf,
  satisfies,
} from '../shared/histories.ts';

// Asks for the first read at which a history of one key stops being linearizable. Operations are numbered from 1 in
// the order in which they begin (`id`), and no two writes have the same value.

/** All writes, and the reads up to operation `last`. */
const withReadsUpTo = (history: History, last: number): History =>
  history.filter(({ effect, id }) => effect === 'write' || id <= last);

const firstViolation = (history: History): Access | undefined =>
  readsOf(history).find(({ id }) => !satisfies('linearizable', withReadsUpTo(history, id)));

const nameOf = ({ effect, id }: Access): string => `${effect} ${id}`;

/**
 * Sentences that each prove `read` stale. Such a proof needs an operation, `newer`, that had another value and ended
 * before the read began. It also needs that value to be the later one: either the read returns the initial value, or an
 * operation with the read's value, `old`, ended before one with the other value, `later`, began.
 */
function reasonsAgainst(history: History, read: Access): readonly string[] {
  const others = withReadsUpTo(history, read.id - 1);
  return others
    .filter((newer) => newer.value !== read.value && endsBefore(newer, read))
    .flatMap((newer) => {
      const inPlace = `${nameOf(newer)} had ${newer.effect === 'read' ? 'returned' : 'stored'} ${newer.value}`;
      const stale = `Read ${read.id} returns ${read.value}, but before it began, ${inPlace}.`;
      if (read.value === INITIAL_VALUE) return [`${stale} Nothing writes ${INITIAL_VALUE} again.`];
      return others
        .filter(({ value }) => value === read.value)
        .flatMap((old) =>
          others
            .filter((later) => later.value === newer.value && endsBefore(old, later))
            .map(
              (later) =>
                `${stale} And ${newer.value} is the newer value, because ${nameOf(old)} (${old.value}) ended before ${nameOf(later)} (${later.value}) began.`,
            ),
        );
    });
}

export const linearizabilityViolation: Drill<History> = {
  name: 'linearizability-violation',
  title: 'Linearizability: finding the violation',
  generate(random, target) {
    const history = generateHistory(random, REGISTER_WRITES.slice(0, 2), 4);
    const reads = readsOf(history);
    // "First" must mean the same whether reads are ordered by start or by end.
    if (reads.some((read, i) => read.end < (reads[i - 1]?.end ?? 0))) return undefined;

    // `target` is the same in every attempt, and picks the read at fault: the second, third or fourth.
    const wanted = reads[1 + (target % 3)];
    if (wanted === undefined) return undefined;

    // A read of the initial value is the easiest violation to spot. Unless it is the second read, it is allowed in only
    // one question of four.
    const allowsInitialValue = target % 4 === 0 || wanted === reads[1];
    if (wanted.value === INITIAL_VALUE && !allowsInitialValue) return undefined;

    // This rejects most histories at a fraction of the checker's cost.
    const firstStale = reads.find((read) => reasonsAgainst(history, read).length > 0);
    if (firstStale !== wanted) return undefined;

    const rest = history.filter((access) => access !== wanted);
    // Only one read is at fault, and it overlaps another operation.
    const overlaps = rest.some((other) => !endsBefore(other, wanted) && !endsBefore(wanted, other));
    return overlaps && satisfies('linearizable', rest) && firstViolation(history) === wanted ? history : undefined;
  },
  vary: (history) => changeOneRead(history).filter(([changed]) => !satisfies('linearizable', changed)),
  pose(history) {
    const read = assertDefined(firstViolation(history), 'the history is not linearizable');
    const before = legalOrder('linearizable', withReadsUpTo(history, read.id - 1));
    return {
      prompt: `The key x starts as ${INITIAL_VALUE}. ${HISTORY_LEGEND} Go through the reads from the top. At which one does this history stop being linearizable?`,
      figure: drawHistory(history),
      form: oneOfForm(
        readsOf(history).map(({ id }) => id),
        'the number of a read',
      ),
      answer: String(read.id),
      explanation:
        assertDefined(reasonsAgainst(history, read)[0], 'a violation has two values that must each follow the other') +
        (readsOf(before).length === 0 ? '' : ` The reads above it fit the order ${formatOrder(before)}.`),
    };
  },
};
