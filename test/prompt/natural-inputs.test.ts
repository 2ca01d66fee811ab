import { chapterFiles } from '../harness/shipped-book.ts';
import '../harness/systems.ts';
import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { parseBook } from '../../src/book/contents.ts';
import { parseChapterLazily } from '../../src/book/parse/chapter.ts';
import { openSession } from '../../src/commands/index.ts';
import { intentTable } from '../../src/commands/prompt/intent-table.ts';
import { definitionsAskedFor, interpretLine } from '../../src/commands/prompt/interpret.ts';
import { isProblem, type Problem } from '../../src/core/problem.ts';
import { runToCompletion } from '../../src/core/run-to-completion.ts';
import { likelyTypoOf } from '../../src/core/suggest.ts';
import { interpretOutsideBook } from '../../src/frontends/repl/book-commands.ts';
import { standardGlossary } from '../../src/glossary/glossary.ts';
import { searchBook } from '../../src/reader/reference/search.ts';
import { UnknownCommand, VERB_SYNONYMS } from '../../src/session/command-suggestions.ts';
import { runStatement } from '../../src/session/run-statement.ts';
import type { SessionApi } from '../../src/session/types.ts';
import { CONCEPTS } from '../../src/systems/concepts.ts';
import { systems } from '../../src/systems/index.ts';

const { chapters } = parseBook(chapterFiles, parseChapterLazily);

/** Runs a line, and returns its first problem. */
function run(session: SessionApi, line: string): Problem | undefined {
  const statements = session.parse(line);
  if (isProblem(statements)) return statements;
  return statements.map((statement) => runToCompletion(runStatement(session, statement)).problem).find(isProblem);
}

function start(setup: string): SessionApi {
  const session = openSession();
  expect(run(session, setup)).toBeUndefined();
  return session;
}

function responsesTo(session: SessionApi, line: string): readonly string[] {
  const problem = run(session, line);
  if (problem === undefined) return ['valid'];
  const meaning = interpretLine(line, problem, session);
  if (meaning === undefined) return ['error'];
  if (meaning.kind === 'define') return [`define ${meaning.entries.map(({ term }) => term).join(', ')}`];
  if (meaning.kind === 'unclear') return ['unclear'];
  if (meaning.kind !== 'search') return [`${meaning.kind} ${meaning.command}`];
  const closest = searchBook(chapters, meaning.query).slice(0, 3);
  return ['search', ...closest.flatMap(({ number }) => [`find ${number}`, `find ${Number.parseInt(number, 10)}`])];
}

const cases: [line: string, response: string, setup: string][] = [];
let currentSetup = '';
for (const row of readFileSync(new URL('natural-inputs.txt', import.meta.url), 'utf8').split('\n')) {
  const [line = '', response] = row.split(' => ');
  if (response !== undefined) cases.push([line, response, currentSetup]);
  else if (line.startsWith('use ')) currentSetup = line;
}

describe('a line that is not a command', () => {
  it.each(cases)('%s => %s', (line, response, setup) => {
    const responses = responsesTo(start(setup), line);
    const advice = `the response is now "${responses.join(' | ')}"; if that is intended, update test/prompt/natural-inputs.txt`;
    expect(responses, advice).toContain(response);
  });

  it('points to `why` from a question that starts with it, once there is a result', () => {
    const replyTo = (line: string, session: SessionApi) => interpretOutsideBook(line, run(session, line), session);
    const session = start('use ap; partition a; set x@a apple; set x@b banana; heal; settle');
    const note = 'To explain the last result, type `why` alone.';
    expect(replyTo('Why was apple lost?', session)).toEqual({ kind: 'search', query: 'Why was apple lost?', note });
    expect(replyTo('why was apple lost?', start('use ap'))).toEqual({ kind: 'search', query: 'why was apple lost?' });
    expect(replyTo('find why apple', session)).toEqual({ kind: 'search', query: 'why apple' });
  });

  it('finds a definition for every term that is asked about', () => {
    const session = start('use etcd');
    const missed = standardGlossary().entries.filter(
      ({ term }) => responsesTo(session, `define ${term}`)[0] !== `define ${term}`,
    );
    expect(missed.map(({ term }) => term)).toEqual([]);
  });

  it('is recognised as a question about a term without a cluster', () => {
    expect(definitionsAskedFor("what's a quorum?", standardGlossary())?.entries).toMatchObject([{ term: 'quorum' }]);
    for (const line of ['quorum', 'read x', 'what is a zebra'])
      expect(definitionsAskedFor(line, standardGlossary())).toBeUndefined();
  });

  it.each(['leader', 'why did that fail?', 'a stale read', 'mongodb CP or AP'])(
    'is searched for after find in the REPL: %s',
    (query) => {
      const session = start('use etcd; set x 1');
      const line = `find ${query}`;
      const problem = run(session, line);
      expect(problem && interpretOutsideBook(line, problem, session)).toEqual({ kind: 'search', query });
    },
  );

  it.each([
    ['set x to 5', true],
    ['crash leader', true],
    ['docker stop c', true],
    ['use spanner', true],
    ['read x with quorum', true],
    ['show keys', false],
    ['how do I crash a node?', false],
    ['why did that fail?', false],
    ['quiz me', false],
  ])('keeps its error beside the advice if it was meant as a command: %s', (line, isKept) => {
    const session = start('use etcd; set x 1');
    const problem = run(session, line);
    const advice = problem && interpretLine(line, problem, session);
    expect(advice).toHaveProperty('command');
    expect(advice.problem).toBe(isKept ? problem : undefined);
  });

  it('runs only commands that change nothing', () => {
    const session = openSession();
    const verbs = [...intentTable().forms, ...intentTable().questions].flatMap(
      (intent) => intent.run?.split(' ')[0] ?? [],
    );
    for (const verb of verbs) expect(session.commandFor(verb), verb).toMatchObject({ changes: 'view' });
    expect(verbs).toContain('show');
  });

  it('implies only terms that the glossary has', () => {
    const terms = intentTable().search.topics.flatMap((topic) => topic.terms);
    expect(terms.filter((term) => standardGlossary().lookUp(term) === undefined)).toEqual([]);
  });
});

function suggestionFor(session: SessionApi, word: string): UnknownCommand['suggestion'] {
  const problem = session.parse(word);
  return problem instanceof UnknownCommand ? problem.suggestion : undefined;
}

describe('help on an idea', () => {
  it.each([...new Set(CONCEPTS.flatMap(({ names }) => names))])('has an example that runs: %s', (name) => {
    const session = openSession();
    const { blocks } = runToCompletion(runStatement(session, session.parse(`help ${name}`)[0]));
    const example = blocks.find(({ lines }) => lines?.[0]?.[0]?.text === 'example');
    const lines = example.lines.slice(1).map(([{ text }]) => text);
    expect(lines[0]).toMatch(/^ +use /);
    for (const line of lines) expect(run(session, line), line).toBeUndefined();
  });
});

describe('a suggestion', () => {
  const verbs = new Set([
    ...openSession().commandTable.flatMap(({ verb, aliases = [] }) => [verb, ...aliases]),
    ...systems.flatMap((s) => s.verbs),
  ]);
  const typos = [...verbs].flatMap((verb) => [
    verb.slice(0, -1),
    verb + verb.slice(-1),
    verb.replace(/^(.)(.)/, '$2$1'),
  ]);

  it.each(systems.map(({ name }) => name))('is a command that %s accepts', (system) => {
    const session = start(`use ${system}`);
    const examples = new Set(
      [...typos, 'incr', 'select', 'insert', 'del'].flatMap((word) => suggestionFor(session, word)?.example ?? []),
    );
    expect(examples.size).toBeGreaterThan(30);
    const advice = cases
      .filter(([, response]) => response.startsWith('suggest'))
      .flatMap(([line]) => {
        const problem = session.parse(line);
        const meaning = isProblem(problem) ? interpretLine(line, problem, session) : undefined;
        return meaning !== undefined && 'command' in meaning ? [meaning.command] : [];
      });
    const refused = [...examples, ...advice].filter((command) => {
      const problem = session.parse(command);
      return isProblem(problem) && !problem.what.includes('book command');
    });
    expect(refused).toEqual([]);
  });

  it.each([
    ['raed', 'read'],
    ['hlep', 'help'],
    ['partiton', 'partition'],
    ['conect', 'heal'],
    ['revive', 'restart'],
    ['incr', undefined],
    ['what', undefined],
    ['is', undefined],
    ['how', undefined],
    ['constructor', undefined],
  ])('for %s is %s', (word, verb) => {
    expect(suggestionFor(openSession(), word)?.verb).toBe(verb);
  });

  it.each([
    ['reed x', 'read'],
    ['reed cart', 'read'],
    ['reed price@b', 'read'],
    ['sit x 1', 'set'],
    ['crush a', 'crash'],
    ['wail 2s', 'wait'],
    ['reed', undefined],
    ['reed books', undefined],
    ['sit a moment', undefined],
  ])('for an English word depends on what follows it: %s', (line, verb) => {
    expect(suggestionFor(start('use etcd; set cart milk'), line)?.verb).toBe(verb);
  });

  it('is never a spelling of an ordinary word', () => {
    const words = new Set(chapterFiles.flatMap(({ text }) => text.match(/(?<= )[a-z]+(?=[ ,.])/g) ?? []));
    for (const system of ['etcd', 'cassandra', 'postgresql', 'kubernetes']) {
      const session = start(`use ${system}`);
      const respelt = [...words].filter(
        (word) => likelyTypoOf(word, verbs) !== undefined && !Object.values(VERB_SYNONYMS).flat().includes(word),
      );
      expect(respelt.length).toBeGreaterThan(50);
      const takenForTypos = respelt.filter((word) => suggestionFor(session, word) !== undefined);
      expect(
        takenForTypos,
        'these words of the book look like misspelt commands; add them to src/session/ordinary-words.ts',
      ).toEqual([]);
    }
  });
});
