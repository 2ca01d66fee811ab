import { expect, it } from 'vitest';
import { takeSnapshot } from '../../src/reader/playback/record-run.ts';
import { requestsFor } from '../../src/reader/wording/suggestions.ts';
import { nodeActions } from '../../src/view/cluster/stage-actions.ts';
import { buildStageModel } from '../../src/view/cluster/stage-model.ts';
import { executeLine, openSeededSession } from '../harness/session-scripts.ts';
import { systems } from '../harness/systems.ts';

it.each(systems.map(({ name }) => name))('the menu of every node of %s offers only valid commands', (system) => {
  const session = openSeededSession(system, 1);
  for (const i of buildStageModel(session.overview()).nodes.keys()) {
    // The second round reconnects and restarts the node.
    for (let round = 0; round < 2; round++) {
      const model = buildStageModel(session.overview());
      for (const { command } of nodeActions(model, model.nodes[i], requestsFor(takeSnapshot(session))))
        expect(executeLine(session, command)[0].problem, command).toBeUndefined();
    }
    expect(session.overview().sides).toHaveLength(1);
  }
});

function isolateAfter(faults: string, hasGoal: boolean) {
  const session = openSeededSession('etcd', 1);
  executeLine(session, faults);
  const model = buildStageModel(session.overview());
  const [{ command }] = nodeActions(model, model.nodes[0], undefined, hasGoal);
  executeLine(session, command);
  return [command, session.overview().sides.map((side) => side.join(''))];
}

it('isolates a node without reconnecting others', () => {
  expect(isolateAfter('settle', false)).toEqual(['partition a', ['a', 'bc']]);
  expect(isolateAfter('partition a b', false)).toEqual(['cut a', ['a', 'b', 'c']]);
  expect(isolateAfter('partition c; heal a c', false)).toEqual(['cut a', ['a', 'b', 'c']]);
});

it.each(['cut a c', 'partition b'])('isolates with a partition while a goal is open, even after %s', (faults) => {
  expect(isolateAfter(faults, true)).toEqual(['partition a', ['a', 'bc']]);
});
