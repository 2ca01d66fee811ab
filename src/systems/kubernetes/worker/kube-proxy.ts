import { SharedRef } from '../../../core/copy.ts';
import type { Process } from '../../../sim/process.ts';
import { timerKinds } from '../../../sim/program.ts';
import {
  applyWatchResponse,
  type Informer,
  isBackoffGrowing,
  newWorkerInformer,
  retryWatch,
  startWatch,
} from '../client-go/informer.ts';
import { describePendingWatch } from '../quiescence.ts';
import type { ApiReply, KubeEffects, KubeEnv, KubeMessage } from '../types.ts';

export const proxyTimers = timerKinds({ watchRetry: 'background', ruleSyncRetry: 'background' });

const RETRY_DELAY_US = 1_000_000;

/**
 * kube-proxy writes each Service's endpoints into the kernel's routing rules. Traffic never passes
 * through the process itself.
 */
export const kubeProxy: Process<Informer, never, KubeMessage, KubeEnv['config']> = {
  boot(env, effects) {
    const informer = newWorkerInformer(env, ['endpoints']);
    startWatch(env, effects, informer);
    return informer;
  },

  onCall: () => undefined,

  onResponse(env, informer, effects, call, message) {
    if (call !== informer.call) return;
    if (applyWatchResponse(informer, message as ApiReply) === undefined)
      retryWatch(env, effects, informer, proxyTimers.watchRetry, 'rejected');
    else writeRules(env, informer, effects);
  },

  onClose(env, informer, effects, call, reason) {
    if (call === informer.call) retryWatch(env, effects, informer, proxyTimers.watchRetry, reason);
    else effects.timer(proxyTimers.ruleSyncRetry, 0, RETRY_DELAY_US, RETRY_DELAY_US);
  },

  busy: (_env, informer) => isBackoffGrowing(informer),

  onTimer(env, informer, effects, kind) {
    if (kind === proxyTimers.watchRetry) startWatch(env, effects, informer);
    else writeRules(env, informer, effects);
  },

  pendingWork: describePendingWatch,
};

function writeRules(env: KubeEnv, informer: Informer, effects: KubeEffects): void {
  effects.call('containers', env.self, { verb: 'rules', rules: new SharedRef(informer.items.copy()) });
}
