import { SeededRandom } from '../../../src/core/random.ts';
import { formatValue } from '../../../src/lang/format.ts';
import type { Cluster } from '../../../src/library/index.ts';
import type { BookExample } from './book-examples.ts';
import { type Change, type ChangeContext, type ChangeKind, LEARNER_CHANGES, textOf } from './learner-changes.ts';
import type { Library, Scene } from './scenes.ts';

/** A book example with one change that a learner might make. Its last command is explained. */
export interface BookScene extends Omit<Scene, 'feature' | 'symptom'> {
  readonly section: string;
  readonly changeKind: ChangeKind;
  /** What was changed, in words. */
  readonly change: string;
}

const CHANGE_KINDS = Object.keys(LEARNER_CHANGES) as ChangeKind[];
/** The share of scenes that should end with a client operation rather than, say, a wait or a fault. */
const OPERATION_SHARE = 0.8;
/** After this many attempts, a scene may end with any command. */
const STRICT_ATTEMPTS = 30;
const MAX_ATTEMPTS = 200;

/** The scene depends only on the seed, the index and the examples, whose chapters take turns. */
export async function drawBookScene(
  lib: Library,
  examples: readonly BookExample[],
  seed: number,
  index: number,
): Promise<BookScene> {
  const random = new SeededRandom(seed, 'hunt', index);
  const chapters = [...new Set(examples.map(({ chapter }) => chapter))];
  const chapter = chapters[(seed + index) % chapters.length];
  const candidates = examples.filter((example) => example.chapter === chapter);
  const wantsOperation = random.chance(OPERATION_SHARE);
  for (let attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
    const example = random.pick(candidates);
    const changeKind = random.pick(CHANGE_KINDS);
    try {
      const original = example.statements.map(textOf);
      const cluster = await lib.cluster();
      cluster.run(original.join('\n'));
      const changes = LEARNER_CHANGES[changeKind](contextOf(example, cluster, examples));
      if (changes.length === 0) continue;
      const change = random.pick(changes);
      const [use = '', ...commands] = original.toSpliced(change.index, change.removed, ...change.added);
      const setup = use.slice('use '.length);
      const changed = await lib.cluster(setup);
      const { n, client } = changed.run(commands.join('\n'));
      if (attempt < STRICT_ATTEMPTS && (client !== undefined) !== wantsOperation) continue;
      if (changed.run(`why ${n}`).explanation?.n !== n) continue;
      // `play` refuses a command during which nothing happened.
      changed.run(`play ${n}`);
      const { system, section } = example;
      return {
        system,
        section,
        changeKind,
        change: describeChange(original, change),
        setup,
        commands,
        commandIndex: commands.length - 1,
      };
    } catch (error) {
      if (!(error instanceof lib.CommandError)) throw error;
    }
  }
  throw new Error(`no changed example of chapter ${chapter} could be run and explained in ${MAX_ATTEMPTS} attempts`);
}

function contextOf(example: BookExample, cluster: Cluster, examples: readonly BookExample[]): ChangeContext {
  const keys = new Set(cluster.history().flatMap(({ key }) => key ?? []));
  const statements = examples.flatMap((other) => (other.system === example.system ? other.statements : []));
  return {
    ...example,
    optionNames: statements.flatMap(({ options }) => options.map(({ name }) => name.text)),
    nodes: cluster.state().nodes.map(({ name }) => name),
    reads: [...keys].map((key) => `read ${formatValue(key)}`),
  };
}

function describeChange(original: readonly string[], { index, removed, added }: Change): string {
  if (removed === 0) return `with \`${added.join('; ')}\` added`;
  return added.length === 0
    ? `without \`${original[index]}\``
    : `\`${added.join('; ')}\` instead of \`${original[index]}\``;
}
