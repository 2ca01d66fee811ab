import type { OpId } from '../../../core/ids.ts';
import type { Process } from '../../../sim/process.ts';
import { timerKinds } from '../../../sim/program.ts';
import {
  applyWatchResponse,
  getCached,
  type Informer,
  isBackoffGrowing,
  newWorkerInformer,
  retryWatch,
  startWatch,
} from '../client-go/informer.ts';
import type { Service } from '../objects.ts';
import { describePendingWatch } from '../quiescence.ts';
import { rules } from '../rules.ts';
import type { ApiReply, DnsRequest, KubeEffects, KubeEnv, KubeMessage } from '../types.ts';

export const dnsTimers = timerKinds({ watchRetry: 'background', serveUnsynced: 'once' });

/**
 * How long CoreDNS waits for its initial list of Services before it serves without one
 * (plugin/kubernetes).
 */
const SYNC_TIMEOUT_US = 5_000_000;

export interface CoreDnsState {
  readonly informer: Informer;
  readonly startedUs: number;
  /** Queries that arrived before CoreDNS started serving. */
  readonly queuedQueries: Map<OpId, string>;
}

/**
 * CoreDNS with the kubernetes plugin. It resolves Service names from an informer cache, which is
 * lost on restart.
 */
export const coredns: Process<CoreDnsState, never, KubeMessage, KubeEnv['config']> = {
  boot(env, effects) {
    const dns: CoreDnsState = {
      informer: newWorkerInformer(env, ['services']),
      startedUs: env.activeUs(),
      queuedQueries: new Map(),
    };
    startWatch(env, effects, dns.informer);
    return dns;
  },

  onCall(env, dns, effects, op, message) {
    const { name } = message as DnsRequest;
    const remainingUs = dns.startedUs + SYNC_TIMEOUT_US - env.activeUs();
    if (dns.informer.synced || remainingUs <= 0) {
      resolve(env, dns, effects, op, name);
      return;
    }
    dns.queuedQueries.set(op, name);
    effects.timer(dnsTimers.serveUnsynced, 0, remainingUs, remainingUs);
  },

  onResponse(env, dns, effects, call, message) {
    if (call !== dns.informer.call) return;
    if (applyWatchResponse(dns.informer, message as ApiReply) === undefined)
      retryWatch(env, effects, dns.informer, dnsTimers.watchRetry, 'rejected');
    else serveQueuedQueries(env, dns, effects);
  },

  onClose(env, dns, effects, call, reason) {
    dns.queuedQueries.delete(call);
    if (call === dns.informer.call) retryWatch(env, effects, dns.informer, dnsTimers.watchRetry, reason);
  },

  busy: (_env, { informer }) => isBackoffGrowing(informer),

  onTimer(env, dns, effects, kind) {
    if (kind === dnsTimers.watchRetry) startWatch(env, effects, dns.informer);
    else serveQueuedQueries(env, dns, effects);
  },

  pendingWork: (env, { informer }, isReachable) => describePendingWatch(env, informer, isReachable),
};

function serveQueuedQueries(env: KubeEnv, dns: CoreDnsState, effects: KubeEffects): void {
  for (const [op, name] of dns.queuedQueries) {
    dns.queuedQueries.delete(op);
    effects.serving(op);
    resolve(env, dns, effects, op, name);
  }
}

function resolve(env: KubeEnv, { informer }: CoreDnsState, effects: KubeEffects, op: OpId, name: string): void {
  const service = getCached<Service>(informer, `services/${name}`);
  if (service !== undefined) {
    effects.because?.(rules.dnsResolved, { node: env.self });
    effects.reply(op, { kind: 'address', ip: service.object.ip });
  } else {
    effects.because?.(
      informer.synced ? rules.dnsNotFound : rules.dnsNotSynced,
      informer.synced ? { node: env.self, name } : { node: env.self },
    );
    effects.reply(op, { kind: 'no-address', why: informer.synced ? 'NXDOMAIN' : 'SERVFAIL' });
  }
}
