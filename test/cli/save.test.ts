import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { openSession } from '../../src/commands/index.ts';
import { DiskFiles } from '../../src/frontends/io/disk-files.ts';
import { checkScriptVersion } from '../../src/session/script.ts';
import type { Session } from '../../src/session/session.ts';
import { CliWorkspace } from '../harness/cli-workspace.ts';
import { executeLine, runToTranscript } from '../harness/session-scripts.ts';

let workspace: CliWorkspace;
let session: Session;
beforeEach(() => {
  workspace = new CliWorkspace();
  session = openSession({ files: new DiskFiles() });
});
afterEach(() => workspace.remove());

const content = (name: string): string => readFileSync(join(workspace.path, name), 'utf8');
const quoted = (name: string): string => JSON.stringify(`${workspace.path}/${name}`);
const refusalOf = (line: string): string | undefined => executeLine(session, line).at(-1)?.problem?.toString();

describe('save at the prompt', () => {
  it('refuses an existing file unless forced, and then keeps a backup', () => {
    workspace.writeFile('notes', 'mine');
    expect(refusalOf(`save ${quoted('notes')}`)).toMatch(/already exists.*force=true/);
    expect(content('notes')).toBe('mine');
    executeLine(session, `save ${quoted('notes')} force=true`);
    expect([content('notes'), content('notes.bak')]).toEqual([session.script(), 'mine']);
  });

  it('replaces its own file under any spelling, until the file is edited', () => {
    executeLine(session, `save ${quoted('a')}; set x 1; save ${quoted('./a')}`);
    expect([content('a'), readdirSync(workspace.path)]).toEqual([session.script(), ['a']]);
    workspace.writeFile('a', 'edited');
    expect(refusalOf(`save ${quoted('a')}`)).toContain('has changed since you saved it');
    expect(content('a')).toBe('edited');
  });

  it('leaves alone files that are named like its temporary file', () => {
    const names = [`a.${process.pid}`, `a.${process.pid}1`].map((name) => workspace.writeFile(name, 'mine'));
    expect(refusalOf(`save ${quoted('a')}`)).toBeUndefined();
    expect(names.map(content)).toEqual(['mine', 'mine']);
  });
});

describe('a recording', () => {
  it('splits the joined lines of a loaded file, so that each result is a step', () => {
    const commands = ['use postgresql a b c seed=1', 'partition a', 'set order paid', 'crash a', 'read order@b'];
    workspace.writeFile('old.cap', `# cap-tutor script 1\n${commands.join('; ')}\n`);
    executeLine(session, `load ${quoted('old.cap')}; save ${quoted('new.cap')}`);
    expect(content('new.cap')).toBe(`# cap-tutor script 1\n${commands.join('\n')}\n`);
  });

  it('keeps the lesson and replays with exit code 0', () => {
    const typed = `# part one
      use etcd; crash zz; set x 1 # first
      expect op 3 ok; expect fail
      set x oops; show
      # part two
      undo; use cassandra; read x@c; why 10; check; save a.cap`;
    workspace.run(['run', '--seed', '7', workspace.writeFile('typed.cap', typed)]);
    expect(content('a.cap').trimEnd().split('\n')).toEqual([
      '# cap-tutor script 1',
      '# part one',
      'use etcd a b c seed=7',
      'set x 1  # first',
      'expect op 2 ok',
      expect.stringMatching(/^# expect fail \(failed: .*ok/),
      '# part two',
      'use cassandra a b c seed=7',
      'read x@c',
      'why 5',
      'check',
    ]);
    const { stdout, code } = workspace.run(['run', '--echo', 'a.cap']);
    expect(code).toBe(0);
    expect(stdout).toMatch(/^# part one\n1> use etcd.*\n2> set x 1 {2}# first\n✓ ok.*\n# part two\n4> use cassandra/s);
  });

  it('keeps the comments of a loaded file, but not its header', () => {
    const script = '# cap-tutor script 1\n# note\nuse etcd a b c seed=1\nset x 1\nwhy 2  # remark\n';
    executeLine(session, `load ${quoted(workspace.writeFile('a', script))}`);
    expect(session.recording()).toBe(script);
  });

  it('does not turn a comment into a command number', () => {
    executeLine(session, 'set x 1; why; #99');
    expect(session.recording()).toContain('why\n#99\n');
  });

  it('is called a script if its extension suggests another format', () => {
    expect(runToTranscript(session, [`save ${quoted('a.html')}`])).toContain('is a cap-tutor script');
    expect(runToTranscript(session, [`save ${quoted('a.cap')}`])).not.toContain('is a cap-tutor script');
  });
});

describe('backups', () => {
  it('are made by scripts for different content only, and never replace one another', () => {
    workspace.writeFile('a', 'second');
    workspace.writeFile('a.bak', 'first');
    const { stderr, code } = workspace.run(['run', '--json', '-'], 'save a; save a; set x 1; save a\n');
    expect([code, stderr.match(/a\.bak\S*/g)]).toEqual([0, ['a.bak.2', 'a.bak.3']]);
    expect(['a.bak', 'a.bak.2', 'a.bak.3'].map(content)).toEqual(['first', 'second', session.script()]);
    expect(content('a')).toContain('set x 1');
  });

  it('are made by hunt -o', () => {
    const { stderr, code } = workspace.run([
      'hunt',
      'not linearizable',
      '--system',
      'cassandra',
      '--jobs',
      '1',
      '-o',
      workspace.writeFile('a', 'mine'),
    ]);
    expect([code, content('a.bak')]).toEqual([1, 'mine']);
    expect(stderr).toContain('a.bak');
  });
});

describe('command numbers', () => {
  it('count from the start of a loaded file', () => {
    workspace.writeFile(
      'a',
      `use etcd; set x 1; partition c; set x 2; read x@c consistency=s
      expect op 2 ok; expect not op 5 2; expect 1; expect check linearizable violated by 5
      why 3; why more; diagram 2 compact; set x 3 & cancel 13`,
    );
    const replies = executeLine(session, `show; show; load ${quoted('a')}`).at(-1)?.loaded ?? [];
    expect(replies.flatMap(({ reply }) => reply.problem ?? [])).toEqual([]);
    expect(session.expectations).toEqual({ held: 4, failed: 0 });
    expect([session.commandTexts.get(13), session.commandTexts.get(15)]).toEqual(['why 6', 'diagram 5 compact']);
  });

  it.each([
    'set x 1; expect op 3 ok',
    'set x 1; expect op 3 ok; read x; show',
    'expect op 1 ok',
    'set x 1 & cancel 3; why 3; expect op 1 unknown',
  ])('are those of the session if the loaded file has not reached them: %s', (script) => {
    workspace.writeFile('a', script);
    const replies = executeLine(session, `set y 1; load ${quoted('a')}`).at(-1)?.loaded ?? [];
    expect(replies.flatMap(({ reply }) => reply.problem ?? [])).toEqual([]);
    expect(session.expectations).toEqual({ held: 1, failed: 0 });
  });

  it('are refused as written if neither the loaded file nor the session has them', () => {
    workspace.writeFile('a', 'set x 1; why 9');
    expect(workspace.run(['run', '-'], 'load a')).toMatchObject({
      code: 2,
      stderr: expect.stringContaining('there is no command 9'),
    });
  });

  it.each([
    ['why #14', 'why'],
    ['why #3', 'why'],
    ['why #0', 'why'],
    ['why #20240131120000', 'why'],
    ['why #14 more', 'why'],
    ['why more #14 # a ticket', 'why more'],
    ['diagram #14', 'diagram'],
    ['diagram compact #14', 'diagram compact'],
    ['why #1', 'why 1'],
    ['diagram #1 compact', 'diagram 1 compact'],
  ])('after # are a comment if there is no such command: %s is %s', (line, meaning) => {
    const replyTo = (last: string) => executeLine(openSession({}), `set x 1; read x; ${last}`).at(-1);
    const reply = replyTo(line);
    expect([reply?.problem, reply?.statement.text]).toEqual([undefined, meaning]);
    expect(reply?.blocks.map(({ kind }) => kind)).toEqual(replyTo(meaning)?.blocks.map(({ kind }) => kind));
  });

  it('without # must exist', () => {
    expect(refusalOf('set x 1; why 14')).toContain('there is no command 14');
  });

  it('that are comments stay comments when the script is loaded, saved or exported', () => {
    workspace.writeFile('a.cap', 'set x 1\nwhy #14\n');
    const commands = [
      ['run', 'a.cap'],
      ['run', '-'],
      ['run', 'b.cap'],
      ['export', 'a.cap', '-o', 'a.md'],
      ['verify', 'a.md'],
    ];
    for (const args of commands)
      expect(workspace.run(args, 'load a.cap; save b.cap'), args.join(' ')).toMatchObject({ code: 0 });
    expect(content('a.md')).not.toContain('no command 14');
  });

  it('continue after a quit, which a loaded file ignores', () => {
    workspace.writeFile('quits.cap', 'quit; set x 1; expect op 2 ok');
    const { stdout, code } = workspace.run(['run', '-'], 'load quits.cap; read x; expect 1');
    expect(stdout).toContain('quit is ignored');
    expect(code).toBe(0);
  });

  it('keep their meaning in compare', () => {
    expect(runToTranscript(session, ['show', 'set x 1 &', 'cancel 2', 'compare cassandra'])).not.toContain('invalid');
  });
});

describe('a newer script format', () => {
  const script = '# a note\r\n# cap-tutor script 2\r\nsave out\r\nnew "syntax\r\n';
  const message = 'script format version 2 is newer';

  it.each(['run a', 'run -', 'compare a --systems etcd,redis'])('stops %s with one message', (args) => {
    workspace.writeFile('a', script);
    const { stdout, stderr, code } = workspace.run(args.split(' '), script);
    expect([code, stdout, stderr.trimEnd().split('\n').length, readdirSync(workspace.path)]).toEqual([2, '', 2, ['a']]);
    expect(stderr).toContain(message);
  });

  it('stops load', () => {
    expect(refusalOf(`load ${quoted(workspace.writeFile('a', script))}`)).toContain(message);
  });

  it.each(['# cap-tutor script 2 of 3', 'read x\n# cap-tutor script 2'])(
    'is not declared by the comment in %j',
    (text) => {
      expect(checkScriptVersion(text, 'a')).toBeUndefined();
    },
  );
});
