import { compareCodeUnits } from '../../core/order.ts';
import { isProblem, Problem } from '../../core/problem.ts';
import { didYouMean } from '../../core/suggest.ts';
import { clipInput } from '../../core/text.ts';
import { formatDuration } from '../../core/units.ts';
import { ArgumentReader, sourceSpanOf } from '../../lang/argument-reader.ts';
import type { Statement, WordToken } from '../../lang/statement.ts';
import {
  type Command,
  type CommandContext,
  type CommandResult,
  synchronousCommand,
  type TimelineEntry,
} from '../../session/command.ts';
import { type Line, styled, textBlock } from '../../view/block.ts';
import { noArgumentsParser, rejectExtraArguments } from '../arguments.ts';

// Commands for named timelines. `undo` and `redo` move along the current one.

function timelineNameParser(example: string): (statement: Statement) => WordToken | Problem {
  return (statement) => {
    const reader = new ArgumentReader(statement, example);
    const word = reader.name('timeline');
    return isProblem(word) ? word : (rejectExtraArguments(reader) ?? word);
  };
}

export const forkCommand: Command<WordToken> = {
  verb: 'fork',
  usage: ['fork before'],
  help: 'save the cluster state as a named timeline and stay on the current one; `switch` moves between timelines',
  example: 'fork before',
  group: 'time',
  changes: 'view',
  revealsNothing: () => true,
  recorded: false,
  parse: timelineNameParser('fork before'),
  run: synchronousCommand((context: CommandContext, word): CommandResult | Problem => {
    const { branches } = context.session;
    if (branches.names.includes(word.text))
      return new Problem(
        `timeline ${clipInput(word.text)} already exists`,
        `choose another name, or move to it: switch ${clipInput(word.text)}`,
        sourceSpanOf(word),
      );
    context.session.saveBranch(word.text);
    const at = formatDuration(context.state.world.nowUs);
    return {
      blocks: [
        textBlock([
          'saved timeline ',
          styled(word.text, 'strong'),
          ` at time ${at}; you are still on ${branches.current}`,
        ]),
      ],
    };
  }),
};

export const switchCommand: Command<WordToken> = {
  verb: 'switch',
  usage: ['switch before'],
  help: 'continue on another timeline; the current one is kept',
  example: 'switch main',
  group: 'time',
  changes: 'travel',
  recorded: false,
  parse: timelineNameParser('switch main'),
  *run(context, word) {
    const { branches } = context.session;
    if (word.text === branches.current)
      return new Problem(
        `you are already on timeline ${clipInput(word.text)}`,
        `the timelines are ${timelineNames(context).join(', ')}`,
        sourceSpanOf(word),
      );
    const state = yield* context.session.switchTo(word.text, context);
    if (state === undefined) {
      const suggestion = didYouMean(word.text, branches.names);
      const known = `the timelines are ${timelineNames(context).join(', ')}; fork ${clipInput(word.text)} creates it`;
      return new Problem(
        `there is no timeline ${clipInput(word.text)}`,
        suggestion === undefined ? known : `did you mean ${suggestion}? ${known}`,
        sourceSpanOf(word),
      );
    }
    context.state = state;
    return {
      blocks: [
        textBlock(['switched to timeline ', styled(word.text, 'strong'), ...describePosition(context.session.head)]),
      ],
    };
  },
};

export const branchesCommand: Command<null> = {
  verb: 'branches',
  usage: ['branches'],
  help: 'list the timelines, each with its time and last command',
  example: 'branches',
  group: 'time',
  changes: 'view',
  revealsNothing: () => true,
  recorded: false,
  parse: noArgumentsParser('branches'),
  run: synchronousCommand((context: CommandContext) => {
    const { session } = context;
    const left = { title: '', align: 'left' } as const;
    const rows = timelineNames(context).map((name): readonly Line[] => {
      const isCurrent = name === session.branches.current;
      const head = isCurrent ? session.head : session.branches.get(name)?.head;
      return [
        [isCurrent ? styled('▸', 'accent') : ' '],
        [styled(name, isCurrent ? 'strong' : 'dim')],
        describePosition(head),
      ];
    });
    return { blocks: [{ kind: 'table', columns: [left, left, { ...left, shrink: true }], rows }] };
  }),
};

function timelineNames(context: CommandContext): readonly string[] {
  return context.session.branches.names.toSorted(compareCodeUnits);
}

/** Describes a timeline's head: ` at time 1.7 ms, after set x apple (command 3)`. */
function describePosition(head: TimelineEntry | undefined): Line {
  if (head === undefined) return [' at time 0 s, before the first command'];
  return [
    ` at time ${formatDuration(head.endUs)}, after `,
    styled(head.rewindText ?? head.statement.text, 'command'),
    ` (command ${head.n})`,
  ];
}
