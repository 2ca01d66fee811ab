import { describe, expect, it } from 'vitest';
import { describeHistory, readInChunks } from './helpers.ts';

const HISTORIES = {
  'history.txt': '0 :invoke :write 5\n1\t:invoke\t:read\tnil\n\n0 :ok :write 5\n1 :ok :read 5',
  'a log': 'INFO  jepsen.core - Running\nINFO  jepsen.util - 0 :invoke :write 5\nINFO  jepsen.util - 0 :ok :write 5',
  EDN: '; a comment\n[{:process 0 :type :invoke :f :write :value [1\n2 3]}\n {:process 0 :type :ok :f :write}]',
  'JSON Lines': '{"p":0,"f":"write","v":5,"c":1,"r":2}\n\n{"p":0,"f":"read","v":5,"c":3,"r":4}',
  'a JSON array': JSON.stringify([{ p: 0, f: 'write', v: [7, 8, 9], c: 1, r: 2 }], null, 2),
};

const GUTTERS: Readonly<Record<string, (n: number, line: string) => string>> = {
  'cat -n': (n, line) => `${String(n).padStart(6)}\t${line}`,
  'grep -n': (n, line) => `${n}:${line}`,
  'an editor': (n, line) => `${n + 97}  ${line}`,
  'a bar': (n, line) => `${n} │ ${line}`,
  'a numbered list': (n, line) => `${n}. ${line}`,
  'a web page': (n, line) => `${n}\n${line}`,
};

const numbered = (text: string, gutter: (n: number, line: string) => string, end = '\n'): string =>
  text
    .split('\n')
    .map((line, i) => gutter(i + 1, line))
    .join(end);

describe.each(Object.entries(HISTORIES))('line numbers before %s', (_, text) => {
  it.each(Object.entries(GUTTERS))('are skipped as written by %s', (_name, gutter) => {
    expect(describeHistory(text)).toBeInstanceOf(Array);
    for (const end of ['\n', '\r\n'])
      expect(describeHistory(numbered(text, gutter, end))).toEqual(describeHistory(text));
  });

  it('may leave out blank lines, as nl does', () => {
    let count = 0;
    expect(describeHistory(numbered(text, (_n, line) => (line === '' ? '' : `  ${++count}\t${line}`)))).toEqual(
      describeHistory(text),
    );
  });
});

describe('line numbers', () => {
  it('are not confused with processes that count up', () => {
    expect(describeHistory('1 :invoke :write 5\n2 :invoke :write 6')).toEqual([
      '#1 1 write register 5 unknown 1-',
      '#2 2 write register 6 unknown 2-',
    ]);
  });

  it('count towards the column of an error', () => {
    expect(describeHistory('  1  {:process 0 :type :begin}')).toBe('1:24: "begin" is not an event type');
  });

  it('are skipped wherever a chunk ends', () => {
    const text = '0 :invoke :write 5\n0 :ok :write 5\n'.repeat(3000);
    for (const size of [7, 4099])
      expect(
        readInChunks(
          numbered(text, (n, line) => `${n} ${line}`),
          size,
        ),
      ).toMatchObject({ count: 3000 });
  });
});
