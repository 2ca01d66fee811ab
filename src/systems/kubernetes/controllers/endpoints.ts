import { getByApps, podsOfApp } from '../client-go/indexer.ts';
import { type Endpoint, type Endpoints, objectNameOf, type Pod, type StoredObject } from '../objects.ts';
import type { KubeEffects } from '../types.ts';
import { type ControllerManagerState, putIfChanged, sendControllerWrite } from './manager-state.ts';

const toEndpoint = ({ key, object }: StoredObject<Pod>): Endpoint => ({ pod: objectNameOf(key), at: object.at });

/**
 * The EndpointSlice controller: sets a Service's endpoints to the ready pods of the workload with
 * the same name.
 */
export function reconcileEndpoints(
  manager: ControllerManagerState,
  effects: KubeEffects,
  apps: readonly string[],
): void {
  const { informer } = manager;
  for (const { key, uid } of getByApps(informer, 'endpoints', apps)) {
    const hasService = informer.items.has(`services/${objectNameOf(key)}`);
    if (!hasService) sendControllerWrite(manager, effects, { verb: 'delete', key, uid });
  }

  for (const { key } of getByApps(informer, 'services', apps)) {
    const app = objectNameOf(key);
    putIfChanged(manager, effects, `endpoints/${app}`, endpointsOf(podsOfApp(informer, app)));
  }
}

/** A terminating pod can still serve, but is listed only if no other pod is ready. */
function endpointsOf(pods: readonly StoredObject<Pod>[]): Endpoints {
  const serving = pods.filter(({ object }) => object.ready);
  const ready = serving.filter(({ object }) => !object.deleting);
  if (ready.length === 0 && serving.length > 0) return { pods: [], terminating: serving.map(toEndpoint) };
  return { pods: ready.map(toEndpoint) };
}
