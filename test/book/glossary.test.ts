import '../harness/systems.ts';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { load } from 'js-yaml';
import { describe, expect, it } from 'vitest';
import { parseGeneratedCommand } from '../../src/book/parse/fields.ts';
import { runLines } from '../../src/book/run/statements.ts';
import { models } from '../../src/checkers/index.ts';
import { openSession } from '../../src/commands/index.ts';
import { runToCompletion } from '../../src/core/run-to-completion.ts';
import type { GlossaryEntry } from '../../src/glossary/entry.ts';
import { builtInEntries, standardGlossary, termAndAliases } from '../../src/glossary/glossary.ts';
import { searchBook } from '../../src/reader/reference/search.ts';
import { render } from '../../src/view/render.ts';
import { listProjectFiles } from '../harness/project-files.ts';
import { PROJECT_ROOT } from '../harness/terminal.ts';
import { book } from '../tui/headless-reader.ts';

const entries = builtInEntries();
const glossary = standardGlossary();
const sections = book.flatMap((chapter) => chapter.sections);
const run = (...lines: readonly string[]) =>
  runToCompletion(
    runLines(
      openSession(),
      lines.map((line) => parseGeneratedCommand(line)),
    ),
  ).map(({ reply }) => reply);
const output = (line: string) =>
  run(line)
    .flatMap(({ problem, blocks }) => problem?.toString() ?? render(blocks, { width: 80, colour: false, ascii: false }))
    .join('\n');

const CORE_TERMS =
  `CAP theorem, linearizability, PACELC, latency, round trip, leader, quorum, majority, synchronous replication,
  asynchronous replication, stale read, durability, CRDT, tombstone, version vector, lease, consistency, availability,
  partition tolerance, CP, AP, replication, semi-synchronous, Raft, Paxos, Zab, last-write-wins, API server, kubelet, kube-proxy,
  CoreDNS, CA, primary, read-your-writes, monotonic reads, serializability, write skew, network partition, node, replica,
  acknowledgement, leader election, clock skew, divergence, replication factor, read repair, write-ahead log, strong consistency,
  eventual consistency, causal consistency, consistency model, follower, minority, replication lag, binlog, distributed lock,
  split brain, concurrent writes, convergence, conflict resolution, timestamp, NTP, vector clock, control plane, data plane,
  atomic broadcast, application-level resolution, consensus, failover, single-leader, multi-leader, leaderless, consistency level,
  R + W > N, coordinator, sloppy quorum, hinted handoff, anti-entropy, sibling, happens-before, Lamport clock,
  sequential consistency, lost update, compare-and-set, idempotence, heartbeat, fencing token, in-sync replicas, write concern,
  two-phase commit`.split(/,\s+/);

const isLine = (value: unknown): boolean => typeof value === 'string' && /^\S(.*\S)?$/.test(value);
const isList = (value: unknown): boolean => Array.isArray(value) && value.length > 0 && value.every(isLine);
const isBehaviour = (value: object): boolean =>
  'behaviour' in value &&
  Object.entries(value).every(
    ([key, text]) => ['label', 'with', 'behaviour', 'section', 'exception'].includes(key) && isLine(text),
  );
const FIELDS: Readonly<Record<keyof GlossaryEntry, { isValid(value: unknown): boolean; readonly form: string }>> = {
  term: { isValid: isLine, form: 'one line of text' },
  aliases: { isValid: isList, form: 'a list of texts' },
  definition: { isValid: isLine, form: 'one paragraph after >-' },
  section: { isValid: isLine, form: "a quoted number, such as '4.2'" },
  background: { isValid: (value) => value === true, form: 'true or absent' },
  example: { isValid: isList, form: 'a list of command lines' },
  see: { isValid: isList, form: 'a list of texts' },
  inPartition: {
    isValid: (value) => Array.isArray(value) && value.every(isBehaviour),
    form: 'a list of labelled behaviours',
  },
  usualLabel: { isValid: isLine, form: 'one line of text' },
};

function schemaErrors(entry: Readonly<Record<string, unknown>>): readonly string[] {
  const unknown = Object.keys(entry).filter((key) => !Object.hasOwn(FIELDS, key));
  const invalid = Object.entries(FIELDS).filter(
    ([key, { isValid }]) => (key in entry || ['term', 'definition', 'section'].includes(key)) && !isValid(entry[key]),
  );
  return [...unknown.map((key) => `unknown key ${key}`), ...invalid.map(([key, { form }]) => `${key} must be ${form}`)];
}

describe('the glossary files', () => {
  const folder = join(PROJECT_ROOT, 'chapters/glossary');
  const names = listProjectFiles(PROJECT_ROOT, 'chapters/glossary').filter((name) => name !== 'README.md');
  const read = (name: string) => load(readFileSync(join(folder, name), 'utf8')) as readonly Record<string, unknown>[];

  it.each(names)('%s is a list of well-formed entries', (name) => {
    expect(name).toMatch(/^\d\d-[a-z-]+\.yaml$/);
    expect(read(name).flatMap((entry) => schemaErrors(entry).map((error) => `${entry['term']}: ${error}`))).toEqual([]);
  });

  it('are exactly what the build ships', () => {
    expect(entries, 'run `npm run build`').toEqual(names.flatMap(read));
  });

  it.each([
    [{ alias: ['x'] }, 'unknown key alias'],
    [{ section: 4.1 }, "section must be a quoted number, such as '4.2'"],
    [{ definition: undefined }, 'definition must be one paragraph after >-'],
    [{ definition: 'Two\nlines.' }, 'definition must be one paragraph after >-'],
    [{ see: 'quorum' }, 'see must be a list of texts'],
    [{ example: [{ 'set x': 1 }] }, 'example must be a list of command lines'],
    [{ background: false }, 'background must be true or absent'],
  ])('may not contain %j', (change, error) => {
    expect(schemaErrors({ term: 'x', definition: 'An x.', section: '1', ...change })).toEqual([error]);
  });
});

describe('the glossary', () => {
  it('maps each name to exactly one entry', () => {
    const clashes = entries.flatMap((entry) =>
      termAndAliases(entry).flatMap((name) =>
        glossary.lookUp(name) === entry
          ? []
          : [`${name}: ${entry.term} ${entry.section} and ${glossary.lookUp(name)?.term}`],
      ),
    );
    expect(clashes).toEqual([]);
  });

  it('refers only to entries and sections that exist', () => {
    expect(entries.flatMap(({ see = [] }) => see).filter((name) => glossary.lookUp(name) === undefined)).toEqual([]);
    expect(entries.filter(({ section }) => !sections.some(({ number }) => number === section))).toEqual([]);
    const cited = entries.flatMap(({ inPartition = [] }) => inPartition.flatMap(({ section }) => section ?? []));
    expect(cited.filter((section) => !sections.some(({ number }) => number === section))).toEqual([]);
  });

  it('points to the section that marks each term, and no term is marked twice', () => {
    const marks = sections.flatMap(({ number, terms }) => terms.map((word) => ({ word, number })));
    const rule =
      'A marked term needs an entry in chapters/glossary with its section. If a new section has moved these numbers, ' +
      'put it just before Sources, because released sections keep their numbers. Otherwise add or correct the entry';
    expect(
      marks.filter(({ word, number }) => glossary.lookUp(word)?.section !== number),
      rule,
    ).toEqual([]);
    expect(new Set(marks.map(({ word }) => word)).size).toBe(marks.length);
  });

  it('covers the core terms, which the book teaches, and every model of the checker', () => {
    const taught = new Set(sections.flatMap(({ terms }) => terms.flatMap((word) => glossary.lookUp(word)?.term ?? [])));
    expect(CORE_TERMS.filter((term) => !taught.has(glossary.lookUp(term)?.term ?? ''))).toEqual([]);
    const undefinedModels = models.map(({ name }) => name).filter((name) => glossary.lookUp(name) === undefined);
    expect(undefinedModels, 'define these models in chapters/glossary').toEqual([]);
  });

  it('has examples that run and meet their expectations', () => {
    const failures = entries.flatMap(({ term, example = [] }) =>
      run(...example).flatMap(({ problem, rows, statement }) =>
        problem !== undefined || rows.some(({ held }) => held === false) ? [`${term}: ${statement.text}`] : [],
      ),
    );
    expect(failures).toEqual([]);
  });

  it.each([
    ['glossary Split-Brain', 'split brain'],
    ['glossary "split brain"', 'split brain'],
    ['glossary R + W > N', 'R + W > N'],
    ['glossary r+w>n', 'R + W > N'],
    ['glossary linearisable', 'linearizability'],
    ['glossary CRDTs', 'CRDT'],
    ['glossary C', 'letter C'],
    ['glossary a', 'letter A'],
    ['glossary P', 'letter P'],
    ['help vector clocks', 'vector clock'],
    ['help LWW', 'last-write-wins'],
  ])('%s defines %s', (line, term) => {
    expect(output(line).split('\n')[0]).toBe(term);
  });

  it('does not take an article or a node for a letter of CAP', () => {
    expect(['a', 'A', 'c', 'C', 'p'].flatMap((name) => glossary.lookUp(name) ?? [])).toEqual([]);
    expect(glossary.mentionedIn('A barge came between a and c')).toEqual([]);
    expect(glossary.mentionedIn('the A in CAP').map(({ term }) => term)).toEqual(['letter A']);
  });

  it('says what a system does in a partition', () => {
    expect(output('glossary dynamodb').replaceAll('\n', ' ')).toMatch(
      /usually called AP, but that takes global=.*neither CP nor AP by default: .*\(2\.14\)\. With ConsistentRead=true it is CP: /,
    );
  });

  it.each([
    ['mongodb', /usually called CP, but that takes readConcern=linearizable\. In a partition it is neither/],
    ['zookeeper', /it is neither CP nor AP by default: .* usually called CP\./],
    ['mysql', /it is neither CP nor AP with super_read_only=ON: .* off by default/],
    ['dynamo', /it is AP with nodes=5: .* at least two nodes\. With R=1 W=1 it remains AP/],
    ['hbase', /it is CP by default: .* The exception is .* With consistency=timeline it is neither/],
  ])('labels the intended deployment of %s before its exception', (name, expected) => {
    expect(output(`glossary ${name}`).replaceAll('\n', ' ')).toMatch(expected);
  });

  it('lets commands take precedence over terms in help', () => {
    expect(output('help partition')).toMatch(/^ {2}partition .*See also: glossary network partition$/s);
    expect(output('help find')).toContain('search the book');
  });

  it('suggests similar terms for an unknown one', () => {
    expect(output('glossary qourum')).toMatch(/no entry for "qourum".*did you mean quorum/);
    expect(output('help hinted handof')).toContain('help hinted handoff');
  });
});

describe('search', () => {
  it('ranks the defining section first', () => {
    expect(CORE_TERMS.filter((term) => searchBook(book, term)[0]?.number !== glossary.lookUp(term)?.section)).toEqual(
      [],
    );
  });

  it('finds the same sections for aliases and word forms', () => {
    const numbers = (query: string) =>
      searchBook(book, query)
        .map(({ number }) => number)
        .sort();
    expect(numbers('LWW').length).toBeGreaterThan(2);
    expect(numbers('LWW')).toEqual(numbers('last write wins'));
    expect(numbers('linearisable')).toEqual(numbers('linearizability'));
  });

  it.each([
    ['AP', /\bAP\b/],
    ['lease', /\blease/i],
  ])('matches %s only as a word', (query, word) => {
    const hits = searchBook(book, query);
    expect(hits.length).toBeGreaterThan(1);
    expect(hits.filter(({ title, text }) => !word.test(`${title} ${text}`))).toEqual([]);
  });
});
