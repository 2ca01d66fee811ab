import { formatDuration } from '../../core/units.ts';
import type { SessionInternals, TimelineEntry } from '../../session/command.ts';
import { withStaleness } from '../../session/missed-writes.ts';
import type { ResultRecord } from '../../view/view-model.ts';
import { referToCommand } from '../../why/index.ts';
import { namingOf } from '../inspect/trace-context.ts';
import { entriesUntilResult } from './trial-run.ts';
import type { VariantRun } from './variant-runs.ts';

// What a prevention costs, as its replay shows. In `crash a; promote c; set y 2 @c; read x@c`, a synchronous standby
// would have kept the write of x that c lacks, but `set y 2 @c` then waits for a standby that c does not have.

/** A shorter delay is the ordinary price of a stricter setting, such as a round trip to another site. */
const NOTABLE_DELAY_US = 1_000_000;

const listSuccesses = ({ state }: SessionInternals): readonly ResultRecord[] =>
  [...state.results.map.values()].filter(({ outcome }) => outcome === 'ok');

/** True if a foreground operation was blocked, so that the prompt returned before its result. */
function outlastedPrompt(session: SessionInternals, n: number): boolean {
  const last = entriesUntilResult(session, n).at(-1);
  return last?.n !== n && session.path().find((entry) => entry.n === n)?.statement.background === false;
}

/** The commands that follow the result of operation `n`, up to the last success. A prevention could spoil that too. */
export function listLaterEntries(session: SessionInternals, n: number): readonly TimelineEntry[] {
  const last = listSuccesses(session).at(-1)?.n ?? n;
  return entriesUntilResult(session, last).slice(entriesUntilResult(session, n).length);
}

/**
 * Says what is still wrong in the replay, and which success fares worst there. `explained` is the operation that it
 * is meant to help, and `told` the one whose new result the suggestion states anyway. `run` is undefined if the replay
 * of the later commands did not finish.
 */
export function describeCosts(
  session: SessionInternals,
  run: VariantRun | undefined,
  { explained, told }: { readonly explained: number; readonly told: number },
): string | undefined {
  if (run === undefined) return 'its effect on later commands is untested';
  const { branch, numbers } = run;
  const { results, open } = branch.state;
  const costs = listSuccesses(session).flatMap(({ n, tookUs }) => {
    const replayed = numbers.get(n);
    if (replayed === undefined || n === told) return [];
    const command = referToCommand(n, namingOf(session));
    const result = results.get(replayed);
    if (open.get(replayed)?.waitsFor !== undefined) return [{ rank: 0, text: `${command} hangs` }];
    if (open.has(replayed)) return [{ rank: 1, text: `${command} is still pending` }];
    if (result?.outcome === 'unknown') return [{ rank: 1, text: `${command} ends with an unknown outcome` }];
    if (result?.outcome !== 'ok') return [{ rank: 1, text: `${command} fails` }];
    if (outlastedPrompt(branch, replayed) && !outlastedPrompt(session, n))
      return [{ rank: 0, text: `${command} hangs until a later command releases it` }];
    const isDelayed = result.tookUs - tookUs >= NOTABLE_DELAY_US;
    return isDelayed ? [{ rank: 2, text: `${command} takes ${formatDuration(result.tookUs)}` }] : [];
  });

  const [worst] = costs.toSorted((a, b) => a.rank - b.rank);
  const isStale = withStaleness(branch.state, results.get(numbers.get(explained) ?? explained))?.stale === true;
  const parts = [...(isStale ? ['the read is still stale'] : []), ...(worst === undefined ? [] : [worst.text])];
  return parts.length === 0 ? undefined : parts.join(', and ');
}
