import { concludeEntry, explainEntry, observeEntry } from '../../../src/commands/why/explain-entry.ts';
import { runToCompletion } from '../../../src/core/run-to-completion.ts';
import type { TimelineEntry } from '../../../src/session/command.ts';
import { ExecutionContext } from '../../../src/session/execution-context.ts';
import type { Session } from '../../../src/session/session.ts';
import type { Claim } from '../../../src/why/text/claim.ts';
import { claimsOf } from '../../../src/why/text/clause.ts';
import { formatClauseAsText, type Naming } from '../../../src/why/text/format-clause.ts';
import { checkClaim, type Verdict } from './check-claim.ts';
import { runRandomIncident, runScript } from './random-sessions.ts';

export interface CheckedClaim {
  /** Ends with the `why` or `play` that made the claim. */
  readonly script: string;
  readonly sentence: string;
  readonly claim: Claim;
  readonly verdict: Verdict;
}

function checkExplanation(session: Session, entry: TimelineEntry, script: string): readonly CheckedClaim[] {
  const context = new ExecutionContext(session, session.state, session.commands + 1, entry.statement);
  const sentences = [
    ...runToCompletion(explainEntry(context, entry)).explanation.sentences.map((sentence) => ({
      sentence,
      verb: 'why',
    })),
    ...runToCompletion(concludeEntry(context, runToCompletion(observeEntry(context, entry)))).map((sentence) => ({
      sentence,
      verb: 'play',
    })),
  ];
  const naming: Naming = {
    names: (machine) => session.state.name(machine),
    commandText: (n) => session.commandTexts.get(n) ?? '',
  };
  return sentences.flatMap(({ sentence, verb }) =>
    claimsOf(sentence).map((claim) => ({
      script: `${script}; ${verb} ${entry.n}`,
      sentence: formatClauseAsText(sentence, naming),
      claim,
      verdict: checkClaim(session, claim),
    })),
  );
}

/** Explains every command of a script at its end. */
export function checkScript(script: string): readonly CheckedClaim[] {
  const session = runScript(script);
  return session.path().flatMap((entry) => checkExplanation(session, entry, script));
}

/** Explains every command of a random incident at its end, and each operation also as soon as it has run. */
export function checkRandomIncident(system: string, seed: number, repeatsValues = false): readonly CheckedClaim[] {
  const checked: CheckedClaim[] = [];
  for (const { session, script, isLast } of runRandomIncident(system, seed, repeatsValues)) {
    const entries = session
      .path()
      .filter((entry) => isLast || (entry === session.head && entry.statement.client !== undefined));
    checked.push(...entries.flatMap((entry) => checkExplanation(session, entry, script)));
  }
  return checked;
}
