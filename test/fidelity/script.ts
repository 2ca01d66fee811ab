/** Parses a script for the real servers, and refuses whatever they could not carry out exactly. */
import { isProblem } from '../../src/core/problem.ts';
import { parseDuration } from '../../src/core/units.ts';
import { parseLine } from '../../src/lang/parse.ts';
import type { Statement } from '../../src/lang/statement.ts';

export const SYSTEMS = ['etcd', 'postgresql', 'redis'] as const;
export type SystemName = (typeof SYSTEMS)[number];
export type Options = Readonly<Record<string, string>>;

export interface Command {
  readonly text: string;
  readonly verb: string;
  readonly args: readonly string[];
  readonly options: Options;
  readonly client: string;
  /** The node after `@`, or else the client's node. */
  readonly node: string;
  /** True if the command names its node, and so bypasses Sentinel. */
  readonly isDirect: boolean;
}

export interface Script {
  readonly system: SystemName;
  readonly use: string;
  readonly nodes: readonly string[];
  readonly settings: Options;
  /** The commands after `use`. */
  readonly commands: readonly Command[];
}

/** An error that the user can correct, which is printed without a stack trace. */
export class Refusal extends Error {}

const MAX_DURATION_MS = 600_000;
const DURATION_OPTIONS = ['timeout', 'ttl'];
const BOOLEAN_OPTIONS = ['sentinel', 'appendonly', 'pre-vote', 'force-new-cluster'];
const POSTGRESQL_SETTINGS = ['synchronous_commit', 'synchronous_standby_names', 'wal_sender_timeout'];

/** The options of `use`. */
const SETTINGS: Record<SystemName, readonly string[]> = {
  etcd: ['timeout', 'level', 'pre-vote'],
  postgresql: ['timeout', 'isolation', ...POSTGRESQL_SETTINGS],
  redis: [
    ...['timeout', 'wait', 'appendonly', 'appendfsync', 'min-replicas-to-write', 'min-replicas-max-lag'],
    ...['sentinel', 'quorum', 'down-after-milliseconds', 'failover-timeout'],
  ],
};

/** A command's words, with placeholders in capitals, and the options that it may have. */
type Form = readonly [usage: string, ...options: string[]];

const COMMON_FORMS: readonly Form[] = [
  ['partition GROUPS'],
  ['cut NODE NODE'],
  ['heal'],
  ['crash NODES'],
  ['wipe NODES'],
  ['pause NODES'],
  ['resume NODES'],
  ['wait DURATION'],
  ['settle'],
];

const FORMS: Record<SystemName, readonly Form[]> = {
  etcd: [
    ['restart NODES', 'force-new-cluster', 'initial-cluster-state'],
    ['set KEY VALUE', 'timeout', 'ttl'],
    ['read KEY', 'timeout', 'level'],
    ['delete KEY', 'timeout'],
    ['cas KEY EXPECTED NEW', 'timeout', 'ttl'],
    ['member add NAME'],
    ['member remove NODE'],
  ],
  postgresql: [
    ['restart NODES'],
    ['set KEY VALUE', 'timeout'],
    ['read KEY', 'timeout'],
    ['delete KEY', 'timeout'],
    ['cas KEY EXPECTED VALUE', 'timeout'],
    ['begin'],
    ['commit'],
    ['rollback'],
    ['promote NODE'],
    ['follow NODE NODE'],
    ['pg_wal_replay_pause NODE'],
    ['pg_wal_replay_resume NODE'],
    ['config', ...POSTGRESQL_SETTINGS],
  ],
  redis: [
    ['restart NODES'],
    ['set KEY VALUE', 'timeout', 'wait'],
    ['read KEY', 'timeout'],
    ['delete KEY', 'timeout', 'wait'],
    ['cas KEY EXPECTED NEW', 'timeout', 'wait', 'ttl'],
    ['add KEY VALUE', 'timeout', 'wait'],
    ['replicaof NODE NODE'],
    ['replicaof NODE no one'],
  ],
};

/** Commands whose results are recorded. */
export const CLIENT_OPERATIONS = ['set', 'read', 'delete', 'cas', 'add', 'begin', 'commit', 'rollback'];

/** Node names become file names, user names and parts of configuration files. */
const NODE_NAME = /^[a-z][a-z0-9]*$/;

export function milliseconds(text: string): number {
  const us = parseDuration(text);
  if (isProblem(us)) throw new Refusal(us.toString());
  if (us > MAX_DURATION_MS * 1000) throw new Refusal(`${text} is too long to wait in real time; the limit is 10m`);
  return Math.ceil(us / 1000);
}

/** @throws Refusal, naming the line, unless the real servers can run every command. */
export function parseScript(source: string): Script {
  let parser: ScriptParser | undefined;
  for (const [index, line] of source.split(/\r?\n/).entries()) {
    const statements = parseLine(line);
    if (isProblem(statements)) throw new Refusal(`line ${index + 1}: ${statements.toString()}`);
    for (const statement of statements) {
      try {
        if (statement.background) throw new Refusal('background commands are not supported');
        if (parser === undefined) parser = new ScriptParser(statement);
        else parser.add(statement);
      } catch (error) {
        if (!(error instanceof Refusal)) throw error;
        throw new Refusal(`line ${index + 1}: cannot run "${statement.text}" on real servers: ${error.message}`);
      }
    }
  }
  if (parser === undefined || parser.script.commands.length === 0)
    throw new Refusal('a script needs `use` and at least one command');
  return parser.script;
}

class ScriptParser {
  readonly script: Script & { readonly commands: Command[] };
  private readonly nodes: string[];
  private readonly homes = new Map<string, string>();
  private readonly wiped = new Set<string>();
  private isPartitioned = false;

  constructor(use: Statement) {
    const [name, ...names] = use.words.map(({ text }) => text);
    const system = SYSTEMS.find((candidate) => candidate === (name === 'postgres' ? 'postgresql' : name));
    if (use.verb !== 'use' || system === undefined)
      throw new Refusal(`start with \`use\` and one of ${SYSTEMS.join(', ')}`);
    if (!names.every((node) => NODE_NAME.test(node)))
      throw new Refusal('node names must be lower-case letters and digits');
    this.nodes = names.length > 0 ? names : ['a', 'b', 'c'];
    this.script = {
      system,
      use: use.text,
      nodes: [...this.nodes],
      settings: readOptions(use, SETTINGS[system]),
      commands: [],
    };
  }

  add(statement: Statement): void {
    const { text, verb, at, client } = statement;
    const forms = [...COMMON_FORMS, ...FORMS[this.script.system]];
    const candidates = forms.filter(([usage]) => usage.split(' ')[0] === verb);
    const form = candidates.find(([usage]) => this.matches(statement, usage));
    if (form === undefined) {
      const usages = (candidates.length > 0 ? candidates : forms).map(([usage]) => usage);
      throw new Refusal(`the supported forms are: ${usages.join(', ')}`);
    }
    if ((at ?? client) !== undefined && !CLIENT_OPERATIONS.includes(verb) && verb !== 'member')
      throw new Refusal('it takes no client and no @node');
    const name = client?.name.text ?? 'you';
    if (client?.home !== undefined) this.homes.set(name, client.home.text);
    const node = at?.text ?? this.homes.get(name) ?? this.nodes[0]!;
    if (!this.nodes.includes(node)) throw new Refusal(`there is no node ${node}`);
    const args = statement.words.map((word) => word.text);
    const options = readOptions(statement, form.slice(1));
    const command = { text, verb, args, options, client: name, node, isDirect: at !== undefined };
    if (verb === 'wait') milliseconds(args[0]!);
    this.trackMembers(command);
    this.script.commands.push(command);
  }

  private matches({ words }: Statement, usage: string): boolean {
    const [, ...parts] = usage.split(' ');
    const isNode = ({ text }: { text: string }): boolean => this.nodes.includes(text);
    if (parts[0] === 'NODES') return words.length > 0 && words.every(isNode);
    if (parts[0] === 'GROUPS') return words.some(isNode) && words.every((word) => isNode(word) || word.text === '|');
    return (
      words.length === parts.length &&
      words.every((word, index) => {
        const part = parts[index]!;
        if (part === 'NODE') return isNode(word);
        if (part === 'NAME') return NODE_NAME.test(word.text) && !isNode(word);
        // The drivers read `none` as a missing key, so they cannot use that text.
        if (part === 'EXPECTED' || part === 'NEW') return !(word.quoted && word.text === 'none');
        return part === part.toUpperCase() || part === word.text;
      })
    );
  }

  /** An etcd member without data asks its peers for the member list, and no proxy can tell who asks. */
  private trackMembers({ verb, args }: Command): void {
    if (verb === 'partition' || verb === 'cut' || verb === 'heal') this.isPartitioned = verb !== 'heal';
    if (verb === 'wipe') for (const node of args) this.wiped.add(node);
    const isNewMember = verb === 'member' && args[0] === 'add';
    if (isNewMember) this.nodes.push(args[1]!);
    const startsEmpty = isNewMember || (verb === 'restart' && args.some((node) => this.wiped.has(node)));
    if (this.script.system === 'etcd' && startsEmpty && this.isPartitioned)
      throw new Refusal(
        'the first requests of a member without data would cross the partition; heal first, or crash its peers instead',
      );
  }
}

/** Accepts the simulator's spellings. */
function readBoolean(name: string, text: string): string {
  if (/^(?:true|on|yes|1)$/i.test(text)) return 'true';
  if (/^(?:false|off|no|0)$/i.test(text)) return 'false';
  throw new Refusal(`write ${name}=true or ${name}=false`);
}

function readOptions({ options }: Statement, allowed: readonly string[]): Options {
  const entries = options.map(
    ({ name, value }) =>
      [name.text, BOOLEAN_OPTIONS.includes(name.text) ? readBoolean(name.text, value.text) : value.text] as const,
  );
  for (const [name, value] of entries) {
    if (!allowed.includes(name))
      throw new Refusal(`${name}= is not supported; the options here are: ${allowed.join(', ') || 'none'}`);
    if (DURATION_OPTIONS.includes(name) && milliseconds(value) === 0)
      throw new Refusal(`${name}= must be longer than 0`);
    if (name === 'ttl' && milliseconds(value) % 1000 !== 0) throw new Refusal('ttl= must be a whole number of seconds');
  }
  return Object.fromEntries(entries);
}
