import '../harness/systems.ts';
import { expect, it } from 'vitest';
import { builtInLanding } from '../../src/book/landing.ts';
import { openSession } from '../../src/commands/index.ts';
import { runToCompletion } from '../../src/core/run-to-completion.ts';
import { encodeRunLink } from '../../src/reader/links/fragment.ts';
import { runLink } from '../../src/reader/links/run-link.ts';
import { takeSnapshot } from '../../src/reader/playback/record-run.ts';
import { playStory } from '../../src/reader/playback/story.ts';
import { commandButtonsFor } from '../../src/reader/wording/command-buttons.ts';
import { systems } from '../../src/systems/index.ts';
import { findPlay, titleAt } from '../../src/view/play/captions.ts';
import { executeLine } from '../harness/session-scripts.ts';

const { description, story, scenarios } = builtInLanding();

/** Runs the commands as a link, and checks that each one was accepted. */
function follow(commands: readonly string[]) {
  const outputs: Parameters<Parameters<typeof runLink>[2]>[0][] = [];
  Array.from(runLink(openSession(), encodeRunLink(commands), (output) => outputs.push(output)));
  expect(outputs.flatMap(({ numbers = [] }) => numbers)).toEqual(commands.map((_, i) => i + 1));
  return outputs;
}

it('tells a story that the simulator bears out', () => {
  const commands = story.steps.flatMap((step) => step.commands);
  expect(follow(commands)).toHaveLength(commands.length);
  const session = openSession();
  const { steps } = runToCompletion(playStory(session, story));
  expect(steps[2].messages.filter(({ lostAt }) => lostAt !== undefined)).toMatchObject([{ from: 'a', to: 'c' }]);
  expect(steps[2].cluster.nodes.map(({ values }) => values[0].value)).toEqual(['45', '45', '40']);
  expect(session.runHistory().rows.at(-1)).toMatchObject({ node: 'c', value: '40', stale: true });
});

it('keeps the outcome of a scenario out of its title until the last step', () => {
  const play = findPlay(follow(scenarios[0].commands).at(-1).blocks);
  expect(play.steps.filter(({ caption }) => caption.includes('pre-vote'))).toHaveLength(1);
  expect(play.steps.map((_, step) => titleAt(play, step)).slice(-2)).toEqual([
    'Election',
    'c was elected leader for term 3',
  ]);
});

it('reports nothing of a scenario until its replay is ready', () => {
  const outputs = [];
  for (const _ of runLink(openSession(), encodeRunLink(scenarios[0].commands), (output) => outputs.push(output)))
    expect(outputs).toEqual([]);
  expect(outputs).toHaveLength(scenarios[0].commands.length);
});

it.each(systems.map(({ name }) => name))('offers a write and a read that work on %s', (system) => {
  const session = openSession({ system });
  for (const index of [0, 1, 0, 1]) {
    const command = commandButtonsFor({ link: { snapshot: takeSnapshot(session) } })[index];
    const [reply] = executeLine(session, command);
    expect([command, reply.problem, reply.rows.at(-1).outcome]).toEqual([command, undefined, 'ok']);
  }
});

it.each(scenarios)('ends the scenario $title in several steps of play', ({ commands }) => {
  expect(findPlay(follow(commands).at(-1)?.blocks ?? [])?.steps.length).toBeGreaterThan(2);
});

it('counts the systems that it does not name', () => {
  expect(description, 'update the count in chapters/landing.yaml').toContain(
    `etcd, PostgreSQL, Cassandra, Kubernetes or one of ${systems.length - 4} other systems`,
  );
});
