import { SharedMap } from '../../../core/copy.ts';
import { type MachineId, NO_OP } from '../../../core/ids.ts';
import type { ClientInvocation, CloseReason, Outcome, Process } from '../../../sim/process.ts';
import { errorMessages } from '../errors.ts';
import {
  type ApiReply,
  type DnsReply,
  type HostReply,
  HTTP2_TIMEOUTS,
  type KubeConfig,
  type KubeMessage,
} from '../types.ts';
import { buildApiRequest, chooseFirstStep, failWait, handleApiReply } from './command-steps.ts';
import {
  type KubectlEffects,
  type KubectlEnv,
  type KubectlRequest,
  type KubectlState,
  type KubectlTask,
  kubectlRules,
  kubectlTimers,
} from './state.ts';

/** The DNS resolver makes three attempts of 5 s each. */
const RESOLVER_TIMEOUTS = { dialUs: 15_000_000, silenceUs: 15_000_000 } as const;
/** How often client-go obeys a Retry-After header (rest/request.go: maxRetries). */
const MAX_RETRIES = 10;

/**
 * The client process. It simulates kubectl, as well as curl and nslookup run inside a pod. Each command is a task with
 * one request open at a time, stored under the command's number: `op`, or `effects.op` in later handlers. This file
 * handles connections, retries and timeouts; command-steps.ts decides what kubectl asks of the API server.
 */
export const kubectl: Process<
  KubectlState,
  never,
  KubeMessage | ClientInvocation<KubectlRequest> | Outcome,
  KubeConfig
> = {
  boot: () => ({ tasks: new Map(), manifests: new SharedMap() }),

  onCall(env, state, effects, op, invocation) {
    const { request, at, pinned } = invocation as ClientInvocation<KubectlRequest>;
    const task: KubectlTask = {
      request,
      pinned,
      resource: request.resource ?? 'deployments',
      at,
      call: NO_OP,
      step: 'read',
      failedConnections: 0,
      retries: 0,
      item: undefined,
      hasService: false,
      podsToEvict: [],
      podsToAwait: [],
      note: '',
    };
    state.tasks.set(op, task);
    if (request.timeoutUs > 0) effects.timer(kubectlTimers.timeout, op, request.timeoutUs, request.timeoutUs);
    chooseFirstStep(state, task);
    sendNextRequest(env, state, effects, task);
  },

  onResponse(env, state, effects, call, message) {
    const task = state.tasks.get(effects.op);
    if (task?.call !== call) return;
    const reply = message as ApiReply | HostReply | DnsReply;
    // A watch stays open after each message. Any other reply ends its call.
    const isWatchEvent = task.step === 'watch' && 'items' in reply;
    if (!isWatchEvent) task.call = NO_OP;
    task.failedConnections = 0;
    if ('retryAfterUs' in reply && task.retries < MAX_RETRIES) {
      task.retries++;
      effects.timer(kubectlTimers.retry, effects.op, reply.retryAfterUs, reply.retryAfterUs);
      return;
    }

    switch (reply.kind) {
      case 'address':
      case 'no-address':
        onDnsReply(env, state, effects, task, reply);
        return;
      case 'page':
      case 'no-page':
        finishTask(state, effects, task, outcomeOfVisit(task, reply));
        return;
      default: {
        const outcome = handleApiReply(env, state, effects, task, reply as ApiReply);
        if (outcome !== undefined) finishTask(state, effects, task, outcome);
        else if (!isWatchEvent) sendNextRequest(env, state, effects, task);
      }
    }
  },

  onClose(env, state, effects, call, reason) {
    const task = state.tasks.get(effects.op);
    if (task === undefined) return;
    if (call === effects.op) {
      // The command itself was cancelled.
      finishTask(state, effects, task, { status: 'unknown', error: errorMessages.cancelled });
    } else if (task.call === call) {
      task.call = NO_OP;
      onConnectionFailure(env, state, effects, task, reason);
    }
  },

  onTimer(env, state, effects, kind, op) {
    const task = state.tasks.get(op);
    if (task === undefined) return;
    if (kind === kubectlTimers.retry) {
      sendNextRequest(env, state, effects, task);
      return;
    }
    if (task.step === 'watch') {
      finishTask(state, effects, task, failWait(effects, task));
      return;
    }
    effects.because?.(kubectlRules.timedOut, { limit: task.request.timeoutUs, server: task.at });
    finishTask(state, effects, task, { status: 'unknown', error: timeoutErrorOf(task) });
  },
};

/** True for curl and nslookup, which use no API server. */
const isPodTraffic = ({ step }: KubectlTask): boolean => step === 'resolve' || step === 'visit';

function timeoutErrorOf({ request: { verb, name, timeoutUs } }: KubectlTask): string {
  if (verb === 'nslookup') return errorMessages.noDns;
  if (verb === 'curl') return errorMessages.curlTimeout(name, Math.round(timeoutUs / 1000));
  return errorMessages.clientTimeout;
}

function onDnsReply(
  env: KubectlEnv,
  state: KubectlState,
  effects: KubectlEffects,
  task: KubectlTask,
  reply: DnsReply,
): void {
  const { verb, name, otherPort } = task.request;
  if (reply.kind === 'no-address') {
    const error = verb === 'curl' ? errorMessages.noHost(name) : errorMessages.noName(name, reply.why);
    finishTask(state, effects, task, { status: 'fail', error });
  } else if (verb === 'nslookup') {
    finishTask(state, effects, task, { status: 'ok', value: reply.ip });
  } else if (otherPort !== undefined) {
    effects.because?.(kubectlRules.wrongPort, { service: name, port: otherPort });
    finishTask(state, effects, task, { status: 'fail', error: errorMessages.curlRefused(name, 0, otherPort) });
  } else {
    task.step = 'visit';
    sendNextRequest(env, state, effects, task);
  }
}

function outcomeOfVisit({ request }: KubectlTask, reply: Extract<HostReply, { kind: 'page' | 'no-page' }>): Outcome {
  if (reply.kind === 'page') return { status: 'ok', value: reply.text };
  if (reply.why === 'refused') return { status: 'fail', error: errorMessages.curlRefused(request.name, reply.ms) };
  return { status: 'unknown', error: errorMessages.curlTimeout(request.name, reply.ms) };
}

function sendNextRequest(env: KubectlEnv, state: KubectlState, effects: KubectlEffects, task: KubectlTask): void {
  const { step, at, request } = task;
  const isWorker = at >= env.config.controlPlaneSize;
  if (isPodTraffic(task)) {
    if (!isWorker) {
      effects.because?.(kubectlRules.noPods, { node: at });
      failLookup(state, effects, task);
      return;
    }
    task.call =
      step === 'resolve'
        ? effects.call('coredns', at, { verb: 'resolve', name: request.name }, RESOLVER_TIMEOUTS)
        : effects.call('containers', at, { verb: 'visit', service: request.name });
    return;
  }

  if (isWorker) {
    effects.because?.(kubectlRules.noServer, { node: at });
    finishTask(state, effects, task, { status: 'fail', error: errorMessages.noServer });
    return;
  }
  // The command number lets the store name the commands behind a write conflict.
  task.call = effects.call('apiserver', at, { ...buildApiRequest(effects, task), command: effects.op }, HTTP2_TIMEOUTS);
}

function failLookup(state: KubectlState, effects: KubectlEffects, task: KubectlTask): void {
  const { verb, name } = task.request;
  finishTask(state, effects, task, {
    status: 'fail',
    error: verb === 'curl' ? errorMessages.noHost(name) : errorMessages.noDns,
  });
}

/** Handles a connection that was refused or lost before a response arrived. */
function onConnectionFailure(
  env: KubectlEnv,
  state: KubectlState,
  effects: KubectlEffects,
  task: KubectlTask,
  reason: CloseReason,
): void {
  const { at, step } = task;
  if (isPodTraffic(task)) {
    if (reason === 'refused')
      effects.because?.(kubectlRules.processDown, { node: at, process: step === 'resolve' ? 'coredns' : 'containers' });
    failLookup(state, effects, task);
    return;
  }

  const servers = env.machinesRunning('apiserver');
  const isRead = step === 'read' || step === 'check-service' || step === 'list-pods' || step === 'watch';
  const isSafeToRepeat = isRead || reason === 'refused';
  task.failedConnections++;
  if (isSafeToRepeat && !task.pinned && task.failedConnections < servers.length) {
    task.at = servers[(servers.indexOf(at) + 1) % servers.length] as MachineId;
    effects.because?.(kubectlRules.nextServer, { server: at, next: task.at });
    sendNextRequest(env, state, effects, task);
    return;
  }

  const name = env.config.names[at] ?? '';
  if (reason === 'refused') {
    effects.because?.(kubectlRules.noServer, { node: at });
    finishTask(state, effects, task, { status: 'fail', error: errorMessages.refused(name) });
    return;
  }

  const broke = reason === 'reset' || reason === 'closed';
  effects.because?.(kubectlRules.broken, { server: at, how: broke ? 'broke' : 'timed out' });
  const timeout = reason === 'unreachable' ? errorMessages.dialTimeout(name) : errorMessages.silent;
  finishTask(state, effects, task, { status: 'unknown', error: broke ? errorMessages.reset : timeout });
}

function finishTask(state: KubectlState, effects: KubectlEffects, task: KubectlTask, outcome: Outcome): void {
  state.tasks.delete(effects.op);
  effects.cancel(kubectlTimers.timeout, effects.op);
  effects.cancel(kubectlTimers.retry, effects.op);
  if (task.call !== NO_OP) effects.close(task.call);

  const { verb, name } = task.request;
  const isBeforeWrite = verb !== 'get' && (task.step === 'read' || task.step === 'check-service');
  if (outcome.status === 'unknown' && isBeforeWrite) effects.because?.(kubectlRules.neverWritten, { call: effects.op });

  // A partly completed command has had an effect, so it cannot be reported as a definite failure.
  const isPartlyCompleted = task.note !== '';
  const status = outcome.status === 'fail' && isPartlyCompleted ? 'unknown' : outcome.status;
  const reported = { ...outcome, status, node: task.at };
  // Once the node is cordoned, drain wraps any error.
  if (verb === 'drain' && isPartlyCompleted && outcome.error !== undefined)
    reported.error = errorMessages.drainFailure(name, outcome.error);
  effects.reply(effects.op, reported);
}
