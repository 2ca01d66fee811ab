import { findModel, models } from '../../checkers/index.ts';
import { isolationLevels } from '../../checkers/transactions/isolation/models.ts';
import { Problem } from '../../core/problem.ts';
import { didYouMean } from '../../core/suggest.ts';
import { clipInput, joinWith } from '../../core/text.ts';
import type { GlossaryEntry } from '../../glossary/entry.ts';
import { standardGlossary } from '../../glossary/glossary.ts';
import { BOOK_COMMANDS, type BookCommand, bookCommandNamed, bookUsage } from '../../lang/book-commands.ts';
import { type Command, type CommandContext, type CommandResult, synchronousCommand } from '../../session/command.ts';
import { visibleOptionsOf } from '../../session/options.ts';
import { findConcept } from '../../systems/concepts.ts';
import {
  findSystem,
  listAvailableSystems,
  type OptionSpec,
  type Options,
  type System,
  systems,
} from '../../systems/index.ts';
import type { Tool } from '../../systems/system.ts';
import { type Block, type Line, styled, textBlock } from '../../view/block.ts';
import { noArgumentsParser } from '../arguments.ts';
import { renderModelHelp } from './consistency-models.ts';
import { type HelpTopic, parseHelpTopic, renderExample, renderGlossaryEntry } from './glossary.ts';
import { HELP_GUIDES, type HelpGuide } from './guides.ts';
import { listStarterExamples } from './starter.ts';

// The `help`, `systems` and `options` commands. `help` alone lists a few commands to start with, and `help all` lists
// every one. `help TOPIC` looks for the topic in two rounds:
//
//   1. `builtInHelp` takes the first match among the systems (`help etcd`), consistency models, commands, guides and the
//      book's commands.
//   2. Failing that, `collectMentions` shows all that matches among the glossary's terms (`help split brain`), the current
//      system's options, the commands of its real tools, and the operations of other systems.

const GROUPS: readonly (readonly [Command['group'], string])[] = [
  ['data', 'Reading and writing'],
  ['faults', 'Faults'],
  ['time', 'Time'],
  ['look', 'Inspecting'],
  ['check', 'Checking'],
  ['session', 'Session'],
];

function twoColumns(rows: readonly (readonly Line[])[]): Block {
  const left = { title: '', align: 'left' } as const;
  return { kind: 'table', columns: [left, left], rows };
}

function starterHelp({ session }: CommandContext): CommandResult {
  const rows = listStarterExamples(session).map(([example, description]): Line[] => [
    ['  ', styled(example, 'command')],
    [description],
  ]);
  const more = ['help all', styled(' lists every command · see also ', 'dim'), 'help delay, help book, glossary'];
  return { blocks: [twoColumns(rows), textBlock(more)] };
}

function fullHelp(context: CommandContext): CommandResult {
  const { system } = context.state;
  const rows: Line[][] = [];
  const verbs = new Set(system.verbs);
  for (const [group, title] of GROUPS) {
    rows.push([[styled(title, 'heading')], []]);
    for (const command of context.session.commandTable) {
      if (command.group !== group || (group === 'data' && !verbs.has(command.verb))) continue;
      rows.push([['  ', styled(command.usage[0] ?? command.verb, 'command')], [command.help]]);
    }
    if (group !== 'data') continue;
    // The system's own verbs, such as `promote`, follow the standard operations.
    for (const op of system.operations)
      if (!context.session.commandTable.some((command) => command.verb === op.verb))
        rows.push([['  ', styled(op.example, 'command')], [op.help]]);
  }
  return {
    blocks: [
      twoColumns(rows),
      textBlock([
        'help <command>',
        styled(' shows all its forms · ', 'dim'),
        `help ${system.name}`,
        styled(' describes the model · ', 'dim'),
        'options',
        styled(' lists its settings', 'dim'),
      ]),
      textBlock([
        'help script',
        styled(' explains #, ; and & · ', 'dim'),
        'help workshop',
        styled(' shows how to present', 'dim'),
      ]),
    ],
  };
}

function commandHelp(context: CommandContext, command: Command, verb: string): readonly Block[] {
  const { system } = context.state;
  const spec = system.operations.find((op) => op.verb === verb);
  // A system's own verb borrows the `Command` of a standard operation, whose usage would not fit it.
  const usage = spec !== undefined && command.verb !== verb ? [spec.example] : command.usage;
  const options = visibleOptionsOf(system, verb);
  return [
    textBlock(...usage.map((form): Line => ['  ', styled(form, 'command')])),
    textBlock([spec !== undefined ? spec.help : command.help]),
    ...(command.extraHelp?.() ?? []),
    ...(options.length === 0
      ? []
      : [textBlock([styled(`options on ${system.title}`, 'heading')]), ...optionList(options, {})]),
  ];
}

/**
 * Lists a system's guarantees, for example `monotonic-reads with level=QUORUM; exceptions include
 * powerloss`. The exceptions are the known ones, and need not be complete.
 */
function renderGuarantees({ guarantees, guaranteeException }: System): readonly Block[] {
  if (guarantees.length === 0) return [];
  const lines = guarantees.map(({ model, with: options, unless, requiresStickyClients }): Line => {
    const clientClause = requiresStickyClients === true ? ', for a client that stays on one node' : '';
    const exception = unless === undefined ? '' : `; exceptions include ${joinWith('and', unless.split(' '))}`;
    const when = ` with ${options || 'the default options'}${clientClause}${exception}`;
    return ['  ', styled(model, 'command'), when];
  });
  if (guaranteeException !== undefined) lines.push(['  ', guaranteeException]);
  return [textBlock([styled('guarantees', 'heading')]), textBlock(...lines)];
}

function renderSystemTitle({ title, version, tagline }: System): Block {
  return textBlock([styled(`${title} ${version}`, 'heading'), `  ${tagline}`]);
}

/** The part of a system's help that says how consistent it is. */
function guaranteesHelp(system: System): readonly Block[] {
  const none = textBlock(['It guarantees none of the consistency models that check can test.']);
  return [
    renderSystemTitle(system),
    ...(system.guarantees.length === 0 ? [none] : renderGuarantees(system)),
    textBlock([
      styled('See also: ', 'dim'),
      styled(`help ${system.name}`, 'command'),
      ', ',
      styled(`pacelc ${system.name}`, 'command'),
    ]),
  ];
}

/** Lists the accepted forms of a real tool, and the flags that choose the node or set an option. */
function renderTool({
  programs,
  forms,
  flags = {},
  ownVerbs,
}: Pick<Tool, 'programs' | 'forms' | 'flags' | 'ownVerbs'>): readonly Block[] {
  // A form is listed if it is simulated (`runs`), and has no condition (`when`).
  const lines = forms
    .filter(({ runs, when }) => runs !== undefined && when === undefined)
    .map(({ typed }): Line => ['  ', styled(typed, 'command')]);
  if (ownVerbs === true) lines.push(['  ', 'the operations above']);
  if (lines.length === 0) return [];

  const names = Object.entries(flags).flatMap(([name, meaning]) =>
    ['ignored', 'unsupported'].includes(meaning) ? [] : [name],
  );
  if (names.length > 0) lines.push(['  ', `flags: ${names.join(', ')}`]);
  return [textBlock([styled(`${programs[0]} commands`, 'heading')]), textBlock(...lines)];
}

/** Programs that share their forms are listed once. */
const listDistinctTools = ({ tools = [] }: System): readonly Tool[] =>
  tools.filter((tool, i) => tool.forms !== tools[i - 1]?.forms);

function systemHelp(system: System): readonly Block[] {
  return [
    renderSystemTitle(system),
    textBlock([styled('operations', 'heading')]),
    twoColumns(system.operations.map((op) => [['  ', styled(op.example, 'command')], [op.help]])),
    ...listDistinctTools(system).flatMap(renderTool),
    ...renderGuarantees(system),
    textBlock([styled('model', 'heading')]),
    ...system.modelNotes.map((paragraph) => textBlock([paragraph])),
    ...(system.options.length === 0 ? [] : [textBlock([styled('options', 'heading')])]),
    ...optionList(
      system.options.filter((option) => option.hidden !== true),
      {},
    ),
  ];
}

/**
 * Lists each option with its current and allowed values. The description goes on the next line,
 * because option names are too long for a table.
 */
function optionList(options: readonly OptionSpec[], currentValues: Options): readonly Block[] {
  return options.flatMap((option): Block[] => {
    const value = currentValues[option.name] ?? option.default ?? '';
    const head: Line = [
      '  ',
      styled(`${option.name}=${value}`, 'command'),
      styled(`  ${describeAllowedValues(option)}`, 'dim'),
    ];
    return [{ kind: 'text', lines: [head], hangingIndent: 6 }, textBlock([`    ${option.help}`])];
  });
}

/** A range with a larger upper bound is effectively unlimited, so help shows only the type. */
const MAX_DISPLAYED_BOUND = 1e12;

function describeAllowedValues(option: OptionSpec): string {
  if (typeof option.values !== 'string') return option.values.join(' | ');
  const kind = option.values === 'boolean' ? 'true | false' : option.values;
  return option.range === undefined || option.range[1] > MAX_DISPLAYED_BOUND
    ? kind
    : `${option.range[0]} to ${option.range[1]}`;
}

function bookCommandHelp(commands: readonly BookCommand[]): readonly Block[] {
  return [
    textBlock([styled("At the book's prompt (cap-tutor learn)", 'heading')]),
    twoColumns(commands.map((command) => [['  ', styled(bookUsage(command), 'command')], [command.help]])),
  ];
}

function guideHelp({ introduction, examples }: HelpGuide): readonly Block[] {
  return [
    textBlock([introduction]),
    twoColumns(examples.map(([example, description]) => [['  ', styled(example, 'command')], [description]])),
  ];
}

/** Describes an operation that only other systems have. */
function otherSystemsHelp(verb: string, current: System): readonly Block[] {
  const rows = systems
    .flatMap(({ name, verbs }) => (verbs.includes(verb) ? (findSystem(name) ?? []) : []))
    .flatMap(({ name, operations }) =>
      operations
        .filter((op) => op.verb === verb)
        .map((op): Line[] => [['  ', styled(`use ${name}; ${op.example}`, 'command')], [op.help]]),
    );
  return rows.length === 0
    ? []
    : [textBlock([`${current.title} has no command "${verb}". It is available on other systems:`]), twoColumns(rows)];
}

/** Lists the forms that begin with `name` at the prompt of one of the system's real tools. */
function toolCommandHelp(name: string, system: System): readonly Block[] {
  return listDistinctTools(system).flatMap((tool) => {
    if (tool.interactive !== true) return [];
    const forms = tool.forms.filter(({ typed }) => {
      const [firstWord = ''] = typed.toLowerCase().split(' ', 1);
      // A form may list alternative words, separated by `|`.
      return firstWord.split('|').includes(name);
    });
    return renderTool({ programs: tool.programs, forms });
  });
}

/** Help on a system, model or command. These take priority over glossary terms of the same name. */
function builtInHelp(context: CommandContext, name: string): readonly Block[] | undefined {
  const system = findSystem(name);
  if (system !== undefined) return systemHelp(system);

  const guarantor = findSystem(/^(\S+) guarantees$/.exec(name)?.[1] ?? '');
  if (guarantor !== undefined) return guaranteesHelp(guarantor);

  const model = findModel(name);
  if (model !== undefined) return renderModelHelp(model);

  const command = context.session.commandFor(name);
  if (command !== undefined)
    return commandHelp(context, command, command.aliases?.includes(name) === true ? command.verb : name);

  const guide = HELP_GUIDES.find(({ names }) => names.includes(name));
  if (guide !== undefined) return guideHelp(guide);

  if (name === 'book') return bookCommandHelp(BOOK_COMMANDS);
  const bookCommand = bookCommandNamed(name);
  return bookCommand && bookCommandHelp([bookCommand]);
}

/**
 * The glossary's entry for a concept that `use` accepts in place of a system, such as `sync`. Its other spellings are
 * tried first, because its short name may be a different term, as `sync` is, or no term at all.
 */
function findConceptEntry(name: string): GlossaryEntry | undefined {
  const spellings = findConcept(name)?.names.toReversed() ?? [];
  return spellings.flatMap((spelling) => standardGlossary().lookUp(spelling) ?? [])[0];
}

/** Adds what the glossary has under the same name to a built-in topic. */
function withGlossaryEntry(builtIn: readonly Block[], name: string, entry: GlossaryEntry): readonly Block[] {
  const model = findModel(name);
  // An isolation level is first of all a database term, so its definition precedes the model.
  if (isolationLevels.some((level) => level.name === model?.name)) return [...renderGlossaryEntry(entry), ...builtIn];

  const blocks = [...builtIn];
  if (model !== undefined) blocks.push(...renderExample(entry));
  if (findSystem(name) === undefined)
    blocks.push(textBlock([styled('See also: ', 'dim'), styled(`glossary ${entry.term}`, 'command')]));
  return blocks;
}

/** Help on a name that is no built-in topic. `entry` is the glossary's entry for it. */
function collectMentions({ state }: CommandContext, name: string, entry: GlossaryEntry | undefined): readonly Block[] {
  const { system } = state;
  const entries = [...new Set([findConceptEntry(name), entry])].filter((each) => each !== undefined);
  const options = system.options.filter((option) => option.hidden !== true && option.name.toLowerCase() === name);
  return [
    ...entries.flatMap((each) => renderGlossaryEntry(each)),
    ...optionList(options, state.options),
    ...toolCommandHelp(name, system),
    ...otherSystemsHelp(name, system),
  ];
}

function unknownTopic(context: CommandContext, { name, at }: HelpTopic): Problem {
  const known = [
    ...[...context.session.commandTable, ...BOOK_COMMANDS].map(({ verb }) => verb),
    ...[...systems, ...models].map((candidate) => candidate.name),
    ...HELP_GUIDES.flatMap(({ names }) => names),
  ];
  const builtIn = didYouMean(name, known);
  const similar = builtIn === undefined ? standardGlossary().suggest(name) : [builtIn];
  const remedy =
    similar.length === 0
      ? '`help all` lists the commands, and `glossary` lists the terms'
      : `did you mean ${similar.map((topic) => `help ${topic}`).join(', ')}?`;
  return new Problem(`there is no help about "${clipInput(name)}"`, remedy, at);
}

export const helpCommand: Command<HelpTopic | null> = {
  verb: 'help',
  aliases: ['?'],
  usage: [
    'help',
    'help all',
    'help partition',
    'help etcd',
    'help causal',
    'help split brain',
    'help script',
    'help workshop',
  ],
  help: 'list commands, or explain a command, system, option, consistency model or term',
  example: 'help partition',
  group: 'session',
  changes: 'view',
  isReference: true,
  parse: parseHelpTopic,
  run: synchronousCommand((context: CommandContext, topic: HelpTopic | null) => {
    if (topic === null) return starterHelp(context);
    const name = topic.name.toLowerCase();
    if (name === 'all') return fullHelp(context);

    const entry = standardGlossary().lookUp(name);
    const builtIn = builtInHelp(context, name);
    if (builtIn !== undefined)
      return { blocks: entry === undefined ? builtIn : withGlossaryEntry(builtIn, name, entry) };

    const blocks = collectMentions(context, name, entry);
    return blocks.length > 0 ? { blocks } : unknownTopic(context, topic);
  }),
};

export const systemsCommand: Command<null> = {
  verb: 'systems',
  usage: ['systems'],
  help: 'list the systems that can be simulated',
  example: 'systems',
  group: 'session',
  changes: 'view',
  isReference: true,
  parse: noArgumentsParser('systems'),
  run: synchronousCommand(() => ({ blocks: [renderSystemTable()] })),
};

function renderSystemTable(): Block {
  return twoColumns(listAvailableSystems().map(({ name, tagline }) => [[styled(name, 'strong')], [tagline]]));
}

export const optionsCommand: Command<null> = {
  verb: 'options',
  usage: ['options'],
  help: 'list the options of the current system, with their values',
  example: 'options',
  group: 'session',
  changes: 'view',
  revealsNothing: () => true,
  recorded: false,
  parse: noArgumentsParser('options'),
  run: synchronousCommand((context: CommandContext) => {
    const { state } = context;
    const shown = state.system.options.filter((option) => option.hidden !== true);
    return { blocks: optionList(shown, state.options) };
  }),
};
