import { expect, it } from 'vitest';
import { openSession } from '../../src/commands/index.ts';
import { faultIntervalsOf } from '../../src/session/fault-intervals.ts';
import { executeVerbatim } from '../harness/session-scripts.ts';

const SECOND = 1_000_000;

it.each([
  ['pause c 2s; wait 5s', 2 * SECOND],
  ['pause c 9s; wait 1s', Number.POSITIVE_INFINITY],
  ['pause c 9s; wait 1s; resume c; wait 9s', SECOND],
  ['pause b c; wait 1s; resume b; wait 2s; resume c', 3 * SECOND],
  ['pause c; wait 1s; resume; wait 5s', SECOND],
  ['pause c; wait 1s; crash c', SECOND],
  ['pause c; wait 1s; pause c 1ms; wait 5s', SECOND],
  ['pause c; wait 1s; restart c; wait 5s', SECOND],
  ['pause c; wait 1s; pause b; wait 5s', Number.POSITIVE_INFINITY],
  ['pause c; crash b; wait 1s; restart; wait 5s', Number.POSITIVE_INFINITY],
])('ends the first pause of "%s" at %d', (line, toUs) => {
  const session = openSession();
  executeVerbatim(session, line);
  expect(faultIntervalsOf(session)[0]).toMatchObject({ fromUs: 0, toUs });
});

it.each([
  ['partition c; wait 1s; heal c; wait 1s', ['partition c: 0 to 1']],
  ['partition c; wait 1s; heal a c; wait 1s', ['partition c: 0 to Infinity']],
  ['partition c; wait 1s; heal a c; wait 1s; heal b c', ['partition c: 0 to 2']],
  ['cut c; wait 1s; heal a c; wait 1s; heal b c', ['cut c: 0 to 2']],
  ['cut a b; wait 1s; heal a -> b', ['cut a b: 0 to Infinity']],
  [
    'cut a b; partition a; wait 1s; partition c',
    ['cut a b: 0 to Infinity', 'partition a: 0 to 1', 'partition c: 1 to Infinity'],
  ],
  ['delay a b 5ms; wait 1s; delay b a 9ms', ['delay a b 5ms: 0 to 1', 'delay b a 9ms: 1 to Infinity']],
  ['loss a b 20%; wait 1s; loss a b 0%', ['loss a b 20%: 0 to 1']],
  ['crash b c; wait 1s; restart b; wait 1s; restart c', ['crash b c: 0 to 2']],
  ['crash c; wait 1s; powerloss c; wait 1s; restart c', ['crash c: 0 to 1', 'powerloss c: 1 to 2']],
  ['pause c 1s; wait 3s; crash b', ['pause c 1s: 0 to 1', 'crash b: 3 to Infinity']],
  ['pause you; wait 1s; resume you', ['pause you: 0 to 1']],
  ['use kubernetes cp1 n1; powerloss n1; wait 1s; restart n1', ['powerloss n1: 0 to 1']],
  ['use postgresql; wipe c; wait 1s; follow c a', ['wipe c: 0 to 1']],
  ['crash c; wait 1s; restart c; undo', ['crash c: 0 to Infinity']],
  ['pause c 3s; wait 4s; rewind 2s', ['pause c 3s: 0 to Infinity']],
  ['crash c; use redis', []],
  ['restart c', []],
])('draws the faults that were in effect during "%s"', (line, expected) => {
  const session = openSession();
  executeVerbatim(session, line);
  const toSeconds = (us: number): number => Math.round(us / SECOND);
  expect(
    faultIntervalsOf(session).map(({ label, fromUs, toUs }) => `${label}: ${toSeconds(fromUs)} to ${toSeconds(toUs)}`),
  ).toEqual(expected);
});
