import type { SourceSpan } from '../../../core/problem.ts';
import { Problem } from '../../../core/problem.ts';
import { SeededRandom, seedOf } from '../../../core/random.ts';
import { clipInput } from '../../../core/text.ts';
import { parseRequiredCommands } from '../../parse/choices.ts';
import { type MappingShape, YamlFieldReader } from '../../parse/fields.ts';
import type { YamlMap } from '../../parse/yaml.ts';
import type { CommandLine, Exercise } from '../../types.ts';
import { COMMON_EXERCISE_KEYS, parseCommonFields, SKILL_KEYS } from '../fields.ts';

/** The reader probes a cluster as a client, and then names its hidden fault. */
export interface DiagnoseExercise extends Exercise {
  readonly kind: 'diagnose';
  /** The choices, in the order shown. */
  readonly faults: readonly Fault[];
  /** The fault that is injected. Find it among `faults` by its text, because it may be a copy. */
  readonly actual: Fault;
  /** Commands that follow whichever fault is injected. They can check the question's symptom. */
  readonly after: readonly CommandLine[];
  /** Client commands that, run in order, tell every two faults apart. */
  readonly probes: readonly CommandLine[];
}

export interface Fault {
  /** The choice, as plain text. It identifies the fault in a bookmark. */
  readonly text: string;
  readonly commands: readonly CommandLine[];
  /** How a client recognises the fault, in Markdown. */
  readonly explanation: string;
  /** True if the author has chosen this fault, so that no other is ever drawn. */
  readonly isFixed: boolean;
  readonly at: SourceSpan;
}

const KEYS = [...COMMON_EXERCISE_KEYS, ...SKILL_KEYS, 'recap', 'faults', 'after', 'probes'];
const FAULT: MappingShape = {
  what: 'a fault',
  keys: ['text', 'commands', 'explanation', 'actual'],
  remedy: 'give it text:, commands: and explanation:',
};
/** A choice is made with one digit. */
const MAX_FAULTS = 9;

export function parseDiagnoseExercise(map: YamlMap, at: SourceSpan): DiagnoseExercise | readonly Problem[] {
  const fields = new YamlFieldReader(map, 'a diagnose exercise', KEYS);
  const common = parseCommonFields(fields, at);
  const after = fields.commands('after');
  const probes = parseRequiredCommands(fields, 'probes', 'read x@c');
  const items = fields.items('faults');
  if (items.length < 2 || items.length > MAX_FAULTS)
    fields.reject(
      'faults',
      `a diagnose exercise needs 2 to ${MAX_FAULTS} faults:`,
      'give each one text:, commands: and explanation:',
    );
  const faults = fields.mappings('faults', FAULT, parseFault);
  fields.problems.push(...findConflicts(faults));
  if (common === undefined || fields.problems.length > 0) return fields.problems;
  return { kind: 'diagnose', ...common, after, probes, ...drawFault(faults, seedOf(common.slug)) };
}

/** Shuffles the choices, and picks the fault unless the author has. */
export function drawFault(faults: readonly Fault[], seed: number): Pick<DiagnoseExercise, 'faults' | 'actual'> {
  const random = new SeededRandom(seed, 'question');
  return { faults: random.shuffle(faults), actual: faults.find(({ isFixed }) => isFixed) ?? random.pick(faults) };
}

/** Everything that runs before the reader's first command. */
export const linesWithFault = ({ setup, after }: DiagnoseExercise, { commands }: Fault): readonly CommandLine[] => [
  ...setup,
  ...commands,
  ...after,
];

function parseFault(fields: YamlFieldReader): Fault | undefined {
  const text = fields.text('text', 'c has crashed');
  const commands = parseRequiredCommands(fields, 'commands', 'crash c');
  const explanation = fields.text('explanation', 'Node c refuses connections at once.');
  const isFixed = fields.flag('actual', false);
  return text === undefined || explanation === undefined
    ? undefined
    : { text, commands, explanation, isFixed, at: fields.at };
}

function findConflicts(faults: readonly Fault[]): readonly Problem[] {
  return faults.flatMap(({ text, isFixed, at }, i) => {
    const earlier = faults.slice(0, i);
    if (earlier.some((other) => other.text === text))
      return [new Problem(`two faults have the text "${clipInput(text)}"`, 'reword or remove one', at)];
    return isFixed && earlier.some((other) => other.isFixed)
      ? [new Problem('two faults have actual: true', 'keep it on one', at)]
      : [];
  });
}
