import { type HistoryColumns, UNKNOWN } from './columns.ts';

/** A sequence of one client's operations, each invoked after the previous one returned. */
interface SessionChain {
  readonly session: number;
  lastReturn: number;
  readonly lastReturnByKey: Map<number, number>;
}

/** The end of a process's name that tells it from its client's other processes, as in `you#2`. The first has none. */
const PROCESS_NUMBER = /(#\d+)?$/;

export const clientOfProcess = (process: string): string => process.replace(PROCESS_NUMBER, '');

/** Appends `suffix` to the name of a process's client, so that `you` and `you#2` still share a client. */
export const withClientSuffix = (process: string, suffix: string): string =>
  process.replace(PROCESS_NUMBER, (number) => `${suffix}${number}`);

/**
 * Assigns a session to each operation of a history whose processes are named after clients (`you`,
 * `you#2`, …).
 *
 * A client's operation follows all those that returned before it was invoked, in any of the
 * client's processes. With concurrent operations this is a partial order, so it is split into
 * chains: an operation extends the chain that last touched its key, or else the one that returned
 * last. This may omit orderings but never adds any. An operation that never returned follows the
 * client's earlier ones and precedes none.
 */
export function assignClientSessions({
  count,
  process,
  status,
  key,
  call,
  ret,
  dictionary,
}: Pick<HistoryColumns, 'count' | 'process' | 'status' | 'key' | 'call' | 'ret' | 'dictionary'>): Int32Array {
  const sessions = new Int32Array(count);
  const clientOf = new Map<number, string>();
  const chains = new Map<string, SessionChain[]>();
  let next = 0;
  for (let i = 0; i < count; i++) {
    const code = process[i];
    let client = clientOf.get(code);
    if (client === undefined) clientOf.set(code, (client = clientOfProcess(dictionary.text(code) ?? '')));
    let clientChains = chains.get(client);
    if (clientChains === undefined) chains.set(client, (clientChains = []));
    const k = key[i];
    let chain = findChainToExtend(clientChains, call[i], k);
    if (chain === undefined)
      clientChains.push((chain = { session: next++, lastReturn: 0, lastReturnByKey: new Map() }));
    sessions[i] = chain.session;
    if (status[i] === UNKNOWN) continue;
    chain.lastReturn = ret[i];
    chain.lastReturnByKey.set(k, chain.lastReturn);
  }
  return sessions;
}

/** The return ranks of the operations during which their client invoked another. Each can change that one's session. */
export function listOverlappedReturns({ count, process, call, ret, dictionary }: HistoryColumns): readonly number[] {
  const lastRows = new Map<string, number>();
  const returns: number[] = [];
  for (let row = 0; row < count; row++) {
    const client = clientOfProcess(dictionary.text(process[row]) ?? '');
    const previous = lastRows.get(client);
    if (previous !== undefined && ret[previous] > call[row]) returns.push(ret[previous]);
    lastRows.set(client, row);
  }
  return returns;
}

/**
 * Chooses the session that a client's new operation joins, among those whose last operation
 * returned before `call`.
 */
function findChainToExtend(chains: readonly SessionChain[], call: number, key: number): SessionChain | undefined {
  let best: SessionChain | undefined;
  for (const chain of chains) {
    if (chain.lastReturn >= call) continue;
    if (best === undefined) {
      best = chain;
      continue;
    }
    const [candidateReturn, bestReturn] = [chain.lastReturnByKey.get(key) ?? 0, best.lastReturnByKey.get(key) ?? 0];
    if (candidateReturn > bestReturn || (candidateReturn === bestReturn && chain.lastReturn > best.lastReturn))
      best = chain;
  }
  return best;
}
