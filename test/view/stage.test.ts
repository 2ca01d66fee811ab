import { describe, expect, it } from 'vitest';
import { parseGeneratedCommand } from '../../src/book/parse/fields.ts';
import { runLines } from '../../src/book/run/statements.ts';
import { openSession } from '../../src/commands/index.ts';
import { runToCompletion } from '../../src/core/run-to-completion.ts';
import type { Session } from '../../src/session/session.ts';
import { drawStage } from '../../src/view/cluster/stage.ts';
import { buildStageModel, linkBetween } from '../../src/view/cluster/stage-model.ts';
import { renderLine } from '../../src/view/render.ts';
import { systems } from '../harness/systems.ts';

function run(script: string, session: Session = openSession({})): Session {
  const rows = runToCompletion(runLines(session, [parseGeneratedCommand(script)])).flatMap(({ reply }) => reply.rows);
  expect(rows.filter(({ outcome }) => outcome === 'invalid')).toEqual([]);
  return session;
}

const draw = (session: Session, width: number, height: number, ascii = false): string[] =>
  drawStage(buildStageModel(session.overview()), width, height).map((line) =>
    renderLine(line, { colour: false, ascii }),
  );

describe('the presentation diagram', () => {
  it('draws the sides of a partition as regions, with one divider and the majority marked', () => {
    const session = run('set x 1; settle; partition a c | b; set x 2; wait 100ms');
    expect(draw(session, 58, 2)).toEqual([' [a★: x=2]  [c: x=2] majority ╳ [b: x=1 (stale)]'.padStart(52), '']);
    expect(draw(session, 50, 6)).toEqual([
      '╭────────── majority ──────────╮ ╳',
      '┌ a ★ ────────┐  ┌ c ──────────┐ ╳ ┌ b ──────────┐',
      '│ leader      │  │ follower    │ ╳ │ follower    │',
      '│ x=2         │  │ x=2         │ ╳ │ x=1 (stale) │',
      '└─────────────┘  └─────────────┘ ╳ └─────────────┘',
      '',
    ]);
  });

  it('does not draw distant nodes that store the same as one site', () => {
    const drawSites = (setup: string): string => draw(run(`${setup}; set x 1; settle`), 60, 2)[0] ?? '';
    expect(drawSites('use etcd a b c d e net=wan')).toContain('[b═c═d═e follower: x=1]');
    expect(drawSites('use etcd nodes=11 net=wan')).toContain('[b═…═k follower: x=1]');
    expect(drawSites('use etcd a b c d e')).toContain('[b c d e follower: x=1]');
  });

  it('marks a cut link at both ends, even if they are not neighbours', () => {
    const session = run('cut a c');
    expect(draw(session, 78, 7).join('\n')).toMatch(/└ ╳ link to c ─+┘ +└─+┘ +└ ╳ link to a ─+┘/);
    expect(draw(session, 58, 2)[0]).toMatch(/\] +a ─╳─ c$/);
  });

  it('shows the roles in low boxes while nothing is stored', () => {
    expect(draw(run('use etcd'), 40, 4)[1]).toMatch(/leader.*follower.*follower/);
  });

  it('draws no healthy link, which would suggest a chain', () => {
    expect(draw(run('use etcd a b c d e; set x 1; settle'), 50, 7).slice(0, 6)).toEqual([
      '┌ a ★ leader ─┐  ┌ b follower ─┐  ┌ c follower ─┐',
      '│ x=1         │  │ x=1         │  │ x=1         │',
      '└─────────────┘  └─────────────┘  └─────────────┘',
      '┌ d follower ─┐  ┌ e follower ─┐',
      '│ x=1         │  │ x=1         │',
      '└─────────────┘  └─────────────┘',
    ]);
  });

  it.each([
    ['partition c', 'majority'],
    ['partition c', '╳ ┌'],
    ['use kubernetes; partition cp1 n1', 'majority'],
    ['delay a c 2s', '2 s'],
    ['delay a c 2s; delay b c 2s', 'a ═ 2 s ═ c'],
    ['delay a c 2ms', 'delay a c 2ms'],
    ['set x 1; ana: read x; partition ana c', 'partition a b | c ana'],
  ])('says "%s" once, as %s', (script, fact) => {
    const picture = draw(run(script), 78, 7).join('\n').replaceAll('╳  ┌', '╳ ┌');
    expect(picture.split(fact)).toHaveLength(2);
    expect(picture).not.toMatch(/partition a b (\(majority\) )?\| c$|delay a c 2s/m);
  });

  it('shows the holder of a lock, a paused client, their tokens and the bank', () => {
    const script = 'use zookeeper; ana: lock job; pause ana 1m';
    const picture = (more) => draw(run(script + more), 78, 7).join('\n');
    expect(picture('')).toMatch(/┌ bank .*ana: paused, holds job, token 1$/s);
    const takeover = '; ben: lock job; ben: set paid ben @bank fence=3';
    expect(picture(takeover)).toMatch(/paid=ben.*token 3 .*ana: paused, token 1 · ben: holds job, token 3/s);
    expect(picture(`${takeover}; ben: unlock job; wait 1m`)).toMatch(/\n +ana: token 1$/);
  });

  it.each([
    ['', /ana: holds j, token 1, holds k, token 2$/],
    ['; ana: unlock k', /ana: holds j, token 1$/],
    ['; ana: unlock j', /ana: holds k, token 2$/],
  ])('shows every lock that a client still holds%s', (more, expected) => {
    expect(draw(run(`use zookeeper; ana: lock j; ana: lock k${more}`), 78, 7).join('\n')).toMatch(expected);
  });

  it('keeps a key and its value on one line of a narrow box', () => {
    const session = run('use cassandra a b c d e rf=5; set x apple; settle; partition a b; set x plum @c');
    expect(draw(session, 78, 7).join('\n')).toMatch(/│ x=apple .*\n.*│ \(stale\) /);
  });

  it('gives up boxes for a long value, and keeps its key if it must be cut anyway', () => {
    const session = run(`set k 1; set l 2; set x ${'long'.repeat(10)}`);
    expect(draw(session, 78, 7).join('\n')).toContain(`[b follower: k=1  l=2  x=${'long'.repeat(10)}]`);
    expect(draw(run(`set x ${'long'.repeat(10)}`), 44, 7).join('\n')).toMatch(/│ x=l\w*… /);
  });

  it('is wider than its column only if a value needs that', () => {
    const topRow = (script: string): string =>
      renderLine(drawStage(buildStageModel(run(script).overview()), 78, 7, 118)[0], {
        colour: false,
        ascii: false,
      }).trim();
    expect(topRow('set x 1').length).toBeLessThanOrEqual(78);
    expect(topRow(`set x ${'long'.repeat(7)}`)).toMatch(/^┌.{78,}┐$/);
  });

  it('puts the control plane above the workers, and draws each pod', () => {
    const session = run('use kubernetes; apply web replicas=3; settle');
    expect(draw(session, 118, 12).join('\n')).toMatch(
      /cp1.*cp2.*cp3.*\n(.|\n)*n1.*n2.*\n.*\n.*■ web-1 ■ web-3.*■ web-2/,
    );
    expect(draw(session, 58, 3).join('\n')).toMatch(/desired \[cp1.*\n.*running \[n1: web ■■\] {2}\[n2: web ■\]/);
  });

  it.each([
    ['cut a -> b', /─╳▶.*(a ─╳▶ b|╳ link to b)/s],
    ['cut b -> a', /◀╳─.*(b ─╳▶ a|╳ link to a)/s],
    ['cut a c', /a ─╳─ c|╳ link to c/],
    ['partition you', /╳ +you/],
    ['pause b; crash c', /paused.*crashed/],
    ['skew c 5s', /clock (of c )?\+5 s/],
    ['use postgresql synchronous_standby_names=b; crash b; set x 1', /1 \(pending\)/],
    ['use dynamo a b c d e; partition d e; ben@e: set x 2', /2 \(hint\)/],
    ['use hbase; set x apple; crash dn3', /apple.*dn3.*crashed/s],
    ['use kubernetes; apply web replicas=3; wait 10s', /■[^│\]]*■.*[│\]].*■/],
    ['use cassandra nodes=100; partition n7; crash n9', /n1…n6 n8 n10…n100.*n9: crashed.*╳.*n7/s],
  ])('shows the effect of "%s" on small and large screens', (script, expected) => {
    const session = run(script);
    expect(draw(session, 58, 2).join('\n')).toMatch(expected);
    expect(draw(session, 118, 12).join('\n')).toMatch(expected);
  });

  it('never writes running pods like the desired count', () => {
    const session = run('use kubernetes; apply mail replicas=3; wait 10s');
    for (const width of [58, 68, 78, 98, 118, 158])
      for (const height of [2, 4, 7, 12]) {
        const text = draw(session, width, height).join('\n');
        expect(text).toMatch(/■■|■ mail-1.*■ mail-3/s);
        expect(text).not.toMatch(/= ?[12]/);
      }
  });

  it('agrees with the network about every link under overlapping faults', () => {
    const session = run('use cassandra a b c d');
    for (const fault of [
      'cut a -> b',
      'cut c -> a',
      'cut a d',
      'partition a c | b d',
      'heal c d',
      'heal b -> c',
      'heal',
    ]) {
      const model = buildStageModel(run(fault, session).overview());
      const { network } = session.state.world;
      for (const [i, a] of model.nodes.entries())
        for (const [k, b] of model.nodes.entries())
          if (i !== k) expect(linkBetween(model, a, b).forward, fault).toBe(network.blocked[network.link(i, k)] === 0);
    }
  });

  it('omits hidden values and the role of a hidden, deposed leader from the model', () => {
    const session = run('use postgresql; partition a; set secret@a apple; promote b');
    const model = buildStageModel(session.overview(), { hidden: new Set(['a']) });
    expect(JSON.stringify(model)).not.toMatch(/secret|apple/);
    expect(model.nodes[0]).toMatchObject({ hidden: true, role: '', leadership: 'none' });
  });

  const sizes = [
    [3, 1],
    [58, 1],
    [58, 2],
    [58, 4],
    [78, 7],
    [118, 14],
  ] as const;
  it.each([...systems.map(({ name }) => name), ...[1, 2, 5, 7, 9, 30, 50].map((n) => `cassandra nodes=${n}`)])(
    'fits %s, and shows a divider only during a partition',
    (system) => {
      const session = run(`use ${system}`);
      const names = session.state.nodes;
      const pictures = (): readonly string[] =>
        sizes.map(([width, height]) => {
          // In ASCII, a string index is a column.
          const lines = draw(session, width, height, true);
          expect(lines.length).toBeLessThanOrEqual(height);
          expect(lines.filter((line) => line.length > width)).toEqual([]);
          return draw(session, width, height).join('\n');
        });
      const boxPositions = (): unknown =>
        pictures().map((text) =>
          text
            .split('\n')
            .find((line) => line.includes('┌'))
            ?.match(/┌ \w+| {2,}/g),
        );
      const before = boxPositions();
      run(system === 'kubernetes' ? 'apply web replicas=3' : 'set x 日本; settle', session);
      // HBase's data nodes appear once they store something.
      if (system !== 'hbase') expect(boxPositions()).toEqual(before);
      if (system !== 'kubernetes') run(`set x ${'日本語'.repeat(9)}`, session);
      for (const text of pictures()) expect(text).not.toMatch(/╳|partition/);
      run(`partition ${names[1] ?? 'you'}; crash ${names[0]}`, session);
      for (const text of pictures().slice(1)) expect(text).toMatch(/╳|partition/);
    },
  );
});
