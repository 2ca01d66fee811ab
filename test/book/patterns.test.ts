import { describe, expect, it } from 'vitest';
import { patternOf } from '../../src/book/exercises/patterns.ts';
import { openSession } from '../../src/commands/index.ts';

describe('the pattern of a command', () => {
  const session = openSession();
  const patternFor = (line: string): string => patternOf(session.parse(line)[0], session.overview());

  it.each(['5s', '1.5min', '5sec', '2minutes', '300µs'])('hides the duration %s', (duration) => {
    expect(patternFor(`wait ${duration}`)).toBe('wait DURATION');
  });

  it('keeps a number without a unit', () => {
    expect(patternFor('set x 0')).toBe('set x 0');
  });
});
