/** Runs a script on a new cluster of real servers. */
import { execFileSync } from 'node:child_process';
import { mkdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Observation, Step } from '../recordings.ts';
import { type Command, milliseconds, Refusal, type Script, type SystemName } from '../script.ts';
import type { Client, Driver, Environment, RealCluster } from './driver.ts';
import { etcd } from './etcd.ts';
import { Network } from './network.ts';
import { postgresql } from './postgresql.ts';
import { findProgram, type Process, type Workspace } from './processes.ts';
import { redis } from './redis.ts';

export const DRIVERS: Record<SystemName, Driver> = { etcd, postgresql, redis };

/** Corresponds to the 5 ms that the simulator gives messages in flight after an operation. */
const REPLICATION_MS = 250;
const SETTLE_MS = { usual: 1000, afterRecovery: 10_000 };

/** @throws Refusal if the system's servers cannot run here. */
export function installedVersion(system: SystemName): string {
  if (system === 'postgresql' && process.getuid?.() === 0)
    throw new Refusal('PostgreSQL does not run as root. Run this as an ordinary user, or name only etcd and redis.');
  findProgram('pgrep');
  const program = findProgram(DRIVERS[system].program);
  const output = execFileSync(program, ['--version'], { encoding: 'utf8', timeout: 30_000 });
  const version = /\d+(\.\d+)+/.exec(output)?.[0];
  if (version === undefined) throw new Refusal(`${program} --version did not print a release number: ${output.trim()}`);
  return version;
}

/** Returns a step for each command after `use`. */
export async function runOnServers(workspace: Workspace, script: Script, client: Client): Promise<Step[]> {
  const directory = workspace.createDirectory();
  const launched: { readonly node: string; readonly process: Process }[] = [];
  const environment: Environment = {
    ...{ script, client, workspace, directory, network: new Network() },
    dataDirectory: (node) => join(directory, `data-${node}`),
    launch: (node, ...rest) => {
      const process = workspace.start(...rest);
      launched.push({ node, process });
      return process;
    },
    processesOf: (node) =>
      launched.filter((entry) => entry.node === node && entry.process.isRunning()).map(({ process }) => process),
  };
  try {
    const cluster = await DRIVERS[script.system].createCluster(environment);
    const steps: Step[] = [];
    let isRecovering = false;
    for (const command of script.commands) {
      const began = Date.now();
      if (command.verb === 'settle') await sleep(isRecovering ? SETTLE_MS.afterRecovery : SETTLE_MS.usual);
      const result = command.verb === 'settle' ? {} : await execute(environment, cluster, command);
      if (['settle', 'heal', 'restart', 'resume', 'replicaof'].includes(command.verb))
        isRecovering = command.verb !== 'settle';
      steps.push({ command: command.text, ...result, ms: Date.now() - began });
      if (result.outcome !== undefined) await sleep(REPLICATION_MS);
      workspace.assertOpen();
    }
    return steps;
  } finally {
    await Promise.all(launched.map(({ process }) => process.kill()));
    environment.network.close();
    await rm(directory, { recursive: true, force: true, maxRetries: 10 });
    workspace.assertOpen();
  }
}

async function execute(
  { network, processesOf, dataDirectory }: Environment,
  cluster: RealCluster,
  command: Command,
): Promise<Observation> {
  const { verb, args, options } = command;
  const crash = (): Promise<unknown> => Promise.all(args.flatMap(processesOf).map((process) => process.kill()));
  switch (verb) {
    case 'partition': {
      const groups = args.join(' ').split('|');
      network.partition(groups.map((group) => group.trim().split(' ')));
      return {};
    }
    case 'cut':
      network.cut(args);
      return {};
    case 'heal':
      network.heal();
      return {};
    case 'crash':
      await crash();
      return {};
    case 'wipe':
      await crash();
      for (const path of args.map(dataDirectory)) {
        await rm(path, { recursive: true, force: true });
        await mkdir(path, { mode: 0o700 });
      }
      return {};
    case 'restart': {
      await crash();
      const errors = await Promise.all(args.map((node) => cluster.start(node, options)));
      return { error: errors.find((error) => error !== undefined) };
    }
    case 'pause':
    case 'resume':
      await Promise.all(
        args.flatMap(processesOf).map((process) => process.signal(verb === 'pause' ? 'SIGSTOP' : 'SIGCONT')),
      );
      return {};
    case 'wait':
      await sleep(milliseconds(args[0]!));
      return {};
    default:
      return cluster.execute(command);
  }
}
