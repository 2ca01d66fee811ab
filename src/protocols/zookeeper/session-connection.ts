import { type MachineId, NO_OP, type OpId } from '../../core/ids.ts';
import { assertDefined } from '../../core/unreachable.ts';
import type { CallTimeouts, Effects, Env } from '../../sim/process.ts';
import { clientReadTimeoutUs, type ZkConfig } from './types.ts';

/** The connection that keeps a session's ephemeral nodes alive. It fails over between servers. */
export interface SessionConnection {
  readonly session: number;
  at: MachineId;
  call: OpId;
}

/**
 * As in ClientCnxn, the connect timeout allows trying every server within one session timeout, and
 * the read timeout is two thirds of it.
 */
export function zkCallTimeouts(config: ZkConfig, servers: number): CallTimeouts {
  return { dialUs: Math.floor(config.sessionUs / servers), silenceUs: clientReadTimeoutUs(config) };
}

export function connectSession(effects: Effects<never>, connection: SessionConnection, timeouts: CallTimeouts): void {
  const { at, session } = connection;
  connection.call = effects.withOp(NO_OP, () => effects.call('zookeeper', at, { kind: 'attend', session }, timeouts));
}

export function switchToNextServer(env: Env<never, unknown>, connection: SessionConnection): void {
  connection.call = NO_OP;
  connection.at = nextZkServer(env, connection.at);
}

function nextZkServer(env: Env<never, unknown>, after: MachineId): MachineId {
  const servers = env.machinesRunning('zookeeper');
  return assertDefined(servers[(servers.indexOf(after) + 1) % servers.length], 'there are servers');
}
