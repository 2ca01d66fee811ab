import { NO_OP } from '../../core/ids.ts';
import { isProblem } from '../../core/problem.ts';
import { formatValue } from '../../lang/format.ts';
import type { SessionInternals, TimelineEntry } from '../../session/command.ts';
import { parseSystemOptions } from '../../session/options.ts';
import { formatUseCommand } from '../../session/script.ts';
import type { Options } from '../../systems/index.ts';
import type { Factor, Setting } from '../../why/index.ts';
import { editStatement, parseCommands, type StatementEdit } from './edit-statement.ts';
import { EVENTS_PER_COMMAND, isSettled, ReplayBudget, replayEntries, tryCommandLine } from './trial-run.ts';

// Replays *variants* of a run: the same commands on a fork of the session, with a few left out or changed. For
// `use etcd; partition c; read x@c`, the variant without the partition runs only the read. verified-causes.ts chooses
// the variants, and judge-variant.ts compares their results with the original.
//
// A `Factor` (why/types.ts) is what a variant leaves out: a command, a setting on some commands, or an option of `use`.

/** The replays that find causes may take this many events, or as many as the run itself. */
const MIN_EVENT_BUDGET = 100_000;

/** How much longer than in the run an operation may keep waiting in a cluster that has settled. */
const MAX_EXTRA_WAIT_EVENTS = 1500;

/** A finished replay, with the numbers that the original commands have in it. */
export interface VariantRun {
  readonly branch: SessionInternals;
  readonly numbers: ReadonlyMap<number, number>;
}

/** The options of a command, by their canonical names and values, and as they were typed. */
export function listSettingsOf(
  { state: { system } }: SessionInternals,
  { statement }: TimelineEntry,
): readonly Setting[] {
  return statement.options.map((option) => {
    const parsed = parseSystemOptions(system, statement.verb, [option]);
    const canonical = isProblem(parsed) ? undefined : Object.entries(parsed)[0];
    const [name, value] = canonical ?? [option.name.text, option.value.text];
    return { name, value, text: `${option.written ?? option.name.text}=${formatValue(option.value.text)}` };
  });
}

/** The settings on a `config` command or an operation, by their canonical names. */
export function settingsOf(session: SessionInternals, entry: TimelineEntry): readonly (readonly [string, string])[] {
  return listSettingsOf(session, entry).map(({ name, value }) => [name, value]);
}

/** Replays variants of a run, within one budget of events. */
export class VariantRunner {
  readonly budget: ReplayBudget;
  private readonly session: SessionInternals;
  /** The commands of the run, without `use`. */
  private readonly path: readonly TimelineEntry[];
  /** The operation whose result ends a replay. If undefined, all commands are replayed. */
  private readonly until: number | undefined;
  /** A cache for `forkAt`. */
  private readonly starts = new Map<TimelineEntry | undefined, SessionInternals>();

  constructor(session: SessionInternals, path: readonly TimelineEntry[], until: number | undefined) {
    this.session = session;
    this.path = path;
    this.until = until;
    this.budget = new ReplayBudget(Math.max(MIN_EVENT_BUDGET, this.costFrom(0)));
  }

  /**
   * Replays the run without some factors, and with `added` as options of `use`. Returns undefined
   * if the variant is invalid or over budget.
   */
  *run(removed: readonly Factor[], added: Options = {}): Generator<void, VariantRun | undefined> {
    const ofUse = removed.filter(({ commands }) => commands.length === 0).map(({ setting }) => setting?.name);
    const rewrite = (entry: TimelineEntry): readonly TimelineEntry[] => this.without(entry, removed);
    if (ofUse.length === 0 && Object.keys(added).length === 0) {
      const firstChanged = this.path.findIndex(({ n }) => removed.some(({ commands }) => commands.includes(n)));
      return yield* this.replay(Math.max(0, firstChanged), rewrite);
    }

    // Other options of `use` need a new cluster, and so a replay from the start.
    const { setup } = this.session.state;
    const kept = Object.fromEntries(Object.entries(setup.options).filter(([name]) => !ofUse.includes(name)));
    return yield* this.replay(0, rewrite, formatUseCommand({ ...setup, options: { ...kept, ...added } }));
  }

  /** Replays the run from command `n`, on which it sets options. */
  *runWithOptions(n: number, options: Options): Generator<void, VariantRun | undefined> {
    return yield* this.replay(
      this.path.findIndex((entry) => entry.n === n),
      (entry) => (entry.n === n ? this.withOptions(entry, options) : [entry]),
    );
  }

  /** Replays the run with a wait after some commands, given in microseconds by command number. */
  *runWithWaits(waits: ReadonlyMap<number, number>): Generator<void, VariantRun | undefined> {
    const waitAfter = (entry: TimelineEntry): readonly TimelineEntry[] => {
      // An operation in the background does not hold up the next command.
      if (!waits.has(entry.n) || entry.statement.background) return [];
      const statements = parseCommands(this.session, `wait ${waits.get(entry.n)}us`);
      // The wait has no number in the original run.
      return statements.map((statement) => ({ ...entry, n: NO_OP, statement }));
    };
    const first = this.path.findIndex(({ n }) => waits.has(n));
    return yield* this.replay(first, (entry) => [entry, ...waitAfter(entry)]);
  }

  /** Replays `path` from index `from`, with each entry replaced by its `rewrite`. A `use` command runs first, if given. */
  private *replay(
    from: number,
    rewrite: (entry: TimelineEntry) => readonly TimelineEntry[],
    use?: string,
  ): Generator<void, VariantRun | undefined> {
    if (!this.budget.allows(this.costFrom(from))) return undefined;
    const branch = this.forkAt(this.path[from]?.prev);
    if (use !== undefined && (yield* tryCommandLine(branch, use, this.budget)) === undefined) return undefined;

    const budget =
      use === undefined && this.waitedInVain(from)
        ? new ReplayBudget(this.costFrom(from) + MAX_EXTRA_WAIT_EVENTS, this.budget)
        : this.budget;
    const numbers = yield* replayEntries(branch, this.path.slice(from).flatMap(rewrite), budget, this.until);
    return numbers === undefined ? undefined : { branch, numbers };
  }

  /**
   * True if the replay consists of the explained operation alone, and the cluster had settled by
   * the time it timed out. Without its time limit, it would merely wait for a longer one.
   */
  private waitedInVain(from: number): boolean {
    const { session, path, until } = this;
    const entry = path[from];
    const isOperationAlone = entry !== undefined && entry === path.at(-1) && entry.n === until;
    if (!isOperationAlone || session.state.results.get(entry.n)?.outcome === 'ok') return false;
    return isSettled(entry === session.head ? session : this.forkAt(entry));
  }

  /** The budget that the original run would use from this index of `path` on. An entry's `events` is a running total. */
  private costFrom(index: number): number {
    const events = (this.path.at(-1)?.events ?? 0) - (this.path[index - 1]?.events ?? 0);
    return events + (this.path.length - index) * EVENTS_PER_COMMAND;
  }

  /** Restoring a state may itself need a replay, so each starting point is restored only once. */
  private forkAt(entry: TimelineEntry | undefined): SessionInternals {
    const start = this.starts.get(entry) ?? this.session.forkAt(entry);
    this.starts.set(entry, start);
    return start.fork();
  }

  /** What is left of an entry: all of it, nothing, or the command without some of its settings. */
  private without(entry: TimelineEntry, removed: readonly Factor[]): readonly TimelineEntry[] {
    const own = removed.filter(({ commands }) => commands.includes(entry.n));
    if (own.length === 0) return [entry];
    if (own.some(({ setting }) => setting === undefined)) return [];
    return this.withOptions(entry, Object.fromEntries(own.map(({ setting }) => [setting?.name, undefined])));
  }

  private withOptions(entry: TimelineEntry, options: StatementEdit['options']): readonly TimelineEntry[] {
    const [statement = entry.statement] = editStatement(this.session, entry.statement, { options });
    return [{ ...entry, statement }];
  }
}

/** The `options` of a `StatementEdit` that removes all of a command's own settings. */
export function withoutSettings(session: SessionInternals, entry: TimelineEntry): Readonly<Record<string, undefined>> {
  return Object.fromEntries(settingsOf(session, entry).map(([name]) => [name, undefined]));
}
