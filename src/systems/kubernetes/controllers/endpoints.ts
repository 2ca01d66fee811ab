import { getByKeys, podsOfApp } from '../client-go/indexer.ts';
import { getCached } from '../client-go/informer.ts';
import { type Endpoint, type Endpoints, objectNameOf, type Pod, type StoredObject } from '../objects.ts';
import type { KubeEffects } from '../types.ts';
import { type ControllerManagerState, sendControllerWrite } from './manager-state.ts';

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
  for (const { key, uid } of getByKeys(
    manager.informer,
    apps.map((app) => `endpoints/${app}`),
  ))
    if (!manager.informer.items.has(`services/${objectNameOf(key)}`))
      sendControllerWrite(manager, effects, { verb: 'delete', key, uid });
  for (const { key } of getByKeys(
    manager.informer,
    apps.map((app) => `services/${app}`),
  )) {
    const name = objectNameOf(key);
    const serving = podsOfApp(manager.informer, name).filter(({ object }) => object.ready);
    const ready = serving.filter(({ object }) => !object.deleting);
    const object: Endpoints =
      ready.length === 0 && serving.length > 0
        ? { pods: [], terminating: serving.map(toEndpoint) }
        : { pods: ready.map(toEndpoint) };
    const existing = getCached<Endpoints>(manager.informer, `endpoints/${name}`);
    if (JSON.stringify(existing?.object) !== JSON.stringify(object))
      sendControllerWrite(manager, effects, { verb: 'put', key: `endpoints/${name}`, object, rv: existing?.rv ?? 0 });
  }
}
