import '../harness/systems.ts';
import { expect, test } from 'vitest';
import { openSession } from '../../src/commands/index.ts';
import { runToCompletion } from '../../src/core/run-to-completion.ts';
import { runReaderLine } from '../../src/reader/playback/sandbox-command.ts';

test.each([
  ['use zookeeper', 'lock job', /lock acquired, token \d+/],
  ['use postgresql', 'promote b', /b promoted/],
  ['use etcd', 'kill a b', /a and b are down/],
  ['set seat free', 'set', /for example: set seat apple/],
  ['set seat free', 'raed', /For example: read seat/],
])('after `%s`, the book words `%s` as %s', (setup, line, expected) => {
  const session = openSession();
  runToCompletion(runReaderLine(session, setup, { trackedWrites: [] }));
  expect(JSON.stringify(runToCompletion(runReaderLine(session, line, { trackedWrites: [] })).blocks)).toMatch(expected);
});

test.each([
  ['cut b a', { from: 'a', to: 'b', oneWay: false }],
  ['cut b -> a', { from: 'b', to: 'a', oneWay: true }],
  ['disconnect b a', { from: 'a', to: 'b', oneWay: false }],
])('the overview names the link of `%s`', (line, link) => {
  const session = openSession();
  runToCompletion(runReaderLine(session, line, { trackedWrites: [] }));
  expect(session.overview().cutLinks).toEqual([link]);
});
