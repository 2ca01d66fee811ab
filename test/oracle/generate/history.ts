import { FAIL, NEVER, OK, UNKNOWN } from '../../../src/history/columns.ts';
import { type History, isValueArgument, type Op } from '../history.ts';
import type { Random } from '../random.ts';
import { LaggingReplicas } from './lagging-replicas.ts';
import { mutateHistory } from './mutate-history.ts';
import { RequestGenerator } from './requests.ts';
import { executeRequest, type KeyValueStore, type ObjectRequest, type ObjectResponse } from './state-machine.ts';

/** Upper bounds on the size of a generated history. */
export interface HistoryLimits {
  readonly operations: number;
  readonly processes: number;
  readonly keys: number;
  /** Whether to generate string appends, if the data type supports them. */
  readonly appends: boolean;
}

type PlannedOutcome = 'ok' | 'fail' | 'late' | 'lost';

interface PendingOp {
  readonly request: ObjectRequest;
  readonly call: number;
  readonly outcome: PlannedOutcome;
  response: ObjectResponse | undefined;
  ret: number;
}

/** Executes requests, on either a single correct object or lagging replicas. */
interface Service {
  readonly correct: boolean;
  execute(request: ObjectRequest): ObjectResponse;
}

/** Generates a small concurrent history, and usually corrupts some of its results afterwards. */
export function generateHistory(type: string, random: Random, size: HistoryLimits): History {
  const keys = random.chance(50) ? 1 : random.range(1, size.keys);
  const requests = new RequestGenerator(type, random, keys, random.chance(size.appends ? 75 : 4));
  if (!supportsReplicaLag(type) || random.chance(50))
    return mutateHistory(
      generateValidHistory(type, random, size, requests),
      random,
      random.pick([0, 1, 2, 3, 4]),
      requests,
    );
  const history = simulateClients(type, random, size, requests, new LaggingReplicas(type, random, size.processes));
  return mutateHistory(history, random, random.pick([0, 0, 1, 2]), requests);
}

/** Generates a history from a single correct object. */
export function generateValidHistory(
  type: string,
  random: Random,
  size: HistoryLimits,
  requests: RequestGenerator,
): History {
  const store: KeyValueStore = new Map();
  return simulateClients(type, random, size, requests, {
    correct: true,
    execute: (request) => executeRequest(type, store, request, random),
  });
}

/** Whether replicas of this type can apply updates in any arrival order. */
const supportsReplicaLag = (type: string): boolean =>
  ['register', 'cas-register', 'set', 'list', 'counter', 'rw-register', 'list-append'].includes(type);

/**
 * Randomly interleaves invocations, effects and responses. An operation with an unknown outcome may
 * take effect late or never.
 */
function simulateClients(
  type: string,
  random: Random,
  size: HistoryLimits,
  requests: RequestGenerator,
  service: Service,
): History {
  const processes = random.range(1, size.processes);
  const pending = new Map<number, PendingOp>();
  const all: PendingOp[] = [];
  const unknownPercent = random.pick([0, 0, 15, 40]);
  const busyPercent = random.pick([15, 30, 50, 80]);
  const processIds = Array.from({ length: processes }, (_, i) => i);
  // Reads that follow all other operations reveal the final state.
  const finalReads = random.pick([0, 0, 1, 2, 3]);
  let rank = 0;
  let remaining = Math.max(random.range(2, size.operations), random.range(2, size.operations));
  while (remaining > 0 || pending.size > 0) {
    const idle = processIds.findIndex((processId) => !pending.has(processId));
    const isFinalRead = remaining <= finalReads;
    const waits = remaining === finalReads && pending.size > 0;
    if (remaining > 0 && idle >= 0 && !waits && (pending.size === 0 || random.chance(busyPercent))) {
      const processId = random.pick(processIds.filter((entry) => !pending.has(entry)));
      const outcome = random.chance(unknownPercent)
        ? random.pick<PlannedOutcome>(['late', 'late', 'lost'])
        : random.chance(6)
          ? 'fail'
          : 'ok';
      const entry: PendingOp = {
        request: requests.next(processId, isFinalRead),
        call: ++rank,
        outcome,
        response: undefined,
        ret: NEVER,
      };
      pending.set(processId, entry);
      all.push(entry);
      remaining--;
      continue;
    }
    const late = all.filter(
      (entry) => entry.outcome === 'late' && entry.response === undefined && ![...pending.values()].includes(entry),
    );
    const entry = random.pick([...pending.values(), ...late]);
    const { process } = entry.request;
    if (
      (entry.outcome === 'ok' || entry.outcome === 'late') &&
      entry.response === undefined &&
      (entry.outcome === 'ok' || random.chance(60))
    ) {
      entry.response = service.execute(entry.request);
    } else if (pending.get(process) === entry) {
      if (entry.outcome === 'ok' || entry.outcome === 'fail') entry.ret = ++rank;
      // After an unknown outcome, half of the processes continue under a new id, as in Jepsen.
      if (entry.ret === NEVER && random.chance(50)) processIds[processIds.indexOf(process)] = process + 5;
      pending.delete(process);
    }
  }
  return { type, ops: all.map((entry, i) => opOf(entry, i + 1)), knownValid: service.correct };
}

function opOf({ request, call, ret, outcome, response }: PendingOp, id: number): Op {
  const { process, effect, key, expected } = request;
  const known = response !== undefined && ret !== NEVER;
  const status = ret === NEVER ? UNKNOWN : known ? response.status : FAIL;
  const argument = isValueArgument(request) ? request.nextValue : null;
  const value = known && status === OK && outcome === 'ok' ? response.value : argument;
  return {
    id,
    process,
    effect,
    status,
    key,
    value,
    expected,
    call,
    ret,
    micro: known ? response.micro : request.micro,
  };
}
