/** PostgreSQL with streaming replication, through the simple query protocol. */
import { appendFileSync, readdirSync, realpathSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Observation } from '../recordings.ts';
import { type Command, milliseconds, type Options } from '../script.ts';
import { ClientConnections, Connection, PENDING_MS } from './connection.ts';
import type { Driver, Environment, RealCluster } from './driver.ts';
import { claimPort, HOST } from './network.ts';
import { findProgram, lastLine } from './processes.ts';

interface Reply {
  value: string | null;
  tag?: string;
  error?: string;
}

const USER = 'fidelity';
const RELOAD_MS = 300;
const ADMIN_TIMEOUT_MS = 30_000;
const BASE_SETTINGS = {
  listen_addresses: HOST,
  unix_socket_directories: '',
  shared_buffers: '16MB',
  dynamic_shared_memory_type: 'mmap',
  // No command loses the operating system's cache, so flushes would only cost time.
  fsync: 'off',
  wal_log_hints: 'on',
  wal_keep_size: '128MB',
};
const FUNCTIONS: Options = {
  promote: 'pg_promote',
  pg_wal_replay_pause: 'pg_wal_replay_pause',
  pg_wal_replay_resume: 'pg_wal_replay_resume',
};

const quote = (text: string): string => `'${text.replaceAll("'", "''")}'`;

/** Takes every program from the server's own installation, because versions cannot be mixed. */
const tool = (name: string): string => join(dirname(realpathSync(findProgram('postgres'))), name);

function toSql({ verb, args }: Command): string {
  const [key, first, second] = args.map(quote);
  if (verb in FUNCTIONS) return `SELECT ${FUNCTIONS[verb]}()`;
  if (verb === 'set') return `INSERT INTO kv VALUES (${key}, ${first}) ON CONFLICT (k) DO UPDATE SET v = EXCLUDED.v`;
  if (verb === 'read') return `SELECT v FROM kv WHERE k = ${key}`;
  if (verb === 'delete') return `DELETE FROM kv WHERE k = ${key}`;
  if (verb !== 'cas') return verb.toUpperCase();
  if (args[1] === 'none') return `INSERT INTO kv VALUES (${key}, ${second}) ON CONFLICT DO NOTHING`;
  return `UPDATE kv SET v = ${second} WHERE k = ${key} AND v = ${first}`;
}

/** A message is a type byte, a length that counts itself, and a body. The first has no type. */
function encode(type: string, text: string): Buffer {
  const length = Buffer.alloc(4);
  length.writeInt32BE(Buffer.byteLength(text) + 4);
  return Buffer.concat([Buffer.from(type), length, Buffer.from(text)]);
}

/** Reads DataRow, CommandComplete and ErrorResponse messages, up to ReadyForQuery. */
function decode(bytes: Buffer, isClosed: boolean): Reply | undefined {
  const reply: Reply = { value: null };
  for (let at = 0; at + 5 <= bytes.length; ) {
    const end = at + 1 + bytes.readInt32BE(at + 1);
    if (end > bytes.length) break;
    const type = String.fromCharCode(bytes[at]!);
    const body = bytes.subarray(at + 5, end);
    const fields = body.toString().split('\0');
    const field = (code: string): string | undefined => fields.find((text) => text.startsWith(code))?.slice(1);
    if (type === 'D') reply.value = body.subarray(6).toString();
    if (type === 'C') reply.tag = fields[0]!;
    if (type === 'E') reply.error = `${field('S')}:  ${field('M')}`;
    if (type === 'Z') return reply;
    at = end;
  }
  return isClosed && reply.error !== undefined ? reply : undefined;
}

async function query(connection: Connection, isNew: boolean, sql: string, timeoutMs: number): Promise<Reply> {
  if (isNew) {
    const greeting = await connection.request(
      encode('', `\0\x03\0\0user\0${USER}\0database\0postgres\0\0`),
      decode,
      timeoutMs,
    );
    if (greeting.error !== undefined) return greeting;
  }
  return connection.request(encode('Q', `${sql}\0`), decode, timeoutMs);
}

class PostgresqlCluster implements RealCluster {
  private readonly environment: Environment;
  private readonly ports = new Map<string, { readonly server: number; readonly proxy: number }>();
  private readonly connections = new ClientConnections();
  /** Every node includes this file, so that `config` also reaches those that are down. */
  private readonly settingsFile: string;

  constructor(environment: Environment) {
    this.environment = environment;
    this.settingsFile = join(environment.directory, 'settings.conf');
  }

  async bootstrap(): Promise<this> {
    const { script, workspace, network, dataDirectory } = this.environment;
    const [primary = '', ...standbys] = script.nodes;
    const { timeout: _, isolation = 'read-committed', ...settings } = script.settings;
    for (const node of script.nodes) {
      const server = await claimPort();
      this.ports.set(node, {
        server,
        proxy: await network.proxy(node, server, (head) => /application_name\0(\w+)\0/.exec(head)?.[1]),
      });
    }
    const initdb = await workspace.run(tool('initdb'), [
      '-D',
      dataDirectory(primary),
      '-U',
      USER,
      '-A',
      'trust',
      '--no-sync',
    ]);
    if (initdb.error !== undefined) throw new Error(initdb.output);
    appendFileSync(join(dataDirectory(primary), 'postgresql.conf'), `include ${quote(this.settingsFile)}\n`);
    await this.configure({ ...BASE_SETTINGS, default_transaction_isolation: isolation.replace('-', ' ') });
    await this.start(primary);
    await this.administer(primary, 'CREATE TABLE kv (k text PRIMARY KEY, v text)');
    for (const node of standbys) {
      const { error } = await this.follow(node, primary, true);
      if (error !== undefined) throw new Error(error);
    }
    const streaming = "SELECT count(*) FROM pg_stat_replication WHERE state = 'streaming'";
    await workspace.waitFor(
      'the standbys',
      async () => (await this.administer(primary, streaming)) === String(standbys.length),
    );
    await this.configure(settings);
    return this;
  }

  async start(node: string): Promise<string | undefined> {
    const { workspace, launch, dataDirectory } = this.environment;
    const server = launch(
      node,
      tool('postgres'),
      ['-D', dataDirectory(node), '-p', String(this.ports.get(node)!.server)],
      'SIGQUIT',
    );
    await workspace.waitFor(
      `postgres ${node}`,
      async () => !server.isRunning() || (await this.administer(node, 'SELECT 1')) === '1',
    );
    if (server.isRunning()) return undefined;
    const refusal =
      /could not access the server configuration file|requested timeline \d+ (is not a child|does not contain)/.exec(
        server.output(),
      );
    if (refusal === null) throw new Error(`postgres ${node} exited: ${lastLine(server.output())}`);
    return refusal[0];
  }

  async execute(command: Command): Promise<Observation> {
    const { verb, args, options, client } = command;
    const { script, dataDirectory } = this.environment;
    if (verb === 'config') return this.configure(options).then(() => ({}));
    if (verb === 'follow') return this.follow(args[0]!, args[1]!, readdirSync(dataDirectory(args[0]!)).length === 0);
    const isAdmin = verb in FUNCTIONS;
    const timeout = options['timeout'] ?? script.settings['timeout'];
    // Promotion can take seconds, which the simulator does not count against the client's timeout.
    const timeoutMs = timeout === undefined || isAdmin ? PENDING_MS : milliseconds(timeout);
    const port = this.ports.get(isAdmin ? args[0]! : command.node)!.server;
    return this.connections.use(client, port, timeout !== undefined, async (connection, isNew) => {
      const { error, tag, value } = await query(connection, isNew, toSql(command), timeoutMs);
      const hasFailed = (verb === 'cas' && tag?.endsWith(' 0')) || (verb === 'commit' && tag === 'ROLLBACK');
      if (error !== undefined || hasFailed) return { outcome: 'fail', error: error ?? tag };
      return { outcome: 'ok', value: verb === 'read' ? value : undefined };
    });
  }

  private async administer(node: string, sql: string): Promise<string | null> {
    const connection = await Connection.open(this.ports.get(node)!.server);
    const { value, error } = await query(connection, true, sql, ADMIN_TIMEOUT_MS).finally(() => connection.close());
    if (error !== undefined) throw new Error(`${sql} on ${node}: ${error}`);
    return value;
  }

  private async configure(settings: Options): Promise<void> {
    const { script, processesOf } = this.environment;
    const lines = Object.entries(settings).map(([name, value]) => `${name} = ${quote(value)}\n`);
    appendFileSync(this.settingsFile, lines.join(''));
    for (const server of script.nodes.flatMap(processesOf)) server.request('SIGHUP');
    await sleep(RELOAD_MS);
  }

  /** Makes `node` a standby of `source`, from a base backup if it has no data and otherwise with pg_rewind. */
  private async follow(node: string, source: string, isEmpty: boolean): Promise<Observation> {
    const { workspace, processesOf, dataDirectory } = this.environment;
    const data = dataDirectory(node);
    const address = `host=${HOST} port=${this.ports.get(source)!.proxy} user=${USER} dbname=postgres application_name=${node} sslmode=disable gssencmode=disable`;
    for (const server of processesOf(node)) {
      await server.signal('SIGCONT');
      server.request('SIGINT');
      await workspace.waitFor(`postgres ${node} to shut down`, async () => !server.isRunning());
    }
    // pg_rewind before version 16 reads the timeline from the last checkpoint. If the source is
    // down, the program below reports it.
    if (!isEmpty && processesOf(source).length > 0) await this.administer(source, 'CHECKPOINT');
    const connection = `${address} connect_timeout=5`;
    const { error } = isEmpty
      ? await workspace.run(tool('pg_basebackup'), [
          '-D',
          data,
          '-d',
          connection,
          '-c',
          'fast',
          '--no-sync',
          '--no-manifest',
        ])
      : await workspace.run(tool('pg_rewind'), ['-D', data, '--source-server', connection, '--no-sync']);
    if (error === undefined) {
      writeFileSync(join(data, 'standby.signal'), '');
      appendFileSync(join(data, 'postgresql.auto.conf'), `primary_conninfo = ${quote(address)}\n`);
    }
    // As in the simulator, a node that has data is started even if pg_rewind failed.
    const refusal = error === undefined || !isEmpty ? await this.start(node) : undefined;
    return (error ?? refusal) === undefined ? { outcome: 'ok' } : { outcome: 'fail', error: error ?? refusal };
  }
}

export const postgresql: Driver = {
  program: 'postgres',
  setup:
    'A new cluster per scene, behind TCP proxies: primary a, standbys from pg_basebackup, wal_log_hints=on, wal_keep_size=128MB, fsync=off, one table kv (k text PRIMARY KEY, v text). One connection per client and node.',
  createCluster: (environment) => new PostgresqlCluster(environment).bootstrap(),
};
