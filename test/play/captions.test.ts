import { describe, expect, it } from 'vitest';
import { cluster } from '../../src/library/index.ts';

async function captionsOf(script: string): Promise<string> {
  const { steps = [] } = (await cluster()).run(`use ${script}; play`);
  return steps.map(({ caption }) => caption).join('\n');
}

describe('an overdue message', () => {
  const script = 'dynamodb seed=152; partition a; wait 2s; set x 2; set x 3 @c; heal; wait 2s';

  it('is marked, or left out if it asks for a vote', async () => {
    const captions = await captionsOf(script);
    expect(captions).toMatch(/^On receiving a delayed message, a heard from c/);
    expect(captions).not.toContain('vote');
  });

  it('is no leader change in `why`', async () => {
    expect((await cluster()).run(`use ${script}; why`).text).not.toContain('vote');
  });
});

it('two writes in one replay are named', async () => {
  const captions = await captionsOf('cassandra seed=665; partition a; add x 1 @a; wait 2s; add x 1 @c; heal; wait 1m');
  expect(captions).toContain('for `add x 1 @c`, a stored the write as x = 2');
  expect(captions).toContain('For `add x 1 @a`, a kept the write as a hint');
});

it('a wait from an earlier command is recalled when it ends', async () => {
  const captions = await captionsOf(
    'cops; delay a -> c 1s; ana@a: set x 1; wait 5ms; ben@b: read x; ben@b: set y 1; wait 2s',
  );
  expect(captions).toMatch(/^Earlier, c received the write to y but held it back.*\n.*made x = 1 and y = 1 visible/);
});

it('a message that waits for a slow disk is lost only when it is sent', async () => {
  const captions = await captionsOf('riak; slow disk a 500ms; partition c; set x 1');
  expect(captions).toMatch(/^a sent the write.*The message from a to c was lost/m);
});

it('a lost lookup is not told as the request', async () => {
  expect(await captionsOf('kafka; crash a; ana: append x v @a')).toMatch(
    /^To find a server for `append x v @a`, ana asked a, but/,
  );
});

it('a slow read does not say how it was finally served, unless by another node', async () => {
  expect(await captionsOf('rdbms; slow a 2s; read x')).not.toContain('answered');
  expect(await captionsOf('rdbms; read x')).toContain('answered');
  expect(await captionsOf('hbase; set x 1; powerloss a; ben@b: read x')).toContain('b had the region open');
});

describe('the conclusion', () => {
  it.each(['powerloss a', 'crash a', 'pause a 5s', 'slow disk a 10s', 'slow a 2s'])(
    'cites `%s` only if no step has',
    async (fault) => {
      expect((await captionsOf(`rdbms; ${fault}; set x 1`)).split(fault)).toHaveLength(2);
    },
  );

  it('is not repeated in the title', async () => {
    const { text } = (await cluster()).run('use redis; partition c; set x 1; heal; wait 2s; play');
    expect(text).toMatch(/^wait 2s \(command \d\)\n/);
  });

  it('has a time in the JSON, but not in the text', async () => {
    const redis = await cluster();
    const { text, steps = [] } = redis.run('use redis; partition c; set x 1; heal; wait 2s; play');
    expect(text).toMatch(/^\d\. +c caught up/m);
    expect(steps.at(-1)?.at).toBeGreaterThanOrEqual(2000);
  });
});
