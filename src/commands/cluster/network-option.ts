import { parseNameGroups } from '../../core/name-groups.ts';
import { isProblem, Problem } from '../../core/problem.ts';
import { clipInput } from '../../core/text.ts';
import { parseDuration } from '../../core/units.ts';
import { findNode, sourceSpanOf } from '../../lang/argument-reader.ts';
import type { WordToken } from '../../lang/statement.ts';
import { withAsciiDashes } from '../../lang/unicode-characters.ts';
import { type ClusterSetup, machineNamesOf } from '../../session/state.ts';
import type { LongDistanceLink } from '../../sim/network/network.ts';
import { type Block, textBlock } from '../../view/block.ts';

// The option `net=` of `use`. Its value is a comma-separated list, as in `net="a b | c, a-c 200ms"`. Each part is `lan`,
// `wan`, a list of sites or the round-trip time between two nodes.

const REMEDY = 'use lan, wan, sites as in net="a b | c", or the round-trip time between two nodes: net="a-c 50ms"';

export const describeNetworkOption = (): readonly Block[] => [
  textBlock(
    ['net=lan, the default, gives every link a round trip of about 1 ms, and net=wan about 80 ms.'],
    [
      'net="a b | c" names sites, written as for partition. Links within a site are as in lan, and links between ' +
        'sites as in wan. Servers that are not named form one more site. Supporting nodes that are not named ' +
        'join that site if it exists and another supporting node is named, and otherwise the one with the most servers. ' +
        'With dc= on Cassandra, net=wan makes the data centres the sites.',
    ],
    ['net="a-c 50ms" sets the round trip of one pair. It wins over the others, as in net="a b | c, a-c 200ms".'],
    ['Distance is no fault, so heal leaves it.'],
  ),
];

export function parseNetwork(
  value: WordToken | undefined,
  cluster: Pick<ClusterSetup, 'system' | 'nodes'>,
): Pick<ClusterSetup, 'net' | 'sites' | 'far'> | Problem {
  if (value === undefined) return { net: 'lan', sites: [], far: [] };
  const invalid = new Problem(`net cannot be "${clipInput(value.text)}"`, REMEDY, sourceSpanOf(value));

  const names = machineNamesOf(cluster);
  const kinds = new Set<ClusterSetup['net']>();
  const far: LongDistanceLink[] = [];
  // As in `partition a,b | c`, commas may also separate the nodes of a site.
  const siteParts: string[] = [];
  for (const part of value.text.split(',').map((words) => words.trim())) {
    const kind = part.toLowerCase();
    if (kind === 'lan' || kind === 'wan') kinds.add(kind);
    else if (!TIME_AFTER_PAIR.test(part)) siteParts.push(part);
    else {
      const link = parseLongDistanceLink(part, cluster.nodes);
      const ends = /^(\w+)-(\w+) /.exec(part)?.slice(1) ?? [];
      if (link === undefined) return findUnknownNode(value, ends, names) ?? invalid;
      far.push(link);
    }
  }
  if (siteParts.length > 0 && !siteParts.some((part) => part.includes('|'))) return invalid;
  if (kinds.has('lan') && (kinds.has('wan') || siteParts.length > 0))
    return new Problem('lan has no effect beside wan or a list of sites', 'leave it out', sourceSpanOf(value));
  if (siteParts.length === 0) return { net: kinds.has('wan') ? 'wan' : 'lan', sites: [], far };

  const sites = parseSites({ ...value, text: siteParts.join(' ') }, names);
  return isProblem(sites) ? sites : { net: 'wan', sites, far };
}

/** Parses `a b | c`, which may also be written as `partition` prints it: `{a b} | {c}`. */
function parseSites(list: WordToken, names: readonly string[]): ClusterSetup['sites'] | Problem {
  const span = sourceSpanOf(list);
  const sites = parseNameGroups(list.text.replace(/[{}]/g, ' '), {
    empty: () => new Problem('one of these sites is empty', 'name a node on both sides of each |', span),
    repeated: (name, first, site) =>
      new Problem(`node ${name} is ${first === site ? 'named twice' : 'in two sites'}`, 'name each node once', span),
  });
  return isProblem(sites) ? sites : (findUnknownNode(list, sites.flat(), names) ?? sites);
}

function findUnknownNode(value: WordToken, typed: readonly string[], names: readonly string[]): Problem | undefined {
  const problem = typed.map((text) => findNode({ ...value, text, quoted: false }, names)).find(isProblem);
  return problem && new Problem(problem.what, problem.remedy, sourceSpanOf(value));
}

/** Matches from the first space before a number. */
const TIME_AFTER_PAIR = /:?\s+(?=[\d.])(.*)/;

/** Parses `a-c 50ms`, which may also be written `a - c: 50 ms`. */
function parseLongDistanceLink(text: string, nodes: readonly string[]): LongDistanceLink | undefined {
  const [pair = '', time = ''] = withAsciiDashes(text).split(TIME_AFTER_PAIR);
  const roundTripUs = parseDuration(time);
  if (isProblem(roundTripUs)) return undefined;

  // Node names can contain hyphens, so try every pair instead of splitting.
  const names = pair.replace(' - ', '-');
  for (const [i, a] of nodes.entries())
    for (const [j, b] of nodes.entries()) if (i !== j && `${a}-${b}` === names) return { between: [i, j], roundTripUs };
  return undefined;
}
