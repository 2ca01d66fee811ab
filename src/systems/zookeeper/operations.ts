import { isProblem, Problem } from '../../core/problem.ts';
import { clientReadTimeoutUs, type ZkConfig } from '../../protocols/zookeeper/types.ts';
import type { Outcome } from '../../sim/process.ts';
import { hasNoTimeout, parseTimeoutOption, standardOperations } from '../helpers.ts';
import type { AlternativeCommand, OperationCall, OperationSpec } from '../system.ts';

export interface ZkRequest {
  readonly kind: 'get' | 'set' | 'create' | 'cas' | 'delete' | 'lock' | 'unlock' | 'sync';
  readonly key: string | undefined;
  readonly value: string;
  /** The value that `cas` expects, or null if the znode must not exist. */
  readonly expected: string | null;
  readonly ephemeral: boolean;
  /** `set` fails instead of creating the znode. */
  readonly mustExist: boolean;
  readonly fence: number | undefined;
  /** The user's timeout, or 0 for none. */
  readonly timeoutUs: number;
  /**
   * The shorter of `timeoutUs` and the client's read timeout, which applies because a missing
   * response blocks the pings behind it. `lock` is expected to wait, so it has no read timeout.
   */
  readonly effectiveTimeoutUs: number;
}

/** A timeout of 0 means none. */
function shorterTimeout(aUs: number, bUs: number): number {
  if (aUs === 0) return bUs;
  return bUs === 0 ? aUs : Math.min(aUs, bUs);
}

function requestBuilder(kind: ZkRequest['kind']): OperationSpec['buildRequest'] {
  return (call: OperationCall, config: object): ZkRequest | Problem => {
    const { key, value = '', expected = null, options } = call;
    if (key === '')
      return new Problem('Path must start with / character', {
        before: 'give the znode a name: ',
        example: 'set x apple',
      });
    const timeoutUs = parseTimeoutOption(options);
    if (isProblem(timeoutUs)) return timeoutUs;
    const readTimeoutUs = kind === 'lock' ? 0 : clientReadTimeoutUs(config as ZkConfig);
    const effectiveTimeoutUs = shorterTimeout(timeoutUs, readTimeoutUs);
    const fence = options['fence'] === undefined ? undefined : Number(options['fence']);
    return {
      kind,
      key,
      value,
      expected,
      ephemeral: options['ephemeral'] === 'true',
      mustExist: options['create'] === 'false',
      fence,
      timeoutUs,
      effectiveTimeoutUs,
    };
  };
}

export const operations: readonly OperationSpec[] = [
  {
    ...standardOperations.set,
    help: 'write a znode, creating it if necessary (setData, create)',
    buildRequest: requestBuilder('set'),
  },
  {
    ...standardOperations.read,
    help: 'read a znode from the connected server; may be stale (getData)',
    example: 'read x@c',
    buildRequest: requestBuilder('get'),
  },
  { ...standardOperations.delete, help: 'delete a znode', buildRequest: requestBuilder('delete') },
  {
    ...standardOperations.cas,
    help: 'write a znode if it has the expected value (getData, then setData with that version)',
    buildRequest: requestBuilder('cas'),
  },
  {
    verb: 'create',
    kind: 'cas',
    params: ['key', 'value'],
    help: 'create a znode, failing if it exists; with ephemeral=true it is deleted when your session ends',
    example: 'create x apple ephemeral=true',
    buildRequest: requestBuilder('create'),
  },
  {
    verb: 'lock',
    wording: { text: ({ fencingToken }) => `lock acquired, token ${fencingToken}`, showsLatency: true },
    kind: 'cas',
    params: ['key'],
    help: 'wait for a lock and get a fencing token; the lock is released if your session ends',
    example: 'lock payout',
    buildRequest: requestBuilder('lock'),
    mayBlock: hasNoTimeout,
    writesClientName: true,
  },
  {
    verb: 'unlock',
    wording: { text: 'lock released', style: 'dim' },
    kind: 'delete',
    params: ['key'],
    help: 'release your lock',
    example: 'unlock payout',
    buildRequest: requestBuilder('unlock'),
  },
  {
    verb: 'sync',
    wording: { text: 'synced with the leader', style: 'dim', showsLatency: true },
    kind: 'admin',
    params: ['key?'],
    help: 'wait until the server has applied everything its leader has committed, so that the next read sees it',
    example: 'sync @c',
    buildRequest: requestBuilder('sync'),
  },
];

/** Suggests `sync` before a read. It suggests no other server, because a client that moves can read older data. */
export function suggestAlternatives(
  call: OperationCall,
  outcome: Outcome,
  nodes: readonly string[],
): readonly AlternativeCommand[] {
  // `nodes` lists only the servers.
  const wasSentToStore = nodes[outcome.node ?? 0] === undefined;
  return call.verb === 'read' && outcome.status === 'ok' && !wasSentToStore ? [{ first: { verb: 'sync' } }] : [];
}
