import { describe, expect, it } from 'vitest';
import { openSession } from '../../src/commands/index.ts';
import { render } from '../../src/view/render.ts';
import { executeVerbatim } from '../harness/session-scripts.ts';
import { readerAt } from './headless-reader.ts';

const COMMAND_NUMBER = /commands? \d/;
const textOf = (blocks) => render(blocks, { width: 2000, colour: false, ascii: false }).join('\n');

async function answerAfter(name, lines) {
  const reader = await readerAt(name, { rows: 60 });
  await reader.advanceToQuestion();
  for (const line of lines) await reader.type(line);
  return textOf(reader.state.panel.log.findLast(({ command }) => command?.startsWith('why')).blocks);
}

describe('`why` in an exercise', () => {
  it.each([
    'cassandra; config level=all; crash c; set x 1',
    'etcd; partition a; cas x none 1 @a',
    'etcd; set x 1 &; wait 1s',
    'postgresql; partition a; set x 2; promote b; read x@b',
    'redis; set x 1; wipe a; restart a; read x',
    'mongodb; partition a; add n 1 @a',
  ])('quotes the commands that a script cites by number: %s', (script) => {
    const explain = (isExercise) =>
      textOf(
        executeVerbatim(openSession({ isExercise }), `use ${script}; why ${script.split(';').length} more`).at(-1)
          .blocks,
      );
    expect(explain(false)).toMatch(COMMAND_NUMBER);
    expect(explain(true)).not.toMatch(COMMAND_NUMBER);
  });

  it('cites no number in the test either, also after a reset', async () => {
    const answer = await answerAfter('levels/quorums', ['reset', 'config level=two', 'why more']);
    expect(answer).toContain('`partition a b`');
    expect(answer).not.toMatch(COMMAND_NUMBER);
  });

  it.each([
    ['two-receipts', ['why']],
    ['two-receipts', ['set seat ana', 'partition c', 'why']],
    ['settle-it', ['set order pizza', 'replicate a b', 'why']],
  ])('ends with the first open box in %s after %j', async (name, lines) => {
    const answer = await answerAfter(name, lines);
    expect(answer).toMatch(/\nStill to do: .+\.$/);
    expect(answer).not.toContain('`wait`');
  });

  it('states no box after a win', async () => {
    expect(await answerAfter('levels/quorums', ['config level=three', 'crash a', 'why'])).not.toContain('Still to do');
  });
});
