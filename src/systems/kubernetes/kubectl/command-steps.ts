import type { Outcome } from '../../../sim/process.ts';
import { errorMessages } from '../errors.ts';
import { type Node, objectNameOf, type Pod, type StoredObject, type Workload } from '../objects.ts';
import type { ApiReply, ApiRequest } from '../types.ts';
import { explainListing } from './explain-listing.ts';
import { buildResourceTable, DEFAULT_IMAGE, formatWorkloadSpec } from './output-tables.ts';
import { isWorkload, type ResourceType, resourceTypes } from './resource-types.ts';
import {
  type KubectlEffects,
  type KubectlEnv,
  type KubectlState,
  type KubectlTask,
  kubectlRules,
  kubectlTimers,
} from './state.ts';

// A command is a sequence of steps, each of which is one request. Steps in brackets are skipped if not needed:
//
//   get                 read
//   apply               read, check-service, [write], [create-service]
//   scale               read, write
//   replace             [read], write
//   cordon, uncordon    read, [write]
//   delete              write, [watch]
//   drain               read, [write], list-pods, evict for each pod, [watch]
//   nslookup, curl      resolve, and for curl then visit; client.ts handles both
//
// A step can be repeated: `read` tries a StatefulSet if there is no such Deployment, and a conflict leads back to
// `read` unless the command is a conditional `replace`.
//
// client.ts sends what `buildApiRequest` returns, and passes the reply to `handleApiReply`. That function, and the
// others that return `Outcome | undefined`, either end the command with an outcome, or leave the next step in
// `task.step`.
//
// The task (state.ts) also carries `item`, the object as the command read it, and `note`, the output so far.
// `manifests` outlives the command: like a saved file, it has a workload as this client's last `get NAME` showed it.

/**
 * Most commands read the object first. `delete` does not, nor does `replace` if this client has
 * already read the object.
 */
export function chooseFirstStep({ manifests }: KubectlState, task: KubectlTask): void {
  const { verb, name } = task.request;
  if (verb === 'curl' || verb === 'nslookup') {
    task.step = 'resolve';
  } else if (verb === 'delete') {
    task.step = 'write';
  } else if (verb === 'replace') {
    const resources = task.request.resource === undefined ? ['deployments', 'statefulsets'] : [task.resource];
    const resource = resources.find((candidate) => manifests.has(`${candidate}/${name}`));
    if (resource === undefined) return;
    task.item = manifests.get(`${resource}/${name}`);
    task.step = 'write';
    task.resource = resource;
  }
}

/** Builds the API request for the task's current step. */
export function buildApiRequest(effects: KubectlEffects, task: KubectlTask): ApiRequest {
  const { request } = task;
  const { name } = request;
  const key = task.item?.key ?? `${task.resource}/${name}`;
  switch (task.step) {
    case 'read': {
      const isGet = request.verb === 'get';
      return {
        verb: 'get',
        key: name === '' ? task.resource : key,
        rv: isGet ? request.rv : undefined,
        isShown: isGet,
        isLookup: !isGet,
      };
    }
    case 'check-service':
      return { verb: 'get', key: `services/${name}`, isLookup: true };
    case 'create-service':
      return { verb: 'put', key: `services/${name}`, object: { ip: clusterIpOf(name) }, rv: 0 };
    case 'list-pods':
      return { verb: 'get', key: 'pods', isLookup: true };
    case 'evict':
      return { verb: 'delete', key: task.podsToEvict[0]?.key ?? '', force: request.force };
    case 'watch':
      return { verb: 'watch', of: task.podsToAwait };
    default:
      return buildWrite(effects, task, key);
  }
}

function buildWrite(effects: KubectlEffects, task: KubectlTask, key: string): ApiRequest {
  const { verb, force, rv } = task.request;
  if (verb === 'delete') return { verb: 'delete', key, force };
  if (verb === 'cordon' || verb === 'drain' || verb === 'uncordon')
    return { verb: 'patch', key, fields: { cordoned: verb !== 'uncordon' } };

  const object = mergeSpec(task);
  effects.recordWriteValue(formatWorkloadSpec(object));
  // The real API server merges a patch and retries on a conflict. Here the client does, so that the
  // history records the value written.
  return { verb: 'put', key, object, rv: rv ?? task.item?.rv ?? 0 };
}

function mergeSpec({ item, request }: KubectlTask): Workload {
  return { replicas: 1, image: DEFAULT_IMAGE, ...(item?.object as Workload | undefined), ...request.fields };
}

/** Hashes a Service name to a cluster IP in kubeadm's default Service range. */
function clusterIpOf(name: string): string {
  let sum = 4;
  for (const letter of name) sum = (sum * 31 + letter.charCodeAt(0)) % 65_000;
  return `10.96.${sum >> 8}.${sum & 255}`;
}

export function handleApiReply(
  env: KubectlEnv,
  state: KubectlState,
  effects: KubectlEffects,
  task: KubectlTask,
  reply: ApiReply,
): Outcome | undefined {
  const { qualified } = resourceOf(task);
  const { verb, name } = task.request;
  switch (reply.kind) {
    case 'items':
      return onItems(env, state, effects, task, reply.items);
    case 'written': {
      // For `why`: an `apply` succeeds although the object has changed since this client's last `get`.
      const readRv = state.manifests.get(task.item?.key ?? '')?.rv;
      const hadOutdatedCopy = task.step === 'write' && readRv !== undefined && readRv !== task.item?.rv;
      if (hadOutdatedCopy && verb === 'apply') effects.because?.(kubectlRules.mergedIntoCurrent, { verb });
      explainDeletion(effects, task, reply.rv);
      return onWritten(effects, task);
    }
    // Another client created the object between this command's read and its write.
    case 'exists':
      return task.step === 'create-service' ? succeed(task) : retryFromRead(effects, task);
    case 'conflict': {
      // `replace` is unconditional unless it has a resourceVersion, as an option or from an earlier `get`.
      const isConditional =
        verb === 'replace' && (task.request.rv !== undefined || state.manifests.has(task.item?.key ?? ''));
      return isConditional
        ? { status: 'fail', error: errorMessages.conflict(qualified, name) }
        : retryFromRead(effects, task);
    }
    // The object is gone. That is all that an eviction wants, and `apply` can create the object again.
    case 'not-found':
      if (task.step === 'evict') return onEvicted(effects, task);
      return verb === 'apply' ? retryFromRead(effects, task) : failNotFound(effects, task);
    case 'failed':
      return describeFailure(task, reply);
    case 'too-many-requests':
      return { status: 'fail', error: errorMessages.noCache };
    // A later message of the watch.
    case 'news':
      return onPodsChanged(effects, task, reply.items);
  }
}

/** Records which command marked a pod for deletion, for a later listing that still shows the pod. */
function explainDeletion(
  effects: KubectlEffects,
  { step, resource, request, podsToEvict }: KubectlTask,
  rv: number,
): void {
  const { op } = effects;
  const [evicted] = podsToEvict;
  if (step === 'evict' && evicted !== undefined && request.force)
    effects.because?.(kubectlRules.forceDeleted, { op, newestPod: objectNameOf(evicted.key) });
  else if (step === 'evict' && evicted !== undefined && !(evicted.object as Pod).deleting)
    effects.because?.(kubectlRules.drained, { op, pod: objectNameOf(evicted.key), podUid: evicted.uid });
  else if (request.verb === 'delete' && resource === 'pods' && !request.force)
    effects.because?.(kubectlRules.deletionRequested, { op, pod: request.name, podRevision: rv });
}

function onItems(
  env: KubectlEnv,
  state: KubectlState,
  effects: KubectlEffects,
  task: KubectlTask,
  items: readonly StoredObject[],
): Outcome | undefined {
  switch (task.step) {
    case 'watch': {
      // A watch begins with a list. A pod that is not in it has already gone.
      const awaited = task.podsToAwait.map((key) => [key, items.find((item) => item.key === key) ?? null] as const);
      return onPodsChanged(effects, task, awaited);
    }
    case 'check-service':
      return onServiceChecked(effects, task, items.length > 0);
    case 'list-pods':
      return startEvictions(env, task, items);
    default:
      return task.request.verb === 'get'
        ? finishGet(env, state, effects, task, items)
        : prepareWrite(effects, task, items);
  }
}

/** `definite` means that nothing was written. An empty text means that a read ran into the server's deadline. */
function describeFailure(
  task: KubectlTask,
  { reason, text, definite }: Extract<ApiReply, { kind: 'failed' }>,
): Outcome {
  const status = definite && reason !== 'Timeout' ? 'fail' : 'unknown';
  if (text !== '') return { status, error: errorMessages.server(reason, text) };

  const readsPods = task.step === 'list-pods' || task.step === 'watch';
  const target = readsPods ? 'pods' : `${resourceOf(task).qualified} ${task.request.name}`.trim();
  return { status, error: errorMessages.deadline(`get ${target}`) };
}

function resourceOf({ resource }: KubectlTask): ResourceType {
  const found = resourceTypes.find(({ plural }) => plural === resource);
  if (found === undefined) throw new Error(`unknown resource ${resource}`);
  return found;
}

function succeed({ note, request, item }: KubectlTask): Outcome {
  // A `replace` is conditional on the version of `item`, unless the user has named another.
  const isConditional = request.verb === 'replace' && item !== undefined && (request.rv ?? item.rv) === item.rv;
  return { status: 'ok', note, ...(isConditional && { replaced: formatWorkloadSpec(item.object as Workload) }) };
}

function retryFromRead(effects: KubectlEffects, task: KubectlTask): undefined {
  effects.because?.(kubectlRules.conflictRetried, {});
  task.item = undefined;
  task.step = 'read';
}

function failNotFound(effects: KubectlEffects, task: KubectlTask): Outcome {
  const { kind, qualified } = resourceOf(task);
  effects.because?.(kubectlRules.absent, { node: task.at, what: `${kind} ${task.request.name}` });
  return { status: 'fail', error: errorMessages.notFound(qualified, task.request.name) };
}

/** The object that the command names, among those that were read. */
const findNamed = ({ resource, request }: KubectlTask, items: readonly StoredObject[]): StoredObject | undefined =>
  items.find(({ key }) => key === `${resource}/${request.name}`);

function finishGet(
  env: KubectlEnv,
  { manifests }: KubectlState,
  effects: KubectlEffects,
  task: KubectlTask,
  items: readonly StoredObject[],
): Outcome {
  const { name, output, rv } = task.request;
  const item = findNamed(task, items);
  if (name !== '' && item === undefined) return failNotFound(effects, task);
  const isTracing = effects.because !== undefined;
  const isLinearizable = rv === undefined;
  if (isTracing && isLinearizable) explainListing(env, effects, task.resource, items);

  const rows = buildResourceTable(task.resource, items, env.config.names, output === 'wide');
  const table = output === 'name' ? rows.map((row) => ({ name: `${qualifiedKindOf(task)}/${row['name']}` })) : rows;
  if (table.length === 0) return { status: 'ok', table, note: 'No resources found in default namespace.' };
  if (item === undefined || !isWorkload(resourceOf(task))) return { status: 'ok', table };

  manifests.set(item.key, item);
  return {
    status: 'ok',
    value: formatWorkloadSpec(item.object as Workload),
    table,
    note: `resourceVersion ${item.rv}`,
  };
}

/** Chooses the next step of a write, once its object has been read. */
function prepareWrite(effects: KubectlEffects, task: KubectlTask, items: readonly StoredObject[]): Outcome | undefined {
  const { verb, resource } = task.request;
  const item = findNamed(task, items);
  if (item === undefined) {
    if (resource === undefined && task.resource === 'deployments') {
      // The command named no resource type and there is no such Deployment, so try a StatefulSet.
      task.resource = 'statefulsets';
      return undefined;
    }
    // There is no such object. If no type was named, it is created, or reported as missing, as a Deployment.
    task.resource = resource ?? 'deployments';
    if (verb !== 'apply') return failNotFound(effects, task);
  }

  // `cordon`, `uncordon` and `drain` skip the write if the Node is as they want it. Only `drain` then goes on.
  const node = task.resource === 'nodes' ? (item?.object as Node | undefined) : undefined;
  const shouldBeCordoned = verb !== 'uncordon';
  if (node?.cordoned === shouldBeCordoned) {
    task.note = formatAction(task, shouldBeCordoned ? 'already cordoned' : 'already uncordoned');
    task.step = 'list-pods';
    return verb === 'drain' ? undefined : succeed(task);
  }

  task.item = item;
  task.step = verb === 'apply' ? 'check-service' : 'write';
  return undefined;
}

/**
 * `apply` creates the Service whenever it is missing: it may have been deleted, or an earlier
 * attempt may have failed halfway.
 */
function onServiceChecked(effects: KubectlEffects, task: KubectlTask, hasService: boolean): Outcome | undefined {
  task.hasService = hasService;
  const current = task.item?.object as Workload | undefined;
  const isUnchanged = current !== undefined && formatWorkloadSpec(mergeSpec(task)) === formatWorkloadSpec(current);
  if (!isUnchanged) {
    task.step = 'write';
    return undefined;
  }

  effects.because?.(kubectlRules.unchanged, {});
  task.note = formatAction(task, 'unchanged');
  task.step = 'create-service';
  return hasService ? succeed(task) : undefined;
}

const PAST_TENSE: Readonly<Record<string, string>> = {
  apply: 'configured',
  replace: 'replaced',
  scale: 'scaled',
  drain: 'cordoned',
};

function onWritten(effects: KubectlEffects, task: KubectlTask): Outcome | undefined {
  const { verb } = task.request;
  if (task.step === 'evict') return onEvicted(effects, task);
  if (task.step === 'create-service') return succeed(task);
  if (verb === 'delete') return onDeleted(effects, task);

  task.note = formatAction(task, task.item === undefined ? 'created' : (PAST_TENSE[verb] ?? `${verb}ed`));
  if (verb === 'drain') task.step = 'list-pods';
  else if (verb === 'apply' && !task.hasService) task.step = 'create-service';
  else return succeed(task);
  return undefined;
}

function onEvicted(effects: KubectlEffects, task: KubectlTask): Outcome | undefined {
  task.podsToEvict = task.podsToEvict.slice(1);
  return task.podsToEvict.length > 0 ? undefined : awaitPods(effects, task);
}

function onDeleted(effects: KubectlEffects, task: KubectlTask): Outcome | undefined {
  const { name, force } = task.request;
  const namespace = task.resource === 'nodes' ? '' : ' from default namespace';
  task.note = `${qualifiedKindOf(task)} "${name}" ${force ? 'force deleted' : 'deleted'}${namespace}`;

  if (task.resource === 'pods') {
    if (force) effects.because?.(kubectlRules.forceDeleted, { newestPod: name, op: effects.op });
    else task.podsToAwait = [`pods/${name}`];
  }
  return awaitPods(effects, task);
}

/** Ends the command, unless it has to wait until pods are gone. */
function awaitPods(effects: KubectlEffects, task: KubectlTask): Outcome | undefined {
  const { waitUs } = task.request;
  if (waitUs === undefined || task.podsToAwait.length === 0) return succeed(task);

  // The request timeout does not limit the wait.
  effects.cancel(kubectlTimers.timeout, effects.op);
  if (waitUs > 0) effects.timer(kubectlTimers.timeout, effects.op, waitUs, waitUs);
  task.step = 'watch';
  return undefined;
}

/** A pod with the same name that is not terminating is a replacement, so the deleted one is gone. */
function onPodsChanged(
  effects: KubectlEffects,
  task: KubectlTask,
  changes: readonly (readonly [key: string, item: StoredObject | null])[],
): Outcome | undefined {
  for (const [key, item] of changes) {
    const pod = item?.object as Pod | undefined;
    if (pod?.deleting === true) {
      effects.because?.(kubectlRules.awaitingPods, { pod: objectNameOf(key), at: pod.at });
      effects.awaits?.(effects.op, { need: 1, of: [pod.at], have: [], what: 'confirmation that the pod had stopped' });
    } else task.podsToAwait = task.podsToAwait.filter((awaited) => awaited !== key);
  }
  if (task.podsToAwait.length > 0) return undefined;
  return {
    status: 'ok',
    note: task.request.verb === 'drain' ? `${task.note}, ${formatAction(task, 'drained')}` : task.note,
  };
}

/** Gives up waiting. The pods stay marked for deletion. */
export function failWait(effects: KubectlEffects, { request, podsToAwait }: KubectlTask): Outcome {
  const pods = podsToAwait.map(objectNameOf);
  effects.because?.(kubectlRules.waitTimedOut, { pod: pods.join(', '), limit: request.waitUs ?? 0 });
  const error = request.verb === 'drain' ? errorMessages.drainTimeout(pods) : errorMessages.deleteTimeout(request.name);
  return { status: 'unknown', error };
}

/** Starts evicting a drained node's pods. */
function startEvictions(env: KubectlEnv, task: KubectlTask, items: readonly StoredObject[]): Outcome | undefined {
  const at = env.config.names.indexOf(task.request.name);
  task.podsToEvict = items.filter(({ object }) => (object as Pod).at === at);
  if (task.podsToEvict.length === 0) return { status: 'ok', note: formatAction(task, 'drained') };
  task.podsToAwait = task.podsToEvict.map(({ key }) => key);
  task.step = 'evict';
  task.note += `, evicting pod ${task.podsToEvict.map(({ key }) => objectNameOf(key)).join(', ')}`;
  return undefined;
}

/** Returns the type name that kubectl prints, such as `deployment.apps` or `pod`. */
function qualifiedKindOf(task: KubectlTask): string {
  const { kind, plural, qualified } = resourceOf(task);
  return `${kind.toLowerCase()}${qualified.slice(plural.length)}`;
}

/** Formats a line of kubectl output such as `deployment.apps/web configured`. */
function formatAction(task: KubectlTask, action: string): string {
  return `${qualifiedKindOf(task)}/${task.request.name} ${action}`;
}
