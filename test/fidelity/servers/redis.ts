/**
 * Redis with replicas and, optionally, a Sentinel on each node. Every process advertises its
 * proxy's port and logs in to the others as `from-NODE`, which tells a proxy who is calling.
 */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Observation } from '../recordings.ts';
import { type Command, milliseconds, type Options } from '../script.ts';
import { ClientConnections, Connection, observeFailure, PENDING_MS } from './connection.ts';
import type { Driver, Environment, RealCluster } from './driver.ts';
import { claimPort, HOST } from './network.ts';
import { findProgram, lastLine } from './processes.ts';

type Role = 'server' | 'sentinel';
type Ports = Record<Role, { readonly own: number; readonly proxy: number }>;

interface Reply {
  readonly value?: string | number | null;
  readonly error?: string;
}

const SERVER_SETTINGS = ['min-replicas-to-write', 'min-replicas-max-lag', 'appendfsync'];
const SENTINEL_SETTINGS = ['down-after-milliseconds', 'failover-timeout'];
const COMMANDS: Options = { set: 'SET', read: 'GET', delete: 'DEL', add: 'INCRBY' };
const ADMIN_TIMEOUT_MS = 5000;

/** Decodes the RESP replies that are not arrays. */
function decode(bytes: Buffer): Reply | undefined {
  const end = bytes.indexOf('\r\n');
  if (end < 0) return undefined;
  const type = String.fromCharCode(bytes[0]!);
  const text = bytes.toString('utf8', 1, end);
  if (type === '-') return { error: text };
  if (type !== '$') return { value: type === ':' ? Number(text) : text };
  if (text === '-1') return { value: null };
  const last = end + 2 + Number(text);
  return bytes.length < last + 2 ? undefined : { value: bytes.toString('utf8', end + 2, last) };
}

function send(connection: Connection, words: readonly (string | number)[], timeoutMs: number): Promise<Reply> {
  const parts = words.map((word) => `$${Buffer.byteLength(String(word))}\r\n${word}\r\n`);
  return connection.request(`*${words.length}\r\n${parts.join('')}`, decode, timeoutMs);
}

/** Either command replies with OK or 1 if it has written, and with nil or 0 if not. */
function translateCas({ args: [key, expected, value], options: { ttl } }: Command): readonly (string | number)[] {
  const expiry = ttl === undefined ? [] : ['PX', milliseconds(ttl)];
  if (expected === 'none' && value !== 'none') return ['SET', key!, value!, 'NX', ...expiry];
  const write = value === 'none' ? ['DEL', key!] : ['SET', key!, value!, ...expiry];
  const script = `if (redis.call('GET', KEYS[1]) or 'none') ~= ARGV[1] then return 0 end
    redis.call(unpack(ARGV, 2)) return 1`;
  return ['EVAL', script, 1, key!, expected!, ...write];
}

class RedisCluster implements RealCluster {
  private readonly environment: Environment;
  private readonly ports = new Map<string, Ports>();
  private readonly connections = new ClientConnections();
  private readonly hasSentinels: boolean;

  constructor(environment: Environment) {
    this.environment = environment;
    this.hasSentinels = environment.script.settings['sentinel'] === 'true';
  }

  async bootstrap(): Promise<this> {
    const { script, workspace, network, dataDirectory } = this.environment;
    const [master = '', ...replicas] = script.nodes;
    for (const node of script.nodes) {
      const claim = async (): Promise<Ports[Role]> => {
        const own = await claimPort();
        return { own, proxy: await network.proxy(node, own, (head) => /from-(\w+)\r\n/.exec(head)?.[1]) };
      };
      this.ports.set(node, { server: await claim(), sentinel: await claim() });
      mkdirSync(dataDirectory(node));
      this.writeConfiguration(node, master);
    }
    // Only the first synchronisation skips the default delay of 5 s.
    await this.launch(master, 'server');
    await this.administer(master, 'server', 'CONFIG SET repl-diskless-sync-delay 0');
    await Promise.all(replicas.map((node) => this.launch(node, 'server')));
    await workspace.waitFor('the replicas', async () => {
      const online = (await this.administer(master, 'server', 'INFO replication')).split('state=online').length - 1;
      if (online < replicas.length) return false;
      // A replica receives writes only after its first acknowledgement.
      return Number(await this.administer(master, 'server', 'PUBLISH start 1', `WAIT ${online} 1000`)) === online;
    });
    await this.administer(master, 'server', 'CONFIG SET repl-diskless-sync-delay 5');
    if (!this.hasSentinels) return this;
    await Promise.all(script.nodes.map((node) => this.launch(node, 'sentinel')));
    const complete = `slaves=${replicas.length},sentinels=${script.nodes.length}`;
    for (const node of script.nodes)
      await workspace.waitFor('the Sentinels', async () =>
        (await this.administer(node, 'sentinel', 'INFO sentinel')).includes(complete),
      );
    return this;
  }

  async start(node: string): Promise<undefined> {
    await this.launch(node, 'server');
    if (this.hasSentinels) await this.launch(node, 'sentinel');
  }

  async execute(command: Command): Promise<Observation> {
    const { verb, args, node, isDirect } = command;
    if (verb === 'replicaof') {
      const source = args.length === 3 ? ['NO', 'ONE'] : [HOST, this.ports.get(args[1]!)!.server.proxy];
      return this.request(command, args[0]!, ['REPLICAOF', ...source]);
    }
    const words = verb === 'cas' ? translateCas(command) : [COMMANDS[verb]!, ...args];
    if (!this.hasSentinels || isDirect) return this.request(command, node, words);
    const master = await this.findMaster(node).catch(observeFailure);
    if (typeof master !== 'string') return master;
    if (this.environment.network.isCut(node, master))
      throw new Error(
        `cannot run "${command.text}": its master is across a partition, and clients bypass the proxies; name a node with @`,
      );
    return this.request(command, master, words);
  }

  private async findMaster(node: string): Promise<string> {
    const info = await this.administer(node, 'sentinel', 'INFO sentinel');
    return [...this.ports].find(([, { server }]) => info.includes(`address=${HOST}:${server.proxy},`))![0];
  }

  private request(
    { verb, options, client }: Command,
    node: string,
    words: readonly (string | number)[],
  ): Promise<Observation> {
    const { wait, timeout } = { ...this.environment.script.settings, ...options };
    const timeoutMs = timeout === undefined ? PENDING_MS : milliseconds(timeout);
    return this.connections.use(client, this.ports.get(node)!.server.own, timeout !== undefined, async (connection) => {
      const { error, value } = await send(connection, words, timeoutMs);
      if (error !== undefined) return { outcome: 'fail', error };
      if (verb === 'cas' && !value) return { outcome: 'fail', error: value === null ? '(nil)' : '(integer) 0' };
      const result = { outcome: 'ok', value: verb === 'read' ? value : undefined };
      if (wait === undefined || verb === 'read' || verb === 'replicaof') return result;
      const acknowledged = await send(
        connection,
        ['WAIT', wait, timeout === undefined ? 0 : timeoutMs],
        timeoutMs + 1000,
      );
      return { ...result, replicas: acknowledged.value as number | undefined, error: acknowledged.error };
    });
  }

  /** Sends commands on one new connection, and returns the last reply. */
  private async administer(node: string, role: Role, ...commands: readonly string[]): Promise<string> {
    const connection = await Connection.open(this.ports.get(node)![role].own);
    try {
      let reply: Reply = {};
      for (const command of commands) {
        reply = await send(connection, command.split(' '), ADMIN_TIMEOUT_MS);
        if (reply.error !== undefined) throw new Error(`${command} on ${node}: ${reply.error}`);
      }
      return String(reply.value);
    } finally {
      connection.close();
    }
  }

  /** The files are outside the data directory, because `wipe` keeps a node's configuration. */
  private configurationFile(node: string, role: Role): string {
    return join(this.environment.directory, `${role}-${node}.conf`);
  }

  private writeConfiguration(node: string, master: string): void {
    const { script, dataDirectory } = this.environment;
    const { nodes, settings } = script;
    const { server, sentinel } = this.ports.get(node)!;
    const masterAddress = `${HOST} ${this.ports.get(master)!.server.proxy}`;
    const given = (names: readonly string[]): string[] => names.filter((name) => name in settings);
    const isAppendOnly = (settings['appendonly'] ?? String('appendfsync' in settings)) === 'true';
    const common = [
      `bind ${HOST}`,
      `dir "${dataDirectory(node)}"`,
      ...nodes.map((name) => `user from-${name} on nopass ~* &* +@all`),
    ];
    const write = (role: Role, lines: readonly string[]): void =>
      writeFileSync(this.configurationFile(node, role), [...common, ...lines, ''].join('\n'));
    write('server', [
      `port ${server.own}`,
      `replica-announce-port ${server.proxy}`,
      `masteruser from-${node}`,
      'masterauth unused',
      'save ""',
      `appendonly ${isAppendOnly ? 'yes' : 'no'}`,
      ...given(SERVER_SETTINGS).map((name) => `${name} ${settings[name]}`),
      ...(node === master ? [] : [`replicaof ${masterAddress}`]),
    ]);
    write('sentinel', [
      `port ${sentinel.own}`,
      `sentinel announce-port ${sentinel.proxy}`,
      `sentinel monitor main ${masterAddress} ${settings['quorum'] ?? Math.floor(nodes.length / 2) + 1}`,
      `sentinel auth-user main from-${node}`,
      'sentinel auth-pass main unused',
      `sentinel sentinel-user from-${node}`,
      'sentinel sentinel-pass unused',
      ...given(SENTINEL_SETTINGS).map((name) => `sentinel ${name} main ${settings[name]}`),
    ]);
  }

  private async launch(node: string, role: Role): Promise<void> {
    const { workspace, launch } = this.environment;
    const args = [this.configurationFile(node, role), ...(role === 'sentinel' ? ['--sentinel'] : [])];
    const server = launch(node, findProgram('redis-server'), args);
    await workspace.waitFor(
      `the Redis ${role} on ${node}`,
      async () => !server.isRunning() || (await this.administer(node, role, 'PING')) === 'PONG',
    );
    if (!server.isRunning()) throw new Error(`the Redis ${role} on ${node} exited: ${lastLine(server.output())}`);
  }
}

export const redis: Driver = {
  program: 'redis-server',
  setup:
    'New servers per scene, behind TCP proxies: master a, replicas b and c, no snapshots or append-only file by default. With sentinel=true, one Sentinel per node and a quorum of 2. One RESP connection per client and node.',
  createCluster: (environment) => new RedisCluster(environment).bootstrap(),
};
