import type { MachineId } from '../../../core/ids.ts';
import type { Node, Pod, StoredObject } from '../objects.ts';
import { objectNameOf } from '../objects.ts';
import { rules } from '../rules.ts';
import type { KubeEffects, KubeEnv } from '../types.ts';
import { classifyDisruption, tolerationOf } from './node-lifecycle.ts';

/**
 * Records which eviction rule applies to the result of a read. It is derived from the stored
 * objects, because the controller's own decision may fall in an untraced part of a long wait.
 */
export function explainNodeHealth(
  env: KubeEnv,
  effects: KubeEffects,
  objects: ReadonlyMap<string, StoredObject>,
  read: readonly StoredObject[],
): void {
  if (effects.because === undefined) return;
  const { names, graceUs } = env.config;
  const workers = names.flatMap((name, at) => {
    const node = objects.get(`nodes/${name}`)?.object as Node | undefined;
    return node === undefined ? [] : [{ at, node }];
  });
  const keys = new Set(read.map(({ key }) => key));
  const isRead = (key: string, { owner }: Pod): boolean =>
    keys.has(key) || keys.has(owner) || keys.has(`endpoints/${objectNameOf(owner)}`);
  const pods = [...objects.values()].flatMap(({ key, object }) =>
    key.startsWith('pods/') && isRead(key, object as Pod) ? [object as Pod] : [],
  );
  const unhealthy = workers.filter(({ node }) => node.ready !== 'True');
  const isShown = (at: MachineId): boolean => keys.has(`nodes/${names[at]}`) || pods.some((pod) => pod.at === at);
  const shown = unhealthy.find(({ at }) => isShown(at));
  if (shown === undefined) return;
  const { at: worker, node } = shown;
  const hosted = pods.filter((pod) => pod.at === worker);
  const evictedAfterUs = hosted.find((pod) => pod.evictedAfterUs !== undefined)?.evictedAfterUs;
  const { all, most } = classifyDisruption(unhealthy.length, workers.length);
  const listsWorkers = read.some(({ key }) => key.startsWith('pods/') || key.startsWith('nodes/'));
  const scope = { call: effects.op, ...(listsWorkers ? { notReady: shown.at } : {}) };
  const facts = {
    ...scope,
    worker,
    unreachable: worker,
    grace: graceUs,
    limit: evictedAfterUs ?? tolerationOf(env.config, node),
  };
  if (evictedAfterUs !== undefined) effects.because(rules.tolerationExpired, facts);
  else if (hosted.length > 0 && hosted.every(({ deleting }) => deleting)) effects.because(rules.nothingToEvict, facts);
  else if (all || (most && !node.unreachable))
    effects.because(rules.evictionsSuspended, {
      ...scope,
      share: all ? 'all workers' : 'at least 55% of the workers',
      unreachable: unhealthy.map(({ at }) => at),
    });
  else effects.because(node.ready === 'False' ? rules.runtimeDown : rules.heartbeatsMissed, facts);
}
