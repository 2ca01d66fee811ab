import { isProblem } from '../../core/problem.ts';
import { formatStatement } from '../../lang/format.ts';
import type { SessionInternals, TimelineEntry } from '../../session/command.ts';
import { findOptionSpec } from '../../session/options.ts';
import { formatUseCommand } from '../../session/script.ts';
import type { Options } from '../../systems/index.ts';
import type { Factor } from '../../why/index.ts';
import { replayEntries, tryCommandLine } from './trial-run.ts';

/** The replays for one explanation may take this many events, or as many as the run itself. */
const MIN_EVENT_BUDGET = 100_000;
/** Executing a command costs about as much as this many events. */
const EVENTS_PER_COMMAND = 150;

/** A finished replay, with the numbers that the original commands have in it. */
export interface VariantRun {
  readonly branch: SessionInternals;
  readonly numbers: ReadonlyMap<number, number>;
}

/** The settings on a `config` command or an operation, by their canonical names. */
export function settingsOf({ state }: SessionInternals, { statement }: TimelineEntry): readonly (readonly [string, string])[] {
  return statement.options.map(({ name, value }) => [
    findOptionSpec(state.system, name.text, statement.verb)?.name ?? name.text,
    value.text,
  ]);
}

/** Replays variants of a run, within one budget of events. */
export class VariantRunner {
  /** True once a replay has been skipped or stopped for lack of budget. */
  reachedLimit = false;
  private readonly session: SessionInternals;
  private readonly path: readonly TimelineEntry[];
  private budget: number;
  private readonly starts = new Map<number, SessionInternals>();

  constructor(session: SessionInternals, path: readonly TimelineEntry[]) {
    this.session = session;
    this.path = path;
    this.budget = Math.max(MIN_EVENT_BUDGET, this.costFrom(0));
  }

  /**
   * Replays the run without some factors, and with `added` as options of `use`. Returns undefined
   * if the variant is invalid or over budget.
   */
  *run(removed: readonly Factor[], added: Options = {}): Generator<void, VariantRun | undefined> {
    const ofUse = removed.filter(({ commands }) => commands.length === 0).map(({ setting }) => setting?.name);
    const changesUse = ofUse.length > 0 || Object.keys(added).length > 0;
    const firstChanged = this.path.findIndex(({ n }) => removed.some(({ commands }) => commands.includes(n)));
    const from = changesUse ? 0 : Math.max(0, firstChanged);
    if (this.costFrom(from) > this.budget) {
      this.reachedLimit = true;
      return undefined;
    }
    const branch = this.forkBefore(from);
    const startEvents = changesUse ? 0 : branch.state.world.events;
    if (changesUse) {
      const { setup } = this.session.state;
      const kept = Object.fromEntries(Object.entries(setup.options).filter(([name]) => !ofUse.includes(name)));
      const use = formatUseCommand({ ...setup, options: { ...kept, ...added } });
      if ((yield* tryCommandLine(branch, use, this.budget)) === undefined) return undefined;
    }
    const entries = this.path.slice(from).flatMap((entry) => this.without(entry, removed));
    const numbers = yield* replayEntries(branch, entries, this.budget);
    this.budget -= branch.state.world.events - startEvents + entries.length * EVENTS_PER_COMMAND;
    if (numbers === undefined && this.budget < 0) this.reachedLimit = true;
    return numbers === undefined ? undefined : { branch, numbers };
  }

  private costFrom(index: number): number {
    return (this.path.at(-1)?.events ?? 0) - (this.path[index - 1]?.events ?? 0) + (this.path.length - index) * EVENTS_PER_COMMAND;
  }

  /** Restoring a state may itself need a replay, so each starting point is restored only once. */
  private forkBefore(index: number): SessionInternals {
    const start = this.starts.get(index) ?? this.session.forkAt(this.path[index]?.prev);
    this.starts.set(index, start);
    return start.fork();
  }

  private without(entry: TimelineEntry, removed: readonly Factor[]): readonly TimelineEntry[] {
    const own = removed.filter(({ commands }) => commands.includes(entry.n));
    if (own.length === 0) return [entry];
    if (own.some(({ setting }) => setting === undefined)) return [];
    const settings = settingsOf(this.session, entry);
    const options = entry.statement.options.filter((_, i) => !own.some(({ setting }) => setting?.name === settings[i]?.[0]));
    const parsed = this.session.parse(formatStatement({ ...entry.statement, options }));
    return isProblem(parsed) ? [entry] : parsed.map((statement) => ({ ...entry, statement }));
  }
}
