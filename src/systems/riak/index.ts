import { clientRules, clientTimers } from '../../protocols/client-library.ts';
import { DottedCrdt, itemsOfKind } from '../../protocols/crdt.ts';
import { crdtMergeExplanations } from '../../protocols/crdt-merge-explanations.ts';
import { quorumClientRules } from '../../protocols/quorum/client.ts';
import { describeQuorumMessage } from '../../protocols/quorum/message-labels.ts';
import { primaryReplicasOf } from '../../protocols/quorum/preference-list.ts';
import { quorumRules } from '../../protocols/quorum/rules.ts';
import {
  decodeCart,
  formatValueOrCart,
  type StoredValue,
  toClientValue,
  toReadResult,
} from '../../protocols/quorum/shopping-cart.ts';
import { type QuorumMessage, quorumTimers } from '../../protocols/quorum/types.ts';
import { formatActor, formatVersionVector } from '../../protocols/version-vector.ts';
import { SYSTEM_CATALOG } from '../catalog.ts';
import { inspectQuorumNode, type ReplicaValueView } from '../helpers.ts';
import type { System } from '../system.ts';
import { riakClient, riakClientRules } from './client.ts';
import { alternatives, operations } from './operations.ts';
import { configure, describeWriteOrder, options, type RiakConfig } from './options.ts';
import { crdtValueOf, latestSibling, type RiakPut, siblingsOf } from './riak-object.ts';
import { probeCopy, server } from './store.ts';

/** Riak KV 2.2, an open-source store based on Dynamo's design. */
export const riak: System = {
  ...SYSTEM_CATALOG.riak,
  modelNotes: [
    'Modelled on Riak KV 2.2.3 and the source of riak_kv and riak_core. Each key has `n_val` replicas on a ' +
      'ring; a read waits for `r` of them and a write for `w`. Fallbacks replace primaries that are down (one ' +
      'node can host several) and hand off their data later. `pr` and `pw` count only primaries. The coordinator ' +
      'writes locally first. Read repair and anti-entropy update replicas that missed a write.',
    'The defaults are those of a typed bucket (one under a bucket type that you create). An untyped bucket has ' +
      '`allow_mult=false dvv_enabled=false`, and silently drops all but the latest of concurrent writes.',
    '`set` sends the causal context of your last fetch. Without a fetch there is no context, so the old and ' +
      'new values become siblings. Dotted version vectors record which write created each sibling. ' +
      'Plain vectors (`dvv_enabled=false`) do not, so siblings accumulate. With `allow_mult=false`, only the ' +
      'value with the latest timestamp is returned. A node that has handed off or deleted a key writes it again ' +
      'under a new vector entry, such as `d.1` (an actor epoch).',
    '`delete` without a causal context reads first, and writes no tombstone if the key is not found. A ' +
      'tombstone is removed 3 s after a read or delete finds it on every primary (`delete_mode`), so a fallback ' +
      'that returns later can restore the deleted value. Riak returns a tombstone that is concurrent with a ' +
      'value as a sibling; the simulated client hides it, even with `merge=none`.',
    '`append` and `remove` work on shopping carts: plain objects whose siblings the client merges by union ' +
      '(`merge=none` shows the siblings). With `datatype=set` they operate on an add-wins set. `add` updates a ' +
      'counter in any bucket that allows siblings, as in Riak 1.4 and later. To use its key for a plain object, or the reverse, delete it first.',
    'With `datatype=map`, a key has fields that merge according to their type: the later timestamp wins for ' +
      'registers, and `enable` wins for flags. `remove` removes only the updates that you fetched; concurrent ' +
      'updates to the field survive. `check` does not support maps.',
    'A crash is detected immediately, but Erlang takes 45 to 75 s to detect a partition (`net_ticktime`). ' +
      'Until then, requests that need the other side end with `{error,timeout}` after 60 s, and their partial ' +
      'writes are not rolled back.',
    'Each node has one position on the ring instead of a share of 64 vnodes. Keys are hashed with Murmur3, and ' +
      'writes are flushed before they are acknowledged, which Riak 2.2 does not do by default. ' +
      'The simulated client lowers `dw` ' +
      'along with `w`; a client that sends only `w=1` still waits for the bucket’s `dw=quorum`. Not modelled: ' +
      'nested maps, removal from a set inside a map, HyperLogLogs, vector pruning, strong consistency, search, ' +
      'membership changes, the limits of 100 siblings and 50 MB per object (beyond which Riak rejects a write), ' +
      'the limit of one anti-entropy tree built per node and hour.',
  ],
  hasLeader: false,
  writeOrder: (config) => describeWriteOrder(config as RiakConfig),
  rejoinDelayUs: 5000,
  options,
  operations,
  guarantees: [{ model: 'convergence', with: '' }],
  rules: [
    ...Object.values(crdtMergeExplanations),
    ...Object.values(quorumClientRules),
    ...Object.values(riakClientRules),
    ...Object.values(quorumRules),
    ...Object.values(clientRules),
  ],
  program: {
    processes: [
      { name: 'riak', process: server, timers: quorumTimers, silenceUs: (config) => (config as RiakConfig).silenceUs },
    ],
    client: { name: 'client', process: riakClient, timers: clientTimers },
    periodUs: 15_000_000,
    describe: describeMessage,
    decodeValues: (part) =>
      part instanceof DottedCrdt ? [{ value: crdtValueOf(part) }, ...siblingsOf(part)] : decodeCart(part),
  },
  configure,
  inspect: (machine, config, _all, nowUs, filter) =>
    inspectQuorumNode(machine, 'riak', nowUs, filter, (object: DottedCrdt) =>
      toValueView(object, config as RiakConfig),
    ),
  probeCopy,
  keepsConcurrentWrites: (config) => (config as RiakConfig).allowMult,
  replicationFactor: (config) => (config as RiakConfig).n,
  owners: (key, config) => [...new Set(primaryReplicasOf(config as RiakConfig, key))],
  consistencyOptions: [{ pw: 'quorum' }, { pr: 'quorum' }],
  alternatives,
  notableDefaults: [
    {
      option: 'allow_mult',
      rules: ['versions', 'blindVersions'],
      unless: ['last_write_wins', 'datatype'],
      consequence: 'siblings stay until a client resolves them',
    },
    { option: 'allow_mult', value: 'false', rules: ['latest'], consequence: 'a read returns only one sibling' },
    { option: 'last_write_wins', value: 'true', rules: ['latest'], consequence: 'a read returns only one sibling' },
    {
      option: 'dvv_enabled',
      value: 'false',
      rules: ['versions'],
      consequence: 'even a value that a writer had read can remain a sibling',
    },
    {
      option: 'merge',
      rules: ['cartsMerged'],
      when: 'stale',
      consequence: 'an item stays if any sibling has it, even after a removal',
    },
    {
      option: 'notfound_ok',
      rules: ['keyNotFound', 'emptyFallback'],
      when: 'stale',
      consequence: 'a "not found" response counts towards the quorum',
    },
    { option: 'net_ticktime', whenSet: true, rules: ['failureUndetected', 'markedDown'] },
    {
      option: 'delete_mode',
      whenSet: true,
      rules: ['purged', 'resurrected'],
      consequence: 'a tombstone is removed that soon after every primary has it',
    },
  ],
  configurations: [
    {
      with: '',
      abadi: 'PA/EL',
      note: 'r and w are majorities, so they overlap when nothing fails. During a partition, fallbacks count too.',
    },
    { with: 'r=1 w=1', abadi: 'PA/EL' },
    { with: 'pr=2 pw=2' },
  ],
};

/** How `state` shows one key: the value that a read would return, and a branch for each sibling. */
function toValueView(object: DottedCrdt, { allowMult }: RiakConfig): ReplicaValueView {
  const clock = formatVersionVector(object.clock);
  const crdtValue = crdtValueOf(object);
  if (crdtValue !== undefined)
    return { value: crdtValue, version: clock, branches: [[formatRiakObject(object), clock]], heading: '' };

  // Each of several siblings is labelled with its dot, such as (a,2). A single value gets the whole clock.
  const siblings = itemsOfKind(object, 'register');
  const branches = siblings.map(({ value, dot }): [string, string] => [
    formatValueOrCart(value as StoredValue),
    siblings.length > 1 ? `(${formatActor(dot.server)},${dot.count})` : clock,
  ]);

  const winner = allowMult ? undefined : latestSibling(object);
  const readResult =
    winner === undefined
      ? toReadResult(siblingsOf(object), false)
      : { value: toClientValue(winner.value as StoredValue) };
  return { ...readResult, version: clock, branches, heading: `siblings, ${clock}` };
}

/** Returns a short message label for diagrams and logs. */
function describeMessage(message: unknown): string {
  return describeQuorumMessage(message as QuorumMessage<DottedCrdt, RiakPut>, formatRiakObject, formatPut);
}

function formatRiakObject(object: DottedCrdt): string {
  const data = crdtValueOf(object);
  if (data !== undefined) return typeof data === 'number' ? String(data) : formatValueOrCart(data);
  const siblings = siblingsOf(object).map(({ value }) => formatValueOrCart(value));
  return siblings.join(' | ') || 'none';
}

function formatPut(put: RiakPut): string {
  switch (put.kind) {
    case 'object':
      return formatValueOrCart(put.value);
    case 'field':
      return put.value === null ? `-${put.field}` : `${put.field} ${put.value}`;
    case 'counter':
      return `${put.delta < 0 ? '' : '+'}${put.delta}`;
    case 'include':
      return `+${put.element}`;
    case 'exclude':
      return `-${put.element}`;
  }
}
