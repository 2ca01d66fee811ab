import { describe, expect, it } from 'vitest';
import { listStarterExamples, suggestFirstLine } from '../../src/commands/help/starter.ts';
import { openSession } from '../../src/commands/index.ts';
import type { Session } from '../../src/session/session.ts';
import { CONCEPT_NAMES } from '../../src/systems/concepts.ts';
import { systems } from '../../src/systems/index.ts';
import { render } from '../../src/view/render.ts';
import { executeVerbatim, openSeededSession } from '../harness/session-scripts.ts';

function start(cluster: string): Session {
  const session = openSession({ files: { read: () => '', write: () => ({}) } }) as Session;
  executeVerbatim(session, `use ${cluster}`);
  return session;
}

const rowsOf = (session: Session, line: string): readonly string[] =>
  executeVerbatim(session, line).flatMap(({ blocks }) => render(blocks, { width: 80, colour: false, ascii: false }));

function expectToRun(session: Session, line: string): void {
  const replies = executeVerbatim(session, line);
  expect(replies).toHaveLength(line.split(';').length);
  expect(replies.flatMap(({ problem }) => problem?.toString() ?? [])).toEqual([]);
  expect(session.expectations.failed).toBe(0);
}

const VARIANTS = [
  'riak datatype=counter',
  'riak datatype=set',
  'riak datatype=map',
  'etcd nodes=1',
  'mysql east west',
  'redis sentinel=true',
];

describe.each([...systems.map(({ name }) => name), ...CONCEPT_NAMES, ...VARIANTS])('on %s', (cluster) => {
  it('help fits 80x24, with its command, the line about the picture and the prompt', () => {
    expect(rowsOf(start(cluster), 'help').length).toBeLessThanOrEqual(21);
  });

  it('the examples of help run in order', () => {
    const session = start(cluster);
    for (const [command] of listStarterExamples(session)) expectToRun(session, command);
  });

  it('the opening line runs', () => {
    const session = start(cluster);
    expectToRun(session, suggestFirstLine(session));
  });
});

it('help in a lesson shows neither faults nor how the system fails over', () => {
  const session = openSeededSession('postgresql', 1);
  executeVerbatim(session, 'crash a; promote b; partition c');
  expect(rowsOf(session, 'help')).toEqual(rowsOf(openSeededSession('cassandra', 1), 'help'));
});

it('systems has one row for each', () => {
  expect(rowsOf(start('etcd'), 'systems')).toHaveLength(systems.length);
});

it('save leaves out look-ups, renumbers references and says how to use the file', () => {
  const session = start('etcd');
  executeVerbatim(session, 'help; systems; options; glossary quorum; legend; set x 1; why 7; expect op 7 ok');
  expect(session.recording().trimEnd().split('\n').slice(2)).toEqual(['set x 1', 'why 2', 'expect op 2 ok']);
  expect(rowsOf(session, 'save t.cap')).toContain('In the shell: cap-tutor run t.cap or cap-tutor present t.cap');
});

it('delay with one node asks for the other', () => {
  expect(String(start('etcd').parse('delay a 5s'))).toContain('delay needs two nodes');
});
