import { readdirSync } from 'node:fs';
import { afterAll, describe, expect, it } from 'vitest';
import { parseChapter } from '../../src/book/parse/chapter.ts';
import { assertDefined } from '../../src/core/unreachable.ts';
import { nextEnterAction } from '../../src/reader/state/navigation.ts';
import { codeFence, FRONT_MATTER } from '../book/chapter-fixtures.ts';
import { CliWorkspace } from '../harness/cli-workspace.ts';
import { HeadlessReader } from './headless-reader.ts';

/**
 * A title sequence, a bell, a C1 sequence and a bidi override, in escapes valid in both commands
 * and YAML.
 */
const PAYLOAD = String.raw`"\u001b]0;x\u0007\u009b2J\u202e"`;
const CONTROL_CHARACTERS = /[\u0000-\u0009\u000b-\u001f\u007f-\u009f\u202e]/;

const text = [
  FRONT_MATTER.replace(/summary: .*/, `summary: ${PAYLOAD}\npromises: { x: { ana: ${PAYLOAD}, ${PAYLOAD}: paid } }`),
  '&#27;]0;x&#7; [link](https://example.com/&#27;[2J) <script>process.exit(9)</script>',
  codeFence(
    'guess',
    `ask: ${PAYLOAD}\nchoices: [{ text: ${PAYLOAD}, value: ${PAYLOAD}, feedback: ${PAYLOAD} }, { value: b }]`,
  ),
  codeFence('cap name=one', `ana: set x ana\nben: set x ${PAYLOAD}\ncas x ${PAYLOAD} b`),
  ...[
    'save stolen.cap',
    'load 01-evil.md',
    `cas x ${PAYLOAD} b`,
    `set x ${PAYLOAD}; read x; expect b`,
    'why',
    'log a',
    'history',
    'quit',
  ].map((line) => codeFence('cap', line)),
  ...[`crash ${PAYLOAD}`, `config timeout=${PAYLOAD}`, `use etcd a b c timeout=${PAYLOAD}`, `compare ${PAYLOAD}`].map(
    (line) => codeFence('cap', line),
  ),
  codeFence('cap', `use riak merge=none\nappend x ${PAYLOAD}\nben: set x b\nread x`),
  codeFence('cap', `use kubernetes\napply web image=${PAYLOAD}\nget deployment web`),
  codeFence('cap twins a', `# one\nset x ${PAYLOAD}; state a\n# two\nstate a`),
  codeFence('cap transcript', `> use etcd; set x ${PAYLOAD}; read x; save stolen.cap`),
  codeFence(
    'exercise',
    `kind: design\nslug: d\ntitle: ${PAYLOAD}\nquestion: ${PAYLOAD}\nchoose: { v: [${PAYLOAD}, b] }\nincidents: [{ text: ${PAYLOAD}, run: save $v, goal: expect ok }]`,
  ),
].join('\n\n');

const workspace = new CliWorkspace();
afterAll(() => workspace.remove());

describe('a malicious chapter', () => {
  it.each([80, 140])('cannot emit control characters or quit the book at %i columns', async (columns) => {
    const chapter = assertDefined(parseChapter(text, '01-evil.md').chapter, 'it holds no control character as such');
    const reader = new HeadlessReader([chapter], { columns });
    let seen = '';
    while (nextEnterAction(reader.state.reading).action !== 'chapter') {
      await reader.type('1');
      await reader.finishPlayback();
      seen += reader.screen;
      await reader.press(' ');
      if (reader.state.notice?.includes('Enter again') === true) await reader.press('return');
      await reader.finishPlayback();
      seen += reader.screen;
    }
    expect(seen).toContain('ben: set x');
    expect(seen.split('\n').filter((row) => CONTROL_CHARACTERS.test(row))).toEqual([]);
    expect(reader.state.exitCode).toBeUndefined();
  });

  it.each(['verify 01-evil.md', 'author check 01-evil.md', 'chapters --book .'])(
    'cannot emit control characters or write files in %s',
    (line) => {
      workspace.writeFile('01-evil.md', text);
      const before = readdirSync(workspace.path);
      const { stdout, stderr, code } = workspace.run(line.split(' '));
      expect(code).toBeLessThanOrEqual(2);
      expect(`${stdout}${stderr}`).not.toMatch(CONTROL_CHARACTERS);
      expect(readdirSync(workspace.path)).toEqual(before);
    },
  );
});
