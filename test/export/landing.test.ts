import '../harness/systems.ts';
import { expect, it } from 'vitest';
import { builtInLanding } from '../../src/book/landing.ts';
import { openSession } from '../../src/commands/index.ts';
import { encodeRunLink } from '../../src/reader/links/fragment.ts';
import { runLink } from '../../src/reader/links/run-link.ts';
import { systems } from '../../src/systems/index.ts';
import { findPlay } from '../../src/view/play/captions.ts';

const { description, cluster, scenarios } = builtInLanding();

/** Runs the commands as a link, and checks that each one was accepted. */
function follow(commands: readonly string[]) {
  const outputs: Parameters<Parameters<typeof runLink>[2]>[0][] = [];
  Array.from(runLink(openSession(), encodeRunLink(commands), (output) => outputs.push(output)));
  expect(outputs.flatMap(({ numbers = [] }) => numbers)).toEqual(commands.map((_, i) => i + 1));
  return outputs;
}

it('sets up the live cluster', () => {
  expect(follow(cluster)).toHaveLength(cluster.length);
});

it.each(scenarios)('ends the scenario $title in several steps of play', ({ commands }) => {
  expect(findPlay(follow(commands).at(-1)?.blocks ?? [])?.steps.length).toBeGreaterThan(2);
});

it('counts the systems that it does not name', () => {
  expect(description).toContain(`etcd, PostgreSQL, Cassandra, Kubernetes or one of ${systems.length - 4} other systems`);
});
