import { SeededRandom, seedOf } from '../../../src/core/random.ts';

// Random drills in which a site is lost, an operator may fail over, and the site comes back. No value is written twice.

export interface Setup {
  readonly use: string;
  /** The servers, if they are not a, b and c. */
  readonly servers?: string;
  readonly write?: (key: string, value: string) => string;
  readonly read?: (key: string) => string;
  readonly promote?: (node: string) => string;
  /** The verbs that attach a node to another. */
  readonly attach?: readonly string[];
  /** Makes a replica take over, where that is normally automatic. */
  readonly force?: (node: string) => string;
}

const SQL = { promote: (node: string) => `promote ${node}`, attach: ['follow'] };

export const SETUPS: readonly Setup[] = [
  { use: 'etcd' },
  { use: 'zookeeper' },
  { use: 'hbase' },
  { use: 'cassandra' },
  { use: 'dynamo' },
  { use: 'riak' },
  { use: 'dynamodb' },
  { use: 'dynamodb global=MREC' },
  { use: 'cops' },
  { use: 'couchdb cluster=true' },
  { use: 'mongodb w=1' },
  { use: 'postgresql', ...SQL },
  { use: 'mysql', ...SQL, attach: ['follow', 'clone'] },
  { use: 'redis', promote: (node) => `replicaof ${node} none`, attach: ['replicaof'] },
  { use: 'redis sentinel=true nodes=5', servers: 'a b c d e', force: (node) => `failover @${node}` },
  { use: 'redis cluster=true nodes=6', servers: 'a b c d e f', force: (node) => `failover @${node} takeover=true` },
  { use: 'redis-active-active' },
  { use: 'kafka acks=1', write: (key, value) => `append ${key} ${value}` },
  {
    use: 'kubernetes',
    servers: 'cp1 cp2 cp3',
    write: (key, value) => `apply ${key} image=${value}`,
    read: (key) => `get deployment ${key}`,
  },
];

/** The commands of a drill, beginning with `use`. */
export function generateDrill(setup: Setup, seed: number): readonly string[] {
  const { write = (key, value) => `set ${key} ${value}`, read = (key) => `read ${key}` } = setup;
  const random = new SeededRandom(seedOf(setup.use), 'hunt', seed);
  const servers = (setup.servers ?? 'a b c').split(' ');
  const border = random.int(1, servers.length - 1);
  const [first, rest] = [servers.slice(0, border), servers.slice(border)];
  const sites = rest.length > 1 && random.chance(0.4) ? [first, rest.slice(0, -1), rest.slice(-1)] : [first, rest];
  const lost = random.chance(0.8) ? first : random.pick(sites);
  const survivors = servers.filter((node) => !lost.includes(node));

  const lines = [`use ${setup.use} net="${sites.map((site) => site.join(' ')).join(' | ')}" seed=${seed}`];
  const sometimes = (probability: number, ...choices: readonly string[]): void => {
    if (random.chance(probability)) lines.push(random.pick(choices));
  };
  const at = (nodes: readonly string[]): string => (random.chance(0.8) ? ` @${random.pick(nodes)}` : '');
  const writeAt = (nodes: readonly string[], key: string): string => `${write(key, `v${lines.length}`)}${at(nodes)}`;

  lines.push(write('x', 'v0'));
  sometimes(0.6, 'wait 2s');
  // The site may be cut off, and take a write, before it goes down.
  const isCutOff = random.chance(0.6);
  if (isCutOff) lines.push(`partition ${lost.join(' ')}`, writeAt(lost, 'y'));
  sometimes(isCutOff ? 0.6 : 1, `crash ${lost.join(' ')}`, `powerloss ${lost.join(' ')}`);
  sometimes(0.7, 'wait 40s');

  const successor = random.pick(survivors);
  const failsOver = setup.promote !== undefined && random.chance(0.8);
  if (failsOver) lines.push(setup.promote(successor));
  lines.push(writeAt(failsOver ? [successor] : survivors, random.pick(['y', 'z', 'z'])));
  sometimes(0.5, `${read('x')}${at(survivors)}`);

  sometimes(isCutOff ? 0.7 : 0, 'heal');
  sometimes(0.4, 'restart');
  if (failsOver) lines.push(`${random.pick(setup.attach)} ${random.pick(lost)} ${successor}`);
  sometimes(0.5, 'wait 20s');
  lines.push(`${read(random.pick(['x', 'y']))}${at(survivors)}`);
  sometimes(0.5, writeAt(survivors, 'w'));
  return lines;
}
