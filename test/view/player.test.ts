import { describe, expect, it } from 'vitest';
import { openPlayer, reducePlayer, stepDurationMs, tickPlayer } from '../../src/reader/playback/player.ts';
import { lineWidth } from '../../src/view/line-layout.ts';
import { drawPlayer } from '../../src/view/play/player-screen.ts';
import { renderLine } from '../../src/view/render.ts';
import type { Play } from '../../src/view/view-model.ts';
import { executeLine, openSeededSession } from '../harness/session-scripts.ts';
import { systems } from '../harness/systems.ts';

function playOf(script: string, system = 'etcd'): Play {
  const play = executeLine(openSeededSession(system, 1), `${script}; play`).at(-1)?.rows.at(-1)?.play;
  if (play === undefined) throw new Error(`nothing to play in ${script}`);
  return play;
}

/** The rows of each step on a terminal of the given size, above its divider and prompt. */
const screensOf = (play: Play, columns = 80, rows = 24, ascii = false): readonly (readonly string[])[] =>
  play.steps.map((_, step) =>
    drawPlayer(play, step, columns, rows - 2).map((line) => renderLine(line, { colour: false, ascii })),
  );

const election = playOf('use etcd a b c d e; set x 1; crash a; wait 3s');
const splitWrite = playOf('use etcd a b c d e; set x 1; partition b d; set x 2');

describe('the drawing of a step', () => {
  it.each([
    ['an election', election],
    ['a write in a partition', splitWrite],
  ])('shows five nodes, the whole caption and every label of %s at 80x24', (_, play) => {
    for (const [i, rows] of screensOf(play).entries()) {
      const text = rows.join(' ').replace(/\s+/g, ' ');
      expect(text).toContain(`step ${i + 1} of ${play.steps.length}`);
      expect(text.match(/┌/g)).toHaveLength(5);
      expect(text).toContain(play.steps[i]?.caption);
      for (const { label } of play.steps[i]?.messages ?? []) expect(text).toContain(label);
    }
  });

  it.each([
    [60, 16],
    [80, 24],
    [140, 44],
  ])('keeps the boxes and the caption in place at %ix%i', (columns, height) => {
    const places = screensOf(election, columns, height).map((rows, i) => [
      ...rows.flatMap((row, y) => [...row.matchAll(/[┌┘]/g)].map(({ index }) => [y, index])),
      rows.findIndex((row) => row.trimStart().startsWith(election.steps[i]?.caption.slice(0, 15) ?? '')),
    ]);
    expect(places[0]?.at(-1)).toBeOneOf([1, 2]);
    for (const place of places) expect(place).toEqual(places[0]);
  });

  it('marks changed rows and current messages without colour', () => {
    const elected = election.steps.findIndex(({ cluster }) => cluster.nodes.some(({ leads }) => leads));
    const screens = screensOf(election).map((rows) => rows.join('\n'));
    expect(screens[elected]).toMatch(/▶ ?leader/);
    expect(screens.at(-1)).toMatch(/│ ?leader/);
    expect(screens.map((screen) => screen.includes('━'))).toEqual(
      election.steps.map(({ messages }) => messages.length > 0),
    );
    expect(screens.join('\n')).toContain('✗◀━');
  });

  it.each(['read x@c', 'ben@c: read x', 'ben@a: set x 2; ben: read x@c'])(
    'puts the client of `%s` beside c, behind the wall',
    (command) => {
      const rows = screensOf(playOf(`use etcd; set x 1; partition c; ${command}`)).flat();
      expect(rows.filter((row) => /╳ +(you|ben) +│/.test(row))).not.toEqual([]);
      expect(rows.filter((row) => row.includes('get x') && !/╳ +●/.test(row))).toEqual([]);
    },
  );

  it.each([
    ['use etcd; set x 1; partition c; read x@c', false],
    ['use etcd; set x 1; set x 2', true],
    ['use etcd; partition c; set x 1; read x@c', true],
  ])('shows the logs of %s only if they change or differ', (script, showsLogs) => {
    expect(screensOf(playOf(script), 120, 40).flat().join().includes('no-op')).toBe(showsLogs);
  });

  it('groups the sides of a partition, and stops lost messages between them', () => {
    const rows = screensOf(splitWrite).flat();
    expect(rows.find((row) => row.includes('┌'))?.match(/[a-e]/g)).toEqual([...'acebd']);
    const divider = rows.find((row) => row.includes('╳'))?.indexOf('╳');
    expect(new Set(rows.filter((row) => row.includes('✗')).map((row) => row.indexOf('✗')))).toEqual(new Set([divider]));
    expect(rows.join('\n')).toMatch(/^ you /m);
  });

  it('shows the nodes involved in a large cluster, and one lane for the rest', () => {
    const [first = []] = screensOf(playOf('use cassandra a b c d e f g h i j k l; set x 1 @l'));
    expect(first.join('\n')).toMatch(/┌ l [\s\S]*\+\d+ more/);
  });

  it.each(systems.map(({ name }) => name))('fills any screen exactly on %s', (system) => {
    const play = playOf(system === 'kubernetes' ? 'apply web replicas=2' : 'set x 1', system);
    for (const [width, height] of [
      [1, 1],
      [12, 5],
      [40, 8],
      [60, 14],
      [200, 60],
    ] as const)
      for (const step of play.steps.keys()) {
        const lines = drawPlayer(play, step, width, height);
        expect(lines).toHaveLength(height);
        expect(Math.max(...lines.map(lineWidth))).toBeLessThanOrEqual(width);
      }
  });

  it('marks the row of a pod that is starting', () => {
    const rows = screensOf(playOf('apply web replicas=2', 'kubernetes')).flat();
    expect(rows.join('\n')).toMatch(/▶ ?□ web-2/);
  });

  it('has an ASCII form of every symbol', () => {
    expect([election, splitWrite].flatMap((play) => screensOf(play, 80, 24, true).flat()).join('')).toMatch(
      /^[ ->@-~]+$/,
    );
  });
});

describe('the player', () => {
  const last = election.steps.length - 1;

  it('plays every step for the time that its caption needs, and stops at the last', () => {
    let player = { ...openPlayer(election), isPlaying: true };
    for (let step = 0; step < last; step++) {
      player = tickPlayer(player, stepDurationMs(player) - 1);
      expect(player.step).toBe(step);
      player = tickPlayer(player, 1);
    }
    player = tickPlayer(player, stepDurationMs(player));
    expect(player).toMatchObject({ step: last, isPlaying: false });
    expect(reducePlayer(player, { type: 'toggle-player' })).toMatchObject({ step: 0, isPlaying: true });
  });

  it('gives a short caption three seconds, and a long one time to be read', () => {
    const durationOf = (caption: string): number =>
      stepDurationMs(openPlayer({ ...election, steps: election.steps.map((step) => ({ ...step, caption })) }));
    expect(durationOf('a crashed.')).toBe(3000);
    expect(durationOf('word '.repeat(30))).toBeGreaterThan(7000);
  });

  it('pauses when stepped, and stays within its steps', () => {
    const playing = { ...openPlayer(election), isPlaying: true };
    expect(reducePlayer(playing, { type: 'step-player', by: -1 })).toMatchObject({ step: 0, isPlaying: false });
    expect(reducePlayer({ ...playing, step: last }, { type: 'step-player', by: 1 })).toMatchObject({
      step: last,
      isPlaying: false,
    });
  });
});
