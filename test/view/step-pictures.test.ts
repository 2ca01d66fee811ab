import { describe, expect, it } from 'vitest';
import { drawStage } from '../../src/view/cluster/stage.ts';
import { buildStageModel } from '../../src/view/cluster/stage-model.ts';
import { drawPlayer } from '../../src/view/play/player-screen.ts';
import { renderLine } from '../../src/view/render.ts';
import { clusterToJson, resultToJson } from '../../src/view/result-json.ts';
import { applyStyle } from '../../src/view/theme.ts';
import { executeLine, openSeededSession } from '../harness/session-scripts.ts';
import { systems } from '../harness/systems.ts';

const rowOf = (script: string) => executeLine(openSeededSession('etcd', 1), script).at(-1)?.rows.at(-1);
function playOf(script: string, n = '') {
  const play = rowOf(`${script}; play ${n}`)?.play;
  if (play === undefined) throw new Error(`nothing to play in ${script}`);
  return play;
}
const screensOf = (script: string, n = '', colour = false, height = 22) => {
  const play = playOf(script, n);
  return play.steps.map((_, step) =>
    drawPlayer(play, step, 80, height)
      .map((line) => renderLine(line, { colour, ascii: false }))
      .join('\n'),
  );
};
const lossesOf = (script: string) =>
  playOf(script)
    .steps.at(-1)
    ?.cluster.nodes.flatMap(({ name, lostValues = [] }) =>
      lostValues.map(({ key, value }) => `${name} ${key}=${value}`),
    );
const stageOf = (script: string, height = 12) => {
  const overview = rowOf(`${script}; show`)?.overview;
  return (
    overview &&
    drawStage(buildStageModel(overview), 80, height)
      .map((line) => renderLine(line, { colour: false, ascii: false }))
      .join('\n')
  );
};

const REDIS_RESTART = 'use redis sentinel=true; set lock w1 wait=2; crash a; wait 2s; restart a; wait 10s';
const FAILOVER = 'use postgresql; set x 1; settle; partition a; set x 2; crash a; promote b';

describe('lost data', () => {
  it.each([
    [REDIS_RESTART, ['a lock=w1', 'b lock=w1', 'c lock=w1'], true],
    ['use redis; partition a; set x 1; settle; crash a', ['a x=1'], true],
    ['use redis sentinel=true; set x 1; settle; partition a; set x 2; wait 1m; heal; wait 1m', ['a x=2'], true],
    ['use etcd; set x 1; partition a; set x 2; set x@b 3; heal; wait 3s', ['a x=2'], true],
    ['use zookeeper; set x 1; settle; partition a; set x 2; wait 30s; heal; wait 30s', ['a x=2'], true],
    ['use kafka acks=1; set x 1; settle; partition a; set x@a 2; wait 15s; set x@b 3; heal; wait 15s', ['a x=2'], true],
    ['use mongodb; set x 1; settle; partition a; set x 2 w=1; wait 30s; heal; wait 30s', ['a x=2'], true],
    [`${FAILOVER}; heal; restart a; follow a b`, ['a x=2'], true],
    ['use cassandra level=ALL; set x 1; powerloss a b c', ['a x=1', 'b x=1', 'c x=1'], false],
    ['use cassandra level=ALL; skew a +5s; set x 1 @a; set x 2 @b', ['a x=2', 'b x=2', 'c x=2'], false],
  ])('stays visible after %s', (script, losses, hasLog) => {
    expect(lossesOf(script)).toEqual(losses);
    const screen = screensOf(script).at(-1);
    expect(screen).toMatch(/[│╎▶] ?\w+=\w+(?: |.*\n.*)\(lost\)/);
    expect(/^ \w[^│╎]*\w=\w+\)? \(lost\)/m.test(screen ?? '')).toBe(hasLog);
  });

  it.each([
    ['use redis; set x 1; settle; crash a', true],
    ['use etcd; set x 1; settle; wipe c', true],
    ['use cassandra level=ALL; set x 1; powerloss a', false],
  ])('is at most a log entry while other nodes have the value, after %s', (script, hasLog) => {
    expect(lossesOf(script)).toEqual([]);
    expect(/\w=\w+ \(lost\)/.test(screensOf(script).at(-1) ?? '')).toBe(hasLog);
  });

  it('is struck through', () => {
    expect(screensOf(REDIS_RESTART, '', true).at(-1)).toContain(applyStyle('w1', 'struck'));
  });

  const stores = systems.map(({ name }) => name).filter((name) => name !== 'kubernetes');

  it.each(stores)('is not an overwrite, a deletion or a crash with the data on disk, on %s', (system) => {
    const last = [
      'set x 2',
      'set x 2; wait 30s',
      ...(system === 'kafka' ? [] : ['delete x']),
      ...(system === 'redis' ? [] : ['crash a']),
    ];
    for (const command of last) {
      const play = rowOf(`use ${system}; set x 1; wait 30s; ${command}; play`)?.play;
      expect(
        play?.steps.flatMap(({ cluster }) =>
          cluster.nodes.filter((node) => node.lostValues?.length || node.lostEntries),
        ),
      ).toEqual([]);
    }
  });
});

describe('the last step', () => {
  it('shows the present cluster if its caption tells of later commands, and JSON keeps the replayed one', () => {
    const row = rowOf(`${FAILOVER}; read x@b; play 5`);
    const last = row?.play?.steps.at(-1);
    expect(last?.caption).toContain('promote b');
    expect(last && clusterToJson(last.cluster).nodes).toMatchObject([
      { condition: 'crashed' },
      { role: 'primary' },
      {},
    ]);
    expect(row && resultToJson(row, undefined).steps?.at(-1)?.cluster.nodes).toMatchObject([
      { condition: 'up' },
      { role: 'standby' },
      {},
    ]);
  });

  it('stays with the command if later ones do not matter', () => {
    expect(playOf('use etcd; set x 1; crash c; set x 2', '2').steps.at(-1)?.cluster.nodes[2]?.condition).toBe('up');
  });

  it('says that too many pods are running', () => {
    expect(
      playOf('use kubernetes; apply mail replicas=1; wait 10s; partition n1; wait 8m').steps.at(-1)?.caption,
    ).toContain('2 pods of mail');
  });
});

describe('lanes', () => {
  it.each([
    ['use cassandra; set seat free; settle; partition c; ben@c: read seat', /│ *╳ +ben +│/],
    ['use cassandra; set seat free; settle; ben@b: read seat', /^ *│[^│]*│ +ben +│[^│]*│ +│[^│]*│ *$/m],
    ['use rdbms; partition you | a; set x 1', /╳/],
  ])('put a client beside its node in %s', (script, pattern) => {
    expect(screensOf(script)[0]).toMatch(pattern);
  });

  it('never draw a delivered message through a lost one', () => {
    const rows = [14, 18, 22]
      .flatMap((height) => screensOf('use etcd seed=1; set x 1; crash b; set x 2', '', false, height))
      .join('\n');
    expect(rows).toContain('✗');
    expect(rows).not.toMatch(/✗[━─]+[^●]*▶│|│◀[━─]+✗/);
  });
});

describe('a picture', () => {
  it('has the bank only once it is used', () => {
    expect(stageOf('use zookeeper; set x 1; partition a')).not.toContain('bank');
    for (const use of ['set x@bank 1', 'crash bank', 'partition bank'])
      expect(stageOf(`use zookeeper; ${use}`)).toContain('bank');
    expect(screensOf('use zookeeper; set x 1').join()).not.toContain('bank');
    for (const screen of screensOf('use zookeeper; read x@bank')) expect(screen).toContain('┌ bank');
  });

  it.each([12, 2])('tells of a wrong clock once in %i lines', (height) => {
    expect(stageOf('use etcd; drift c 4x', height)?.match(/4x/g)).toHaveLength(1);
  });

  it('gives timestamps a unit, without rounding', () => {
    const screen = screensOf('use cassandra level=ALL; skew a +5s; set x 1 @a; wait 1s; set x 2 @b').join('\n');
    expect(screen).toContain('timestamp 5 s');
    expect(screen).toMatch(/1\.00\d+ s/);
  });

  it('leaves out a replication id that never varies', () => {
    expect(screensOf('use redis; set x 1; settle').at(-1)).toMatch(/^ a +x=1/m);
    expect(screensOf('use etcd; set x 1').at(-1)).toMatch(/^ a .* 2 x=1/m);
  });
});
