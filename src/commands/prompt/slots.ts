import { NUMBER_WORDS } from '../../core/text.ts';
import type { SessionApi } from '../../session/types.ts';
import { findSystemInfo, systems } from '../../systems/index.ts';
import { type ClusterOverview, isDown } from '../../view/view-model.ts';
import { expandPhrases } from './intent-table.ts';

// A slot is a placeholder in a pattern of chapters/prompt.yaml, which lists the kinds. For example, the pattern
// `(<crash>) {node}` matches the line "kill leader". Its slot `{node}` resolves "leader" to that node's name, such as a,
// and `fillSlots` turns the response `crash {node}` into `crash a`.

/** The values that a response may refer to, by name. */
export type SlotValues = Readonly<Record<string, string | undefined>>;

/** A slot matches `pattern`. `resolve` returns what the text stands for, if anything. */
interface Slot {
  readonly pattern: string;
  resolve(text: string): string | undefined;
}

const NUMBER = `\\d+|${NUMBER_WORDS.join('|')}`;
/** Anything without a space or an operator. */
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

/** Replaces a number word at the start of the text: `two seconds` becomes `2 seconds`. "A" and "an" mean 1. */
function toDigits(text: string): string {
  return text.replace(/^[a-z]+/i, (word) => {
    const value = NUMBER_WORDS.indexOf(word.toLowerCase());
    return String(value < 0 ? 1 : value);
  });
}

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
  // Patterns ignore case, so `resolve` checks for a capital.
  letter: { pattern: '[a-z]', resolve: (text) => (text === text.toUpperCase() ? text : undefined) },
  word: { pattern: WORD, resolve: (text) => text },
  text: { pattern: '.+?', resolve: (text) => text },
};

const systemSlot = (): Slot => ({
  pattern: [...SYSTEM_NICKNAMES.keys(), ...systems.flatMap(({ name, aliases = [] }) => [name, ...aliases])].join('|'),
  resolve: (text) => SYSTEM_NICKNAMES.get(text.toLowerCase()) ?? findSystemInfo(text)?.name,
});

/** The slot `node` takes a name or a role, as in "node b" or "a follower". The slot `named` takes only a name. */
function nodeSlots(overview: ClusterOverview): Readonly<Record<'node' | 'named', Slot>> {
  const leader = currentLeaderOf(overview);
  const follower = overview.nodes.findLast((node) => node.auxiliary !== true && !node.leads && !isDown(node))?.name;
  const resolve = (text: string): string | undefined => {
    const word = text.split(' ').at(-1)?.toLowerCase() ?? '';
    const named = overview.nodes.find(({ name }) => name.toLowerCase() === word)?.name;
    // The patterns below match only names and roles, so any other word is one of the `FOLLOWER_WORDS`.
    return named ?? (LEADER_WORDS.includes(word) ? leader : follower);
  };

  const names = overview.nodes.map(({ name }) => name.replaceAll('.', '\\.'));
  const namesAndRoles = [...names, ...LEADER_WORDS, ...FOLLOWER_WORDS];
  // As in "node b" or "current leader". "A" and "one" are a prefix only before a follower, since a is also a node.
  const prefix = `(?:(?:node|server|replica|current) |(?:a|one) (?=${FOLLOWER_WORDS.join('|')}))?`;
  const endOfName = '(?![\\w-])';
  return {
    node: { pattern: `${prefix}(?:${namesAndRoles.join('|')})${endOfName}`, resolve },
    // In a sentence, the word "a" is usually an article.
    named: { pattern: `(?!a )(?:${names.join('|')})${endOfName}`, resolve },
  };
}

/** Matches the patterns of the intent table against a line. Without a session, they may use only `PLAIN_SLOTS`. */
export class SlotMatcher {
  private readonly slots: Readonly<Record<string, Slot>> = PLAIN_SLOTS;
  /** The values that a response may use although no slot has matched them, such as `{last}`. */
  private readonly defaults: SlotValues = {};

  constructor(session?: SessionApi) {
    if (session === undefined) return;
    const overview = session.overview();
    const keys = overview.nodes.flatMap(({ values }) => values.map(({ key }) => key));
    this.slots = {
      ...nodeSlots(overview),
      system: systemSlot(),
      stored: { pattern: WORD, resolve: (text) => keys.find((key) => key === text) },
      command: {
        pattern: WORD,
        resolve: (text) => (session.hasCommand(text.toLowerCase()) ? text.toLowerCase() : undefined),
      },
      ...PLAIN_SLOTS,
    };

    const names = overview.nodes.filter(({ auxiliary }) => auxiliary !== true).map(({ name }) => name);
    this.defaults = {
      first: names[0],
      last: names.at(-1),
      all: names.join(' '),
      leader: currentLeaderOf(overview),
      current: session.system,
      key: keys[0] ?? 'x',
    };
  }

  /** Returns undefined if the line does not match, or if a slot's text stands for nothing. */
  match(pattern: string, line: string): SlotValues | undefined {
    // A slot's name is its kind and perhaps a digit, as in `{node2}`. A pattern may use one name in several
    // alternatives, so the groups are numbered: `slot0` is `names[0]`.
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
      const kind = name.replace(/\d$/, '');
      values[name] = this.slots[kind]?.resolve(text);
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
