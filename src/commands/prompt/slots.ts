import { NUMBER_WORDS } from '../../core/text.ts';
import type { SessionApi } from '../../session/types.ts';
import { findSystemInfo, systems } from '../../systems/index.ts';
import { type ClusterOverview, isDown } from '../../view/view-model.ts';
import { expandPhrases } from './intent-table.ts';

/** The values that a response may refer to, by name. */
export type SlotValues = Readonly<Record<string, string | undefined>>;

/** A slot matches `pattern`. `resolve` returns what the text stands for, if anything. */
interface Slot {
  readonly pattern: string;
  resolve(text: string): string | undefined;
}

const NUMBER = `\\d+|${NUMBER_WORDS.join('|')}`;
const WORD = '[^\\s=+@&|*]+';
const LEADER_WORDS = ['leader', 'primary', 'master'];
const FOLLOWER_WORDS = ['follower', 'standby', 'secondary'];
const SYSTEM_NICKNAMES: ReadonlyMap<string, string> = new Map([
  ['k8s', 'kubernetes'],
  ['zk', 'zookeeper'],
  ['pg', 'postgresql'],
  ['couch', 'couchdb'],
  ['dynamo db', 'dynamodb'],
  ['mongo db', 'mongodb'],
]);

const toDigits = (text: string): string =>
  text.replace(/^[a-z]+/i, (word) => String(Math.abs(NUMBER_WORDS.indexOf(word.toLowerCase()))));

/** `2 seconds` becomes `2s`, and `a minute` becomes `1m`. */
function toDuration(text: string): string {
  const [, amount = '', unit = ''] = /^([\d.]+) ?(.*)$/.exec(toDigits(text.toLowerCase())) ?? [];
  return amount + (/^(ms|milli)/.test(unit) ? 'ms' : unit.charAt(0));
}

/** The slots that need no cluster. */
const PLAIN_SLOTS: Readonly<Record<string, Slot>> = {
  number: { pattern: NUMBER, resolve: toDigits },
  duration: {
    pattern: `(?:[\\d.]+ ?|(?:an?|${NUMBER}) )(?:ms|s|m|h|(?:millisecond|second|sec|minute|min|hour)s?)`,
    resolve: toDuration,
  },
  letter: { pattern: '[a-z]', resolve: (text) => (text === text.toUpperCase() ? text : undefined) },
  word: { pattern: WORD, resolve: (text) => text },
  text: { pattern: '.+?', resolve: (text) => text },
};

/** Matches the patterns of the intent table against a line, for one state of a cluster, or for none. */
export class SlotMatcher {
  private readonly slots: Readonly<Record<string, Slot>> = PLAIN_SLOTS;
  private readonly defaults: SlotValues = {};

  constructor(session?: SessionApi) {
    if (session === undefined) return;
    const overview = session.overview();
    const servers = overview.nodes.filter(({ auxiliary }) => auxiliary !== true);
    const keys = overview.nodes.flatMap(({ values }) => values.map(({ key }) => key));
    const leader = currentLeaderOf(overview);
    const follower = servers.findLast((node) => !node.leads && !isDown(node))?.name;
    const systemNames = [
      ...SYSTEM_NICKNAMES.keys(),
      ...systems.flatMap(({ name, aliases = [] }) => [name, ...aliases]),
    ];
    const nodeNames = [
      ...overview.nodes.map(({ name }) => name.replaceAll('.', '\\.')),
      ...LEADER_WORDS,
      ...FOLLOWER_WORDS,
    ];
    const resolveNode = (text: string): string | undefined => {
      const word = text.split(' ').at(-1)?.toLowerCase() ?? '';
      const named = overview.nodes.find(({ name }) => name.toLowerCase() === word)?.name;
      return named ?? (LEADER_WORDS.includes(word) ? leader : follower);
    };
    this.slots = {
      node: {
        pattern: `(?:(?:node|server|replica|current) |(?:a|one) (?=${FOLLOWER_WORDS.join('|')}))?(?:${nodeNames.join('|')})(?![\\w-])`,
        resolve: resolveNode,
      },
      // In a sentence, the word "a" is usually an article.
      named: {
        pattern: `(?!a )(?:${overview.nodes.map((_, i) => nodeNames[i]).join('|')})(?![\\w-])`,
        resolve: resolveNode,
      },
      system: {
        pattern: systemNames.join('|'),
        resolve: (text) => SYSTEM_NICKNAMES.get(text.toLowerCase()) ?? findSystemInfo(text)?.name,
      },
      stored: { pattern: WORD, resolve: (text) => keys.find((key) => key === text) },
      command: {
        pattern: WORD,
        resolve: (text) => (session.hasCommand(text.toLowerCase()) ? text.toLowerCase() : undefined),
      },
      ...PLAIN_SLOTS,
    };
    const names = servers.map(({ name }) => name);
    this.defaults = {
      first: names[0],
      last: names.at(-1),
      all: names.join(' '),
      leader,
      current: session.system,
      key: keys[0] ?? 'x',
    };
  }

  /** Returns undefined if the line does not match, or if a slot's text stands for nothing. */
  match(pattern: string, line: string): SlotValues | undefined {
    // An expression may use a name in several alternatives, so the groups are numbered.
    const names: string[] = [];
    const source = expandPhrases(pattern).replace(/\{([a-z]+)(\d?)\}/g, (_, kind: string, digit: string) => {
      names.push(kind + digit);
      return `(?<slot${names.length - 1}>${this.slots[kind]?.pattern})`;
    });
    const found = new RegExp(source, 'i').exec(line);
    if (found === null) return undefined;
    const values = { ...this.defaults };
    for (const [i, name] of names.entries()) {
      const text = found.groups?.[`slot${i}`];
      if (text === undefined) continue;
      values[name] = this.slots[name.replace(/\d$/, '')]?.resolve(text);
      if (values[name] === undefined) return undefined;
    }
    return values;
  }
}

/** A deposed leader may still believe that it leads, so the highest term decides. */
function currentLeaderOf({ nodes }: ClusterOverview): string | undefined {
  const leaders = nodes.filter((node) => node.leads && !isDown(node) && node.auxiliary !== true);
  return leaders.sort((a, b) => (b.term ?? 0) - (a.term ?? 0))[0]?.name;
}

/** Fills in `{name}`, or the first of `{name|other}` that is set. Undefined if one is missing. */
export function fillSlots(template: string, values: SlotValues): string | undefined {
  let isComplete = true;
  const text = template.replace(/\{([\w|]+)\}/g, (_, names: string) => {
    const value = names.split('|').flatMap((name) => values[name] ?? [])[0];
    isComplete &&= value !== undefined;
    return value ?? '';
  });
  return isComplete ? text : undefined;
}
