import { expect, it } from 'vitest';
import { OFFERED_PLAYS } from '../book/required-content.ts';
import { type HeadlessReader, readerAt } from './headless-reader.ts';

const WIDE = { columns: 100, rows: 30 };

async function readOnTo(reader: HeadlessReader, text: string): Promise<void> {
  for (let presses = 0; presses < 10 && !reader.screen.includes(text); presses++) {
    await reader.press('return');
    await reader.finishPlayback();
  }
  expect(reader.screen).toContain(text);
}

it.each(OFFERED_PLAYS)('%s offers `%s`, which shows its mechanism in a few steps', async (section, line, mechanism) => {
  const reader = await readerAt(section);
  await reader.answer('1)');
  await readOnTo(reader, `Type \`${line}\``);
  await reader.type(line);
  const captions = reader.state.player?.play.steps.map(({ caption }) => caption) ?? [];
  expect(captions.join('\n')).toMatch(mechanism);
  expect(captions.length).toBeLessThanOrEqual(12);
});

it('says before the answer that a guess is not scored', async () => {
  const reader = await readerAt('1.3');
  await reader.advanceToQuestion();
  expect(reader.screen).toContain('your guess, then Enter');
  await reader.answer('1');
  await reader.advanceToQuestion();
  expect(reader.screen).toContain('your guess (not scored), then Enter');
});

it('keeps the checklist above a long output', async () => {
  const reader = await readerAt('11.5.1', WIDE);
  await reader.type('hunt stale read faults=clocks');
  expect(reader.screen).toMatch(/◆ Beat the quorum\s+✓ no write uses less than a quorum\s+· the quorum read misses/);
});

it('names the first open box if an output leaves no room for the checklist', async () => {
  const reader = await readerAt('12.1.1', WIDE);
  await reader.type('options');
  expect(reader.screen).toMatch(
    /◆ Fix the price in Lisbon\s+Still to do: Lisbon's own replica returns 45 \(and 2 more\)\s+── your commands/,
  );
});

it("draws HBase's failed server and ZooKeeper rather than every data node", async () => {
  const reader = await readerAt('9.4', WIDE);
  await reader.answer('2');
  await readOnTo(reader, 'step 4 of');
  expect(reader.screen).toMatch(/┌ a ✗.*┌ zk /);
});

it('a sale with set gets the checklist of a task that asks for cas', async () => {
  const reader = await readerAt('three-sites');
  for (const line of ['crash home', 'wait 10s', 'set seat ben']) await reader.type(line);
  expect(reader.screen).toContain('you end with the cas of seat');
});

it("runs a line on the task's cluster even if it is typed before the examples above have been simulated", async () => {
  const reader = await readerAt('1');
  for (const line of ['learn 7/dead-but-listed', 'crash n2; get pods']) reader.dispatch({ type: 'submit-line', line });
  await reader.waitUntilIdle();
  expect(reader.screen).toContain('You did it');
});
