import type { MachineId } from '../core/ids.ts';
import type { Process, TimerKind } from './process.ts';

/**
 * Maps a process's timer names to ids. An odd id marks a background timer, which also fires in an
 * idle cluster.
 */
export type TimerKinds<K extends string = string> = Readonly<Record<K, number>>;

/** Declares a process's timers, for example `timerKinds({ tick: 'background', retry: 'once' })`. */
export function timerKinds<K extends string>(kinds: Readonly<Record<K, 'background' | 'once'>>): TimerKinds<K> {
  const names = Object.keys(kinds) as K[];
  return Object.fromEntries(
    names.map((name, i) => [name, 2 * i + (kinds[name] === 'background' ? 1 : 0)]),
  ) as TimerKinds<K>;
}

export function isBackgroundTimer(timer: number): boolean {
  return (timer & 1) === 1;
}

/** The timer's position among those that its process declares. */
export function timerIndex(timer: number): number {
  return timer >> 1;
}

/** Describes one kind of process and the machines that run it. */
export interface ProcessSpec {
  /** The name used in calls and fault commands, such as `etcd` or `kubelet`. */
  readonly name: string;
  /** Erasing the type parameters is safe, because a process only ever receives its own state. */
  readonly process: Process<unknown, unknown, unknown, unknown>;
  readonly timers?: TimerKinds;
  /**
   * How long a partition lasts before two peers drop their connection and its backlog. Defaults to
   * TCP's limit of about 15 minutes.
   */
  readonly silenceUs?: number | ((config: unknown) => number);
  /** Whether the process runs on this machine. If omitted, it runs on every machine. */
  runsOn?(machine: MachineId, config: unknown): boolean;
  /**
   * Makes this an exit hook, like the trap in a start script. It boots each time the named process
   * is killed, with a copy of that process's disk. Only a power loss stops it, and it does not make
   * its machine count as up. Its `runsOn` must return false.
   */
  readonly exitHookOf?: string;
  /** Marks a layer that the system is built on, which `play` leaves out while it works normally. */
  readonly isLowerLayer?: true;
  /** Set if its handlers never change a role, value or pod, so that `play` need not check. */
  readonly leavesPictureUnchanged?: true;
  /** What its leader is called, if the system has other leaders too. Defaults to `leader`. */
  readonly leaderTitle?: string;
  /** Selects this process's part of the cluster configuration. Defaults to all of it. */
  config?(whole: unknown): unknown;
}

/** Everything that the simulator needs to run one system. It is stateless, so worlds share it. */
export interface Program {
  /** The server-side processes. */
  readonly processes: readonly ProcessSpec[];
  /** The client library. Each client runs one instance. */
  readonly client: ProcessSpec;
  /**
   * The common period of all background work, without clock drift. Idle time is skipped in
   * multiples of it.
   */
  readonly periodUs: number;
  /**
   * Also skips idle time on one side of a partition while the other is busy. Worthwhile if the
   * background work is heavy and a cut-off node stays busy for minutes.
   */
  readonly skipsIdleSide?: true;
  /**
   * A short label of a message for diagrams and logs, such as `append 3`. Called only when
   * rendering.
   */
  describe(message: unknown): string;
  /**
   * Pictures tint a message by its `key` and `value` fields, at any depth. If a part of a message
   * holds data in another form, this returns it with such fields, as `inspect` would list it.
   */
  decodeValues?(part: object): object | undefined;
  /**
   * Labels that replace `describe` in compact diagrams, by message kind. Null marks a handshake,
   * which is left out.
   */
  readonly compactLabels?: Readonly<Record<string, string | null>>;
}

/**
 * All timers by name, in the order in which a trace numbers them: process after process, the client
 * library last.
 */
export function timersOf({ processes, client }: Program): readonly TimerKind[] {
  return [...processes, client].flatMap((spec) =>
    Object.keys(spec.timers ?? {}).map((name) => ({ name: camelCaseToWords(name) })),
  );
}

function camelCaseToWords(name: string): string {
  return name.replace(/[A-Z]/g, (letter) => ` ${letter.toLowerCase()}`);
}
