import { isProblem, Problem } from '../core/problem.ts';
import { splitList } from '../core/shell-words.ts';
import { clipInput } from '../core/text.ts';
import { isValidName } from '../lang/validate-name.ts';
import type { SessionOptions } from '../session/types.ts';
import { findConcept } from '../systems/concepts.ts';
import { findSystemInfo, unknownSystemProblem } from '../systems/index.ts';

/** The unvalidated values of `--system`, `--nodes`, `--seed` and `--code`. */
export interface ClusterArgs {
  readonly system?: string;
  readonly nodes?: string;
  readonly seed?: string;
  readonly code?: string;
}

/** Validates the arguments that describe a session's initial cluster. */
export function parseClusterArgs(args: ClusterArgs): SessionOptions | Problem {
  const system = args.system === undefined ? undefined : parseSystem(args.system);
  if (isProblem(system)) return system;
  const nodes = args.nodes === undefined ? undefined : parseNodes(args.nodes);
  if (isProblem(nodes)) return nodes;
  const seed = args.seed === undefined ? undefined : parseSeed(args.seed);
  if (isProblem(seed)) return seed;
  return {
    ...(system === undefined ? {} : { system }),
    ...(nodes === undefined ? {} : { nodes }),
    ...(seed === undefined ? {} : { seed }),
  };
}

function parseSystem(text: string): string | Problem {
  if (findConcept(text) !== undefined) return text.toLowerCase();
  const entry = findSystemInfo(text);
  if (entry !== undefined) return entry.name;
  const { what, remedy } = unknownSystemProblem(text);
  return new Problem(`--system: ${what}`, remedy);
}

/** The same limit as in the `use` command. */
const MAX_NODES = 500;

function parseNodes(text: string): readonly string[] | Problem {
  const names = splitList(text);
  if (names.length > MAX_NODES)
    return new Problem(`--nodes: too many nodes (${names.length})`, `name at most ${MAX_NODES}`);
  for (const [i, name] of names.entries()) {
    if (name === 'you')
      return new Problem('--nodes: "you" is reserved for the default client', 'choose another name for the node');
    if (!isValidName(name)) {
      return new Problem(
        `--nodes: "${clipInput(name)}" is not a valid node name`,
        'give the names of the nodes, as in --nodes "a,b,c"',
      );
    }
    if (names.indexOf(name) !== i)
      return new Problem(`--nodes: ${clipInput(name)} is named twice`, 'give each node a unique name');
  }
  return names;
}

export function parseSeed(text: string): number | Problem {
  if (/^\d{1,10}$/.test(text) && Number(text) <= 4_294_967_295) return Number(text);
  return new Problem(`--seed: "${clipInput(text)}" is not a whole number from 0 to 4294967295`, 'for example --seed 7');
}
