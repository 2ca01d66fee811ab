import fc from 'fast-check';
import { expect, it } from 'vitest';
import { openSession } from '../../src/commands/index.ts';
import { isProblem } from '../../src/core/problem.ts';
import { parseBookCommand } from '../../src/lang/book-commands.ts';
import { formatStatement, formatValue } from '../../src/lang/format.ts';
import { parseLine } from '../../src/lang/parse.ts';
import type { Statement } from '../../src/lang/statement.ts';
import { systems } from '../harness/systems.ts';

function parse(line: string): readonly Statement[] {
  const statements = parseLine(line);
  if (isProblem(statements)) throw new Error(`${line}: ${statements}`);
  return statements;
}

/**
 * Runs a line in which every command must be accepted and every expectation must hold. Returns the
 * saved script.
 */
function run(line: string): string {
  const session = openSession({});
  for (const statement of parse(line)) {
    const job = session.execute(statement);
    let step = job.step(100_000);
    while (!step.done) step = job.step(100_000);
    if (step.reply.problem !== undefined) throw new Error(`${statement.text}: ${step.reply.problem}`);
  }
  expect(session.expectations.failed).toBe(0);
  return session.script();
}

it.each<[string, ...string[]]>([
  [
    'read x',
    '> read x',
    '$ read x',
    'etcd 2.3 s> read x',
    'riak alice 0 s> read x',
    '`read x`',
    '> `read x`.',
    '`> read x` # note',
  ],
  ['read x', '3> read x', ' ▶ read x', ' ▌ read x'],
  ['read x', '\u200bre\u00adad\u00a0x\u2060', '\u202aread x\u202c', 'read x\u200d', 'read `x`'],
  [
    'set x "a b"',
    'set x “a b”',
    "set x 'a b'",
    'set x ‘a b’',
    'set x „a b“',
    'set x « a b »',
    'set x “a b"',
    'set x "a b”',
  ],
  ['set x "it’s; a #1"', 'set x ‘it’s; a #1’', 'set x “it’s; a #1”'],
  ['set x "a \\"b\\" c"', `set x 'a "b" c'`, 'set x “a "b" c”', 'set x “a \\”b\\” c”'],
  ['expect x@c = "a"', "expect x@c = 'a'"],
  ['config name = "a"', 'config name = ‘a’'],
  ['cut a -> b', 'cut a → b', 'cut a –> b', 'cut a --> b', 'cut a > b', 'cut a ➡️ b'],
  ['delay a b 50ms', 'delay a – b: 50 ms', 'delay a–b 50\u202fms', 'delay a ↔ b 50ms', 'delay a <-> b 50ms'],
  ['cut n-1 n-2', 'cut n–1 n‑2'],
  ['loss a b 20%', 'loss a - b: loses 20 %', 'loss a – b: 20 % packet loss'],
  ['skew b -5s', 'skew b −5s', 'skew b –5 s'],
  ['add x -3', 'add x −3'],
  ['drift a 0.5x', 'drift a 0.5×'],
  ['rewind 1.5min', 'rewind t 1.5 min', 'rewind time 1.5 min'],
  ['partition a b | c', 'partition {a b} | {c}', 'partition {a b} {c}'],
  ['read x --level=one', 'read x —level=one'],
  ['history --json', 'history –json'],
  ['why 14 more', 'why #14 more', 'why [14] more', 'why command 14 more'],
  ['why', 'why # 14', 'why #1 cause of “outages'],
  ['expect op 5 took <= 50ms', 'expect op #5 took ≤ 50 ms', 'expect #5 took <= 50ms', 'expect op [5] took <= 50ms'],
  ['expect check linearizable violated by 7', 'expect check linearizable violated by #7'],
  ['expect ok', 'expect ✓ ok'],
])('accepts alternative spellings of %s', (standard, ...spellings) => {
  for (const line of spellings)
    expect(
      parse(line).map(({ text }) => text),
      line,
    ).toEqual([standard]);
});

it('keeps apostrophes, punctuation, emoji sequences and joiners in values', () => {
  const scotland = '\u{1f3f4}\u{e0067}\u{e0062}\u{e0073}\u{e0063}\u{e0074}\u{e007f}';
  for (const value of [
    "O'Brien",
    'it’s',
    "'tis",
    "dogs'",
    '5”',
    'a→b',
    '1–2',
    '{a}',
    '$5',
    '👩🏽‍💻',
    '❤️‍🔥',
    '1️⃣',
    scotland,
    'می\u200cروم',
  ])
    expect(parse(`cas x ${value} ${value}`)[0]?.words.map(({ text }) => text)).toEqual(['x', value, value]);
});

it.each([
  ['> set x “a b', 'quote is not closed', '“a b'],
  ['set x a // note', 'a comment begins with #', '//'],
  ['1. read x', 'list marker', '1.'],
  ['alice： read x', 'type : instead', 'alice：'],
  ['set x 1； read x', 'type ; instead', 'read'],
  ['expect user:1=apple', 'which replica of user:1', 'user:1'],
  ['```cap', 'code fence', '```'],
  ['$ \u200bset x "a\\q"', 'not a valid escape', '\\q'],
  ['> delay a → b 5 s now', 'unexpected argument', 'now'],
  ['> config r= w=2', 'r= has no value', 'r= '],
  ['set level=serializable', 'is read as an option', 'e'],
  ['read "x\u200b"', 'x\\u200b', '"x\u200b"'],
])('reports the cause and position of the error in %s', (line, cause, marked) => {
  const problem = openSession({}).parse(line);
  if (!isProblem(problem)) throw new Error('accepted');
  expect(String(problem)).toContain(cause);
  expect(line.slice(problem.at?.from, problem.at?.to)).toBe(marked);
});

it.each([
  ['set Xy=apple@b; put user:1 = pear; set y@c=1', 'set Xy apple @b; set user:1 pear; set y 1 @c'],
  ["set x = 'a b' timeout=5 s", 'set x "a b" timeout=5s'],
  ['use postgresql wal_sender_timeout=5 s net="a–b 20 ms"', 'use postgresql wal_sender_timeout=5s net="a-b 20ms"'],
  ['use riak n_val=3 d e f; set x w=1 d', 'use riak d e f n_val=3; set x d w=1'],
  ["glossary R + W > N; help Brewer's theorem; > help Brewer’s theorem; glossary “split brain”", ''],
])('runs and saves %s', (pasted, standard) => {
  expect(run(pasted)).toBe(run(standard));
});

it.each(systems.filter(({ name }) => name !== 'kubernetes'))(
  '$name accepts paths and colons in keys',
  ({ name, verbs }) => {
    const write = verbs.includes('set') ? 'set' : 'append';
    for (const key of ['/registry/pods', 'user:1'])
      run(`use ${name}; ${write} ${key} up; wait 2 s; read ${key}; expect up`);
  },
);

it('ignores a leading slash only in ZooKeeper', () => {
  run('use zookeeper; create /w up; read w; expect up; expect /w@a = up; create w up; expect error "for /w"');
  run('use etcd; set /w up; read w; expect none');
});

it('parses pasted book commands', () => {
  expect(parseBookCommand('> `learn 4.2`\u200b')).toEqual({ verb: 'learn', argument: '4.2' });
});

const pieces = fc.constantFrom(...`'‘’“”«»\`"\\−–‑→{}#;=$>5sa\u200b\u200d\u00a0👩   `, ' o=', ' @b ');
const text = fc.array(pieces, { maxLength: 10 }).map((parts) => parts.join(''));

it('keeps quoted and formatted values exact', () => {
  fc.assert(
    fc.property(text, (value) => {
      const [statement] = parse(`cas ${formatValue(value)} ${JSON.stringify(value)} o=${formatValue(value)}`);
      expect([...(statement?.words ?? []), statement?.options[0]?.value].map((word) => word?.text)).toEqual([
        value,
        value,
        value,
      ]);
    }),
    { seed: 1, numRuns: 600 },
  );
});

it('preserves tokens when a statement is formatted and reparsed', () => {
  const wordsOf = ({ words, options, at }: Statement): unknown =>
    [...words, ...options.map(({ value }) => value), at].map((word) => word?.text);
  fc.assert(
    fc.property(text, (rest) => {
      const found = parseLine(`set x ${rest}`);
      if (isProblem(found) || found[0] === undefined) return;
      expect(parse(formatStatement(found[0])).map(wordsOf)).toEqual([wordsOf(found[0])]);
    }),
    { seed: 1, numRuns: 600 },
  );
});
