import '../harness/systems.ts';
import { describe, expect, it } from 'vitest';
import { openSession } from '../../src/commands/index.ts';
import { createRunLink, decodeRunLink, encodeRunLink } from '../../src/reader/links/fragment.ts';
import { runLink } from '../../src/reader/links/run-link.ts';
import { runReaderLine } from '../../src/reader/playback/sandbox-command.ts';
import { findPlay } from '../../src/view/play/captions.ts';
import { render } from '../../src/view/render.ts';

function follow(fragment: string, maxSlices?: number) {
  const session = openSession();
  const lines: string[] = [];
  Array.from(
    runLink(
      session,
      fragment,
      ({ blocks }) => lines.push(...render(blocks, { width: 200, colour: false, ascii: false })),
      maxSlices,
    ),
  );
  return { session, output: lines.join('\n') };
}

function sessionAfter(lines: readonly string[]) {
  const session = openSession();
  for (const line of lines) Array.from(runReaderLine(session, line, { trackedWrites: [] }));
  return session;
}

describe('#view=player links', () => {
  it.each([
    ['set+x+1;read+x', 'read x'],
    ['set+x+1;play;read+x', 'set x 1'],
    ['set+x+1;play;read+x;play;crash+a', 'read x'],
    ['set+x+1;read+x;play+1', 'set x 1'],
  ])('report only one replay for %s', (commands, played) => {
    const reported: unknown[] = [];
    Array.from(
      runLink(openSession(), `#view=player&run=${commands}`, ({ blocks }) => reported.push(findPlay(blocks)?.command)),
    );
    expect(reported).toEqual([played]);
  });

  it.each([
    ['', 'does not start with #view=player&run='],
    ['&run=', 'no commands'],
    ['&run=use+etcd', 'nothing to play'],
    ['&run=set+x+1;crash+z', 'no node "z"'],
    ['&run=set+x+1;loss+a+b+10%25;wait+1h', 'work limit'],
  ])('say why "%s" cannot be played', (rest, message) => {
    expect(follow(`#view=player${rest}`, rest.endsWith('1h') ? 2 : undefined).output).toContain(message);
  });
});

describe('#run= links', () => {
  it.each([
    ['cut+a+c;settle;play;heal;read+x@c', []],
    ['set+x+1;play;read+x;play', ['read x']],
  ])('opens the player only for a final play in %s', (commands, played) => {
    const opened: unknown[] = [];
    const report = ({ blocks }, isReplayed) => isReplayed || opened.push(findPlay(blocks)?.command);
    Array.from(runLink(openSession(), `#run=use+etcd;${commands}`, report));
    expect(opened).toEqual(played);
  });

  it('keeps ordinary commands readable', () => {
    expect(encodeRunLink(['use etcd', 'partition a b', 'read x@c'])).toBe('#run=use+etcd;partition+a+b;read+x@c');
  });

  it.each(['a+b', 'a;b', 'a & b', '100%', '%3B', ' #1', 'say "hi"', "it's", '“é” 日本 🙂', 'a\\b', 'a\nb', '(<b>).'])(
    'round-trips the value %j',
    (value) => {
      const original = sessionAfter([`set x ${JSON.stringify(value)}`, 'read x']);
      const { session } = follow(new URL(String(createRunLink(original)), 'file:///book.html').hash);
      expect(session.runHistory().rows.at(-1)?.value).toBe(value);
    },
  );

  it.each([
    ['background operations and comments', ['use etcd seed=7', 'ana@b: set x 1 &', 'set y 2 # note; more', 'wait 1s']],
    ['undo', ['use cassandra', 'set x 1', 'crash a', 'undo']],
    ['real tools', ['use etcd', 'etcdctl put x 1', 'etcdctl get x']],
  ])('reproduces a session with %s', (_, lines) => {
    const original = sessionAfter(lines);
    expect(follow(String(createRunLink(original))).session.overview()).toEqual(original.overview());
  });

  it('holds only the current cluster, and renumbers references to its commands', () => {
    const session = sessionAfter(['use kubernetes', 'wait 1s', 'use etcd', 'set x 1', 'crash c', 'why 4']);
    expect(decodeRunLink(String(createRunLink(session)))).toBe('use etcd a b c seed=1;set x 1;crash c;why 2');
  });

  it.each([
    ['set+x+1;save+f', 'cannot run save'],
    ['set+x+1;LOAD+f', 'cannot run load'],
    ['set+x+1%0Aexit', 'cannot run quit'],
    ['set+x+1;solution', 'is a book command'],
    ['set+x+100%', 'invalid % escape'],
    ['', 'no commands'],
    ['show;'.repeat(201), 'more than 200 commands'],
    ['x'.repeat(16_000), 'longer than 16000 characters'],
  ])('runs nothing of invalid link %#', (commands, message) => {
    const { session, output } = follow(`#run=${commands}`);
    expect(output).toContain(message);
    expect(session.commands).toBe(0);
  });

  it('undoes the command that exceeds the work limit and lists the rest', () => {
    const { session, output } = follow('#run=set+x+1;loss+a+b+10%25;wait+1h;set+x+2', 2);
    expect(output).toMatch(/work limit.*\nwait 1h\nset x 2$/);
    expect(session.overview()).toEqual(sessionAfter(['set x 1', 'loss a b 10%']).overview());
  });

  it('omits views from a long session, and refuses one that still does not fit', () => {
    const link = (repeated: string): string =>
      String(createRunLink(sessionAfter(['set x 1', ...Array(200).fill(repeated)])));
    expect(decodeRunLink(link('expect ok'))).toBe('use etcd a b c seed=1;set x 1');
    expect(link('wait 1ms')).toContain('at most 200 commands');
  });
});
