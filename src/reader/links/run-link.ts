import type { Chapter, Task } from '../../book/types.ts';
import { isProblem, Problem } from '../../core/problem.ts';
import { assertDefined } from '../../core/unreachable.ts';
import { originalTextOf } from '../../lang/statement.ts';
import type { SessionApi } from '../../session/types.ts';
import { type Block, styled, textBlock } from '../../view/block.ts';
import { problemBlocks } from '../../view/error-display.ts';
import { findPlay } from '../../view/play/captions.ts';
import { runReaderLine } from '../playback/sandbox-command.ts';
import { decodeRunLink, isPlayerLink, MAX_LINK_COMMANDS, SHARE_A_FILE } from './fragment.ts';

/** A link gives the same output whichever chapter is open. */
export const LINK_SETTINGS: Pick<Chapter, 'trackedWrites' | 'technical'> = { trackedWrites: [], technical: true };

/**
 * The work that a whole link may do, in time slices: about five million simulation events. For a
 * hunt in a worker, each poll counts as a slice.
 */
const MAX_SLICES = 2000;
const REFUSED_VERBS: readonly string[] = ['save', 'load', 'quit'];

interface LinkOutput {
  readonly command?: string;
  readonly numbers?: readonly number[];
  readonly blocks: readonly Block[];
}

/**
 * Validates a whole `#run=` fragment, then runs its commands and reports each one's output. An output that
 * `isReplayed` does not open the player. Only a final `play` does, because the cluster may have changed after another.
 */
export function* runLink(
  session: SessionApi,
  fragment: string,
  report: (output: LinkOutput, isReplayed?: boolean) => void,
  maxSlices: number = MAX_SLICES,
): Task<void> {
  const parsed = parseLink(session, fragment);
  if ('error' in parsed)
    return report({ blocks: [textBlock([styled('The link was not run.', 'strong')]), ...parsed.error] });
  const budget = { slices: maxSlices };
  if (isPlayerLink(fragment)) return report(yield* findReplay(session, parsed.commands, budget));

  const unreported: LinkOutput[] = [];
  for (const [i, command] of parsed.commands.entries()) {
    const result = yield* withinBudget(runReaderLine(session, command, LINK_SETTINGS), budget);
    if (result === undefined) {
      unreported.push({ blocks: describeWorkLimit(parsed.commands.slice(i)) });
      break;
    }
    unreported.push({ command, numbers: result.numbers, blocks: result.blocks });
    // A link that ends in `play` holds its output back, which would show the outcome before the player opens.
    if (!parsed.endsInPlay) for (const output of unreported.splice(0)) report(output, true);
    yield;
  }
  for (const output of unreported) report(output, output !== unreported.at(-1));
}

/** The only output of a player link: its last `play`, or the command that prevented it. */
function* findReplay(session: SessionApi, commands: readonly string[], budget: { slices: number }): Task<LinkOutput> {
  let played: LinkOutput | undefined;
  // A link without a `play` of its own gets one at the end.
  for (const [i, command] of [...commands, 'play'].entries()) {
    const isAddedPlay = i === commands.length;
    if (isAddedPlay && played !== undefined) break;
    const result = yield* withinBudget(runReaderLine(session, command, LINK_SETTINGS), budget);
    if (result === undefined)
      return { command, blocks: [textBlock(['The link reached its work limit. Use fewer or shorter commands.'])] };
    if (result.problem !== undefined) return { command, blocks: result.blocks };
    if (findPlay(result.blocks) !== undefined) played = { command, blocks: result.blocks };
    yield;
  }
  return assertDefined(played, 'play gives either steps or a problem');
}

type ParsedLink =
  | { readonly commands: readonly string[]; readonly endsInPlay: boolean }
  | { readonly error: readonly Block[] };

function parseLink(session: SessionApi, fragment: string): ParsedLink {
  const refuse = (problem: Problem): { readonly error: readonly Block[] } => ({
    error: [textBlock([styled('✗ invalid', 'fail'), `  ${problem}`])],
  });
  const script = decodeRunLink(fragment);
  if (isProblem(script)) return refuse(script);
  const scope = { system: session.system };
  const commands: string[] = [];
  let endsInPlay = false;
  for (const line of script.split(/\r?\n/)) {
    const statements = session.parse(line, scope);
    if (isProblem(statements)) return { error: problemBlocks(statements, line) };
    const refused = statements.find(({ verb }) => REFUSED_VERBS.includes(verb));
    if (refused !== undefined)
      return {
        error: problemBlocks(
          new Problem(`a link cannot run ${refused.verb}`, 'remove it from the link', refused.place),
          line,
        ),
      };
    for (const statement of statements)
      commands.push(`${originalTextOf(statement)}${statement.background ? ' &' : ''}`);
    if (statements.length > 0) endsInPlay = statements.at(-1)?.verb === 'play';
    if (commands.length > MAX_LINK_COMMANDS)
      return refuse(new Problem(`the link has more than ${MAX_LINK_COMMANDS} commands`, SHARE_A_FILE));
  }
  return commands.length > 0
    ? { commands, endsInPlay }
    : refuse(new Problem('the link has no commands', `for example: ${fragment.split('run=')[0]}run=use+etcd;set+x+1`));
}

/** Cancels the task and returns undefined if the budget runs out. */
function* withinBudget<T>(task: Task<T | undefined>, budget: { slices: number }): Task<T | undefined> {
  try {
    for (;;) {
      const step = task.next();
      if (step.done === true) return step.value;
      if (--budget.slices < 0) return undefined;
      yield step.value;
    }
  } finally {
    task.return(undefined);
  }
}

const describeWorkLimit = (remaining: readonly string[]): readonly Block[] => [
  textBlock([
    styled('stopped', 'notice'),
    '  the link reached its work limit. To continue, paste the remaining commands at the prompt:',
  ]),
  { kind: 'verbatim', lines: remaining },
];
