import { describe, expect, it } from 'vitest';
import { readerAt } from './headless-reader.ts';

/** Types the lines at a place, and returns the last entry of the log with the screen's text. */
async function answerOf(place, ...lines) {
  const reader = await readerAt(place, { columns: 100, rows: 50 });
  for (const line of lines) {
    await reader.type(line);
    await reader.finishPlayback();
    await reader.waitUntilIdle();
  }
  return { ...reader.state.panel.log.at(-1), screen: reader.screen.replace(/\s+/g, ' ') };
}

describe('why after a question', () => {
  it.each(['why', 'why test', 'why was I wrong?'])('gives the feedback on a failed design for "%s"', async (line) => {
    const { remark } = await answerOf('second-hall', '1', '1', line);
    expect(remark).toMatch(/^✗/);
    expect(remark).not.toContain('a b c');
  });

  it('adds what the run of the first unmet requirement returned', async () => {
    const { remark } = await answerOf('one-may-die', '1 1', 'why');
    expect(remark).toMatch(/R \+ W = 2.*\n\nNot met: no faults.*\(.*40.*\)/s);
  });

  it.each([1, 2])('points to the section after %i tries at a drill in practice', async (tries) => {
    const { remark } = await answerOf('1.1', 'practice linearizable-order', ...Array(tries).fill('5 4 3 2 1'), 'why');
    expect(remark).toMatch(/^`learn` opens \d+\.\d+ .*, which teaches this\.$/);
  });

  it('explains the run in practice', async () => {
    const { remark, blocks } = await answerOf('1.1', 'practice Cluster size and fault tolerance', '1)', 'why');
    expect(remark).toBeUndefined();
    expect(JSON.stringify(blocks)).toMatch(/quorum|majority|leader/);
  });

  it('gives the written explanation of a question about a history', async () => {
    const { remark } = await answerOf('which-session-guarantee', '1', 'why');
    expect(remark).toContain('Carl had already seen the cancellation');
  });

  it('explains the last command again once the reader has changed the cluster', async () => {
    const { remark, screen } = await answerOf('which-session-guarantee', '1', 'crash a', 'why');
    expect(remark).toBeUndefined();
    expect(screen).toContain('`crash a` has not caused');
  });
});

describe('an exercise', () => {
  it('is not solved with two primaries', async () => {
    const attempt = ['restart a', 'set dinner ana @b', 'config synchronous_standby_names=c'];
    expect((await answerOf('ghost-order', ...attempt)).screen).toContain('· the old primary, a, accepts none');
    expect((await answerOf('ghost-order', ...attempt, 'crash a')).screen).toContain('SOLVED');
  });

  it.each([
    [
      'fast-and-fresh',
      ['mara@a: set price 45 level=all', 'carl@b: read price level=one'],
      'Those are the right levels',
    ],
    ['pay-once', ['lock payout', 'set paid late @bank fence=6'], 'you hold the lock yourself'],
    ['pay-once', ['late: lock payout', 'set paid late @bank fence=6'], 'the payment must come from'],
    ['stale-price', ['set max_hint_window 6h'], 'config max_hint_window=… changes the setting'],
    ['stale-price', ['set max_hint_window=6h'], 'Try: config max_hint_window=6h'],
  ])('%s says what is missing from %j', async (place, lines, advice) => {
    expect((await answerOf(place, ...lines)).screen).toContain(advice);
  });

  it('withdraws advice about a result once the reader has followed it', async () => {
    const attempt = 'ben@c: read seat level=quorum';
    expect((await answerOf('refuse-rather', attempt)).screen).toContain('That timed out');
    expect((await answerOf('refuse-rather', attempt, 'wait 30s')).screen).not.toContain('That timed out');
  });
});
