/** etcd, through its JSON gateway. */
import { once } from 'node:events';
import { request } from 'node:http';
import { json } from 'node:stream/consumers';
import type { Observation } from '../recordings.ts';
import { type Command, milliseconds, type Options } from '../script.ts';
import { observeFailure } from './connection.ts';
import type { Driver, Environment, RealCluster } from './driver.ts';
import { claimPort, HOST } from './network.ts';
import { findProgram, lastLine } from './processes.ts';

interface Member {
  readonly name: string;
  readonly clientPort: number;
  readonly peerPort: number;
  /** The address that peers use, which is that of the member's proxy. */
  readonly peerUrl: string;
  /** The flags of its first start. */
  flags: Options;
  id?: string;
}

/** The fields that are used from all of the gateway's replies. `message` is an error. */
interface Reply {
  readonly message?: string;
  readonly header?: { readonly member_id: string };
  readonly leader?: string;
  readonly ID?: string;
  readonly succeeded?: boolean;
  readonly kvs?: readonly { readonly value?: string }[];
  readonly member?: { readonly ID: string };
  readonly members?: readonly { readonly peerURLs: readonly string[] }[];
}

/** The time after which the simulator's client gives up on a silent member. */
const KEEPALIVE_MS = 16_000;
const REFUSED_START = /has already been bootstrapped|cannot fetch cluster info|error validating peerURLs/;
const EXITED_AFTER_START = /tocommit\(\d+\) is out of range|permanently removed/;
const REJECTED = /leader changed|no leader|not found|unhealthy cluster|not enough started members/;

const url = (port: number): string => `http://${HOST}:${port}`;
const encode = (text: string): string => Buffer.from(text).toString('base64');
const initialCluster = (members: readonly Member[]): string =>
  members.map(({ name, peerUrl }) => `${name}=${peerUrl}`).join();

async function fetchJson(address: string, body: object | undefined, timeoutMs: number): Promise<Reply> {
  const options = { method: body === undefined ? 'GET' : 'POST', agent: false, signal: AbortSignal.timeout(timeoutMs) };
  const outgoing = request(address, options).on('error', () => {});
  const [response] = await once(outgoing.end(JSON.stringify(body)), 'response');
  return (await json(response)) as Reply;
}

function post({ clientPort }: Member, path: string, body: object, timeoutMs: number): Promise<Reply> {
  return fetchJson(`${url(clientPort)}/v3/${path}`, body, timeoutMs);
}

function observeSuccess(verb: string, { kvs }: Reply): Observation {
  if (verb !== 'read') return { outcome: 'ok' };
  return { outcome: 'ok', value: kvs === undefined ? null : Buffer.from(kvs[0]!.value ?? '', 'base64').toString() };
}

function observeError(error: string): Observation {
  return { outcome: REJECTED.test(error) ? 'fail' : 'unknown', error };
}

class EtcdCluster implements RealCluster {
  private readonly environment: Environment;
  private readonly members = new Map<string, Member>();

  constructor(environment: Environment) {
    this.environment = environment;
  }

  async bootstrap(): Promise<this> {
    const { script, workspace } = this.environment;
    const members: Member[] = [];
    for (const name of script.nodes) members.push(await this.createMember(name));
    for (const member of members) member.flags = { 'initial-cluster': initialCluster(members) };
    await Promise.all(members.map(({ name }) => this.start(name, {})));
    await workspace.waitFor('the first etcd member to lead', async () => {
      const statuses = await Promise.all(members.map((member) => post(member, 'maintenance/status', {}, 5000)));
      for (const [index, member] of members.entries()) member.id = statuses[index]!.header!.member_id;
      const targetID = members[0]!.id;
      if (statuses.every(({ leader }) => leader === targetID)) return true;
      const leader = members.find(({ id }, index) => statuses[index]!.leader === id);
      if (leader !== undefined) await post(leader, 'maintenance/transfer-leadership', { targetID }, 3000);
      return false;
    });
    return this;
  }

  async start(name: string, options: Options): Promise<string | undefined> {
    const { script, workspace, launch, dataDirectory } = this.environment;
    const member = this.members.get(name)!;
    const flags = {
      name,
      'data-dir': dataDirectory(name),
      'listen-client-urls': url(member.clientPort),
      'advertise-client-urls': url(member.clientPort),
      'listen-peer-urls': url(member.peerPort),
      'initial-advertise-peer-urls': member.peerUrl,
      'pre-vote': script.settings['pre-vote'] ?? 'true',
      ...member.flags,
      ...options,
    };
    const args = Object.entries(flags).map(([flag, value]) => `--${flag}=${value}`);
    const server = launch(name, findProgram('etcd'), args);
    // The client port stays silent until there is a quorum, so ask the peer port.
    await workspace.waitFor(
      `etcd ${name}`,
      async () => !server.isRunning() || Boolean(await fetchJson(`${url(member.peerPort)}/version`, undefined, 3000)),
    );
    if (server.isRunning() || EXITED_AFTER_START.test(server.output())) return undefined;
    const refusal = REFUSED_START.exec(server.output());
    if (refusal === null) throw new Error(`etcd ${name} exited: ${lastLine(server.output())}`);
    return refusal[0];
  }

  execute(command: Command): Promise<Observation> {
    if (this.environment.client === 'etcdctl') return this.runEtcdctl(command);
    return (command.verb === 'member' ? this.changeMembers(command) : this.operate(command)).catch(observeFailure);
  }

  private async createMember(name: string): Promise<Member> {
    // Raft requests name their sender in a header. Probes do not, and so cross a partition.
    const identify = (head: string): string | undefined =>
      [...this.members.values()].find(({ peerUrl }) => head.toLowerCase().includes(`x-peerurls: ${peerUrl}\r\n`))?.name;
    const peerPort = await claimPort();
    const peerUrl = url(await this.environment.network.proxy(name, peerPort, identify));
    const member = { name, clientPort: await claimPort(), peerPort, peerUrl, flags: {} };
    this.members.set(name, member);
    return member;
  }

  private async changeMembers({ args: [action, name = ''], node }: Command): Promise<Observation> {
    const member = action === 'add' ? await this.createMember(name) : this.members.get(name)!;
    const body = action === 'add' ? { peerURLs: [member.peerUrl] } : { ID: member.id };
    const reply = await post(this.members.get(node)!, `cluster/member/${action}`, body, KEEPALIVE_MS);
    if (reply.message !== undefined) return observeError(reply.message);
    if (action === 'add') {
      const current = [...this.members.values()].filter(({ peerUrl }) =>
        reply.members!.some(({ peerURLs }) => peerURLs.includes(peerUrl)),
      );
      member.id = reply.member!.ID;
      member.flags = { 'initial-cluster': initialCluster(current), 'initial-cluster-state': 'existing' };
      const error = await this.start(name, {});
      if (error !== undefined) throw new Error(`the new member ${name} did not start: ${error}`);
    }
    return { outcome: 'ok' };
  }

  private async operate({ verb, args, options, node }: Command): Promise<Observation> {
    const { script, client } = this.environment;
    const [key, first, second] = args.map(encode);
    const { level, timeout, ttl } = { ...script.settings, ...options };
    const deadline = Date.now() + (timeout === undefined ? KEEPALIVE_MS : milliseconds(timeout));
    const call = (path: string, body: object): Promise<Reply> =>
      post(this.members.get(node)!, path, body, Math.max(1, deadline - Date.now()));
    const lease = ttl === undefined ? {} : await call('lease/grant', { TTL: milliseconds(ttl) / 1000 });
    if (lease.message !== undefined) return observeError(lease.message);
    let reply: Reply;
    if (verb === 'read') {
      do reply = await call('kv/range', { key, serializable: level === 'serializable' });
      while (client === 'retrying' && reply.message === 'etcdserver: leader changed');
    } else if (verb === 'set') reply = await call('kv/put', { key, value: first, lease: lease.ID });
    else if (verb === 'delete') reply = await call('kv/deleterange', { key });
    else {
      const condition =
        args[1] === 'none' ? { key, target: 'CREATE', create_revision: 0 } : { key, target: 'VALUE', value: first };
      const change =
        args[2] === 'none'
          ? { request_delete_range: { key } }
          : { request_put: { key, value: second, lease: lease.ID } };
      reply = await call('kv/txn', { compare: [condition], success: [change] });
      if (reply.message === undefined && !reply.succeeded) return { outcome: 'fail', error: 'FAILURE' };
    }
    if (reply.message !== undefined) return observeError(reply.message);
    return observeSuccess(verb, reply);
  }

  private async runEtcdctl({ text, verb, args, options, node }: Command): Promise<Observation> {
    const { script, workspace } = this.environment;
    if (!['set', 'read'].includes(verb) || Object.keys({ ...script.settings, ...options }).length > 0)
      throw new Error(`cannot run "${text}" with etcdctl: only set and read are supported, without options`);
    const flags = [
      `--endpoints=${url(this.members.get(node)!.clientPort)}`,
      '--command-timeout=7s',
      '--write-out=json',
    ];
    const { output, error } = await workspace.run(findProgram('etcdctl'), [
      ...flags,
      verb === 'set' ? 'put' : 'get',
      '--',
      ...args,
    ]);
    if (error !== undefined) return observeError(error.replace(/^Error: /, ''));
    return observeSuccess(verb, JSON.parse(lastLine(output)));
  }
}

export const etcd: Driver = {
  program: 'etcd',
  setup:
    'A new cluster per scene, behind TCP proxies, with default timeouts and leadership transferred to a. Requests use the JSON gateway, without retries.',
  createCluster: (environment) => new EtcdCluster(environment).bootstrap(),
};
