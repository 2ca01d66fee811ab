import { isProblem } from '../../../src/core/problem.ts';
import { parseDuration, US_PER_MS, US_PER_S } from '../../../src/core/units.ts';
import { formatStatement, textWithAmpersand } from '../../../src/lang/format.ts';
import type { Statement, WordToken } from '../../../src/lang/statement.ts';
import type { ResolvedStatement } from '../../../src/session/command.ts';
import { findOptionSpec } from '../../../src/session/options.ts';
import { findSystem, type OptionSpec, type System } from '../../../src/systems/index.ts';
import type { BookExample } from './book-examples.ts';
import { WAITS } from './workloads.ts';

/** Replaces `removed` commands of an example, from `index` on. The result may be an invalid script. */
export interface Change {
  readonly index: number;
  readonly removed: 0 | 1;
  readonly added: readonly string[];
}

/** An example, with the nodes and keys that it has when it is run unchanged. */
export interface ChangeContext extends BookExample {
  readonly nodes: readonly string[];
  /** A command that reads each key. */
  readonly reads: readonly string[];
  /** The options that the book shows for this system, and that a learner would therefore know. */
  readonly optionNames: readonly string[];
}

const NODE_FAULTS = ['partition', 'crash', 'powerloss', 'pause', 'wipe'];
const DURATION_FACTORS = [0.1, 0.5, 2, 10];

/** Lists the possible changes of each kind. */
export const LEARNER_CHANGES = {
  'another node': editEachStatement(changeNode),
  'another option': editEachStatement(changeOption),
  'another duration': editEachStatement(changeDuration),
  'another fault': editEachStatement(changeFault),
  'dropped command': ({ statements }) =>
    statements.map((_, index): Change => ({ index, removed: 1, added: [] })).slice(1, -1),
  'added fault': addFault,
  'added recovery': addRecovery,
  'added wait': (context) => WAITS.flatMap((wait) => appendAndRetry(context, [wait])),
  'added read': (context) =>
    context.reads.flatMap((read) => context.nodes.map((node) => append(context, [`${read} @${node}`]))),
} satisfies Record<string, (context: ChangeContext) => readonly Change[]>;

export type ChangeKind = keyof typeof LEARNER_CHANGES;

/** A real tool's command keeps its spelling. */
export const textOf = (statement: Statement): string => textWithAmpersand(statement.tool?.typed ?? statement);

const tokenOf = (text: string): WordToken => ({ text, quoted: false, from: 0, to: 0 });
const isOperation = ({ command }: ResolvedStatement): boolean => command.group === 'data';

function editEachStatement(edit: (statement: ResolvedStatement, context: ChangeContext) => readonly Statement[]) {
  return (context: ChangeContext): readonly Change[] =>
    context.statements.flatMap((statement, index) =>
      edit(statement, context)
        .map(formatStatement)
        .filter((text) => text !== formatStatement(statement))
        .map((text) => ({ index, removed: 1, added: [text] })),
    );
}

function replaceEachWord(
  statement: Statement,
  alternativesTo: (word: string) => readonly string[],
): readonly Statement[] {
  const { words } = statement;
  return words.flatMap(({ text }, i) =>
    alternativesTo(text).map((other) => ({ ...statement, words: words.with(i, tokenOf(other)) })),
  );
}

function changeNode(statement: ResolvedStatement, { nodes }: ChangeContext): readonly Statement[] {
  const { verb, words, client, at } = statement;
  if (verb === 'use') return [];
  if (client?.home !== undefined && at === undefined)
    return nodes.map((node) => ({ ...statement, client: { ...client, home: tokenOf(node) } }));
  const unnamed = nodes.filter((node) => words.every(({ text }) => text !== node));
  if (unnamed.length < nodes.length) return replaceEachWord(statement, (word) => (nodes.includes(word) ? unnamed : []));
  // A client uses the first node by default.
  return isOperation(statement)
    ? nodes.slice(at === undefined ? 1 : 0).map((node) => ({ ...statement, at: tokenOf(node) }))
    : [];
}

/** Drops an option, gives it another value, or adds one to an operation. */
function changeOption(statement: ResolvedStatement, context: ChangeContext): readonly Statement[] {
  const system = findSystem(context.system) as System;
  const { options, command } = statement;
  const specs = options.map(({ name }) => findOptionSpec(system, name.text, command.verb));
  const changed = options.flatMap((option, i) => [
    options.toSpliced(i, 1),
    ...listOtherValues(specs[i], option.value.text).map((value) =>
      options.with(i, { ...option, value: tokenOf(value) }),
    ),
  ]);
  const known = new Set(context.optionNames.flatMap((name) => findOptionSpec(system, name, command.verb) ?? []));
  const unused = isOperation(statement) ? [...known].filter((spec) => !specs.includes(spec)) : [];
  const extended = unused.flatMap((spec) =>
    listOtherValues(spec, spec.default ?? '').map((value) => [
      ...options,
      { name: tokenOf(spec.name), value: tokenOf(value) },
    ]),
  );
  return [...changed, ...extended].map((edited) => ({ ...statement, options: edited }));
}

function listOtherValues(spec: OptionSpec | undefined, value: string): readonly string[] {
  const keywords = spec?.values === 'boolean' ? ['true', 'false'] : spec?.values;
  if (typeof keywords === 'object') return keywords.filter((keyword) => keyword.toLowerCase() !== value.toLowerCase());
  if (!/^\d+$/.test(value)) return scaleDuration(value);
  // A small number is usually a count of nodes, and a large one a time limit.
  const number = Number(value);
  return (number < 10 ? [number - 1, number + 1] : [Math.round(number / 2), number * 2]).map(String);
}

function changeDuration(statement: ResolvedStatement): readonly Statement[] {
  return isOperation(statement) ? [] : replaceEachWord(statement, scaleDuration);
}

/** Empty if the text is not a duration. */
function scaleDuration(text: string): readonly string[] {
  const us = parseDuration(text, true);
  if (isProblem(us) || us === 0) return [];
  return DURATION_FACTORS.map((factor) => Math.round(us * factor)).map((scaled) =>
    scaled % US_PER_S === 0 ? `${scaled / US_PER_S}s` : `${scaled / US_PER_MS}ms`,
  );
}

function changeFault(statement: ResolvedStatement): readonly Statement[] {
  return NODE_FAULTS.includes(statement.command.verb) ? NODE_FAULTS.map((verb) => ({ ...statement, verb })) : [];
}

/** Adds a fault before the last command, unless the example already has it. */
function addFault({ statements, nodes }: ChangeContext): readonly Change[] {
  const faults = NODE_FAULTS.flatMap((verb) => nodes.map((node) => `${verb} ${node}`));
  return faults
    .filter((fault) => statements.every(({ text }) => text !== fault))
    .map((fault) => ({ index: statements.length - 1, removed: 0, added: [fault] }));
}

const FAULTS_BY_REPAIR = { heal: ['partition', 'cut'], restart: ['crash', 'powerloss', 'wipe'] };

function addRecovery(context: ChangeContext): readonly Change[] {
  const verbs = context.statements.map(({ command }) => command.verb);
  return Object.entries(FAULTS_BY_REPAIR)
    .filter(([repair, faults]) => faults.some((fault) => verbs.lastIndexOf(fault) > verbs.lastIndexOf(repair)))
    .flatMap(([repair]) => [[repair], ...WAITS.map((wait) => [repair, wait])])
    .flatMap((commands) => appendAndRetry(context, commands));
}

function append({ statements }: BookExample, added: readonly string[]): Change {
  return { index: statements.length, removed: 0, added };
}

/** Appends the commands, both alone and followed by the example's last operation. */
function appendAndRetry(example: BookExample, commands: readonly string[]): readonly Change[] {
  const last = example.statements.findLast(isOperation);
  return [append(example, commands), ...(last === undefined ? [] : [append(example, [...commands, textOf(last)])])];
}
