import { isProblem, Problem } from '../../core/problem.ts';
import { parseDuration, US_PER_MS } from '../../core/units.ts';
import { FAULT_KINDS, parseFaultKinds } from '../../hunt/fault-kinds.ts';
import type { HuntConfig } from '../../hunt/run-trials.ts';
import { parseIntegerInRange, prepareHunt } from '../../hunt/search.ts';
import type { HuntLimits } from '../../hunt/search-limits.ts';
import { HUNT_PROPERTIES_HELP } from '../../hunt/target-violation.ts';
import { StatementCache } from '../../hunt/trial.ts';
import { ArgumentReader } from '../../lang/argument-reader.ts';
import type { Statement } from '../../lang/statement.ts';
import type { Command, CommandContext, SessionInternals } from '../../session/command.ts';
import type { HuntReport, HuntTask, OffloadedHunt } from '../../session/hunt-offload.ts';
import { formatUseCommand } from '../../session/script.ts';
import { textBlock } from '../../view/block.ts';
import { expectationEvaluator } from './expectations.ts';
import { runAndReport } from './report-steps.ts';

// The `hunt` command. `hunt stale read runs=500` tries up to 500 random scripts, and prints the smallest one that it
// finds with a stale read. `stale read` is the property, and `runs=500` is an option, which sets a bound of the search.
//
// The search is in src/hunt. This file describes it as a `HuntTask`, which is plain data, so that a front end can run
// it on another thread (see offloaded-task.ts). Without such a thread, it runs here in time slices.

interface HuntArgs {
  readonly property: string;
  readonly options: HuntTask['options'];
}

/**
 * The cost of an event in a counterexample search, relative to an ordinary event. It is higher
 * because every event is inspected and every run is checked.
 */
const HUNT_EVENT_COST = 8;

/** Option names, shared by the prompt (`runs=`) and the command line (`--runs`). */
const HUNT_OPTION_NAMES = ['runs', 'seed', 'ops', 'faults', 'clients', 'time', 'events'] as const;
export type HuntOptionName = (typeof HUNT_OPTION_NAMES)[number];

/** The options whose values are whole numbers, each with the bound that it sets. */
const INTEGER_OPTIONS = {
  runs: { bound: 'runs', min: 1, max: 1_000_000_000 },
  seed: { bound: 'seed', min: 0, max: 4_294_967_295 },
  ops: { bound: 'operations', min: 1, max: 200 },
  events: { bound: 'events', min: 1, max: 1_000_000_000_000_000 },
} as const;

/** Parses the options that were given. `prefix` precedes option names in error messages. */
export function parseHuntBounds(
  given: Readonly<Partial<Record<HuntOptionName, string>>>,
  prefix = '',
): Partial<HuntLimits> | Problem {
  const bounds: Partial<HuntLimits> = {};
  for (const option of HUNT_OPTION_NAMES) {
    const input = given[option];
    if (input === undefined) continue;
    const bound = parseBound(option, input, `${prefix}${option}`);
    if (isProblem(bound)) return bound;
    Object.assign(bounds, bound);
  }
  return bounds;
}

/** The one bound that an option sets. `label` names the option in an error. */
function parseBound(option: HuntOptionName, input: string, label: string): Partial<HuntLimits> | Problem {
  if (option === 'faults') {
    const faults = parseFaultKinds(input);
    return isProblem(faults) ? new Problem(`${label}: ${faults.what}`, faults.remedy) : { faults };
  }

  if (option === 'clients') {
    if (!/^(roam|stay)$/i.test(input))
      return new Problem(`${label}: expected roam or stay`, 'with stay, each client uses only one node');
    return { stickyClients: input.toLowerCase() === 'stay' };
  }

  if (option === 'time') {
    const timeUs = parseDuration(input);
    if (isProblem(timeUs)) return new Problem(`${label}: ${timeUs.what}`, timeUs.remedy);
    if (timeUs < US_PER_MS) return new Problem(`${label}: a run needs at least 1ms`, 'for example 60s');
    return { timeUs };
  }

  const { bound, min, max } = INTEGER_OPTIONS[option];
  const number = parseIntegerInRange(label, input, min, max);
  return isProblem(number) ? number : { [bound]: number };
}

/** Removes the first `name=value` or `name="some value"` from a command's text. */
function withoutOption(text: string, name: HuntOptionName): string {
  return text.replace(new RegExp(`\\s*\\b${name}=("[^"]*"|\\S+)`, 'i'), '');
}

function parseArgs(statement: Statement): HuntArgs | Problem {
  const given: Partial<Record<HuntOptionName, string>> = {};
  const problem = new ArgumentReader(statement, 'hunt stale read').rejectBackground();
  if (problem !== undefined) return problem;

  // A property can contain text that looks like options and operators, so take it from the command's text, without
  // the verb and the hunt options.
  let property = statement.text.replace(/^\S+\s*/, '');
  for (const { name, value } of statement.options) {
    const option = HUNT_OPTION_NAMES.find((known) => known === name.text);
    if (option === undefined) continue;
    if (given[option] !== undefined) return new Problem(`${option} is given twice`, 'keep one of them', name);
    given[option] = value.text;
    property = withoutOption(property, option);
  }

  // This only validates the options. The task keeps them as they were typed.
  const bounds = parseHuntBounds(given);
  if (isProblem(bounds)) return bounds.withSpan(statement.place);

  // The property may be quoted, as on the command line.
  const [word, second] = statement.words;
  if (word?.quoted === true && second === undefined) property = word.text;
  if (property === '')
    return new Problem(
      'hunt needs a property to look for',
      `the properties are ${HUNT_PROPERTIES_HELP}`,
      statement.place,
    );
  return { property, options: given };
}

const HELP_PARAGRAPHS = [
  '"two leaders" means that two nodes led the same term. "diverged" means that replicas still differ after all faults are repaired and the cluster has settled. "lost write" means that reads still miss an acknowledged write at that point.',
  'Given an expectation, hunt looks for a run in which it fails. An expectation about a result is checked after every operation; one about the cluster is checked after all faults are repaired and the cluster has settled.',
  'Each run starts a new cluster with the current settings and its own seed, derived only from seed= and the run number. The first run with the property is printed.',
  `Options: runs=10000 seed=1 ops=20 (client operations per run) time=60s (virtual time per run) events= (limit for all runs together) faults=all (${FAULT_KINDS.join(',')}, or network, nodes, clocks, none) clients=roam (or stay, to keep each client on one node).`,
];

/**
 * Each run starts from a new cluster with the current system, nodes and options, not from the
 * current state, so that the resulting script is self-contained.
 */
export const huntCommand: Command<HuntArgs> = {
  verb: 'hunt',
  usage: [
    'hunt stale read',
    'hunt not linearizable runs=5000',
    'hunt expect not stale faults=partition,crash ops=10 time=30s seed=2',
  ],
  help: 'run random operations and faults until the named anomaly occurs, then print the smallest script found that reproduces it',
  extraHelp: () => [textBlock([`Properties: ${HUNT_PROPERTIES_HELP}.`], ...HELP_PARAGRAPHS.map((line) => [line]))],
  example: 'hunt stale read',
  group: 'check',
  changes: 'view',
  parse: parseArgs,
  *run(context: CommandContext, { property, options }) {
    const { state } = context;
    // The caller's own settings, such as cqlsh's `CONSISTENCY`, become those of every client.
    const caller = state.clients.get(context.statement.client?.name.text ?? state.currentClient);
    // The arguments of `use`. Each run has its own seed.
    const cluster = formatUseCommand({ ...state.setup, options: { ...state.options, ...caller?.options } })
      .replace(/^use /, '')
      .replace(/ seed=\d+$/, '');
    const { trackedWrites, offloadHunt } = context.session.capabilities;
    const task: HuntTask = { system: state.system.name, cluster, property, options, trackedWrites };
    const hunt = prepareHuntTask(task, context.session);
    if (isProblem(hunt)) return hunt.withSpan(context.statement.place);

    const offloaded = offloadHunt === undefined ? undefined : yield* awaitReport(context, offloadHunt(task));
    const { lines, row } = offloaded ?? (yield* runInSlices(context, hunt));
    return { blocks: [textBlock(...lines.map((line) => [line]))], row };
  },
};

/** Validates a task, and builds the configuration that its runs share. */
export function prepareHuntTask(
  { system, cluster, property, options }: HuntTask,
  session: SessionInternals,
): HuntConfig | Problem {
  const bounds = parseHuntBounds(options);
  return isProblem(bounds)
    ? bounds
    : prepareHunt({ property, cluster, bounds }, new StatementCache(session, system), expectationEvaluator);
}

/** Polls the other thread once per time slice. Returns undefined if that thread is unavailable. */
function* awaitReport(context: CommandContext, hunt: OffloadedHunt): Generator<void, HuntReport | undefined> {
  try {
    for (;;) {
      const status = hunt.poll();
      if (status.state !== 'running') return status.state === 'done' ? status.report : undefined;
      context.progressText = status.progressText;
      yield;
    }
  } finally {
    hunt.stop();
  }
}

/** Runs the hunt on this thread, and yields whenever it has used up the command's event budget. */
function* runInSlices(context: CommandContext, hunt: HuntConfig): Generator<void, HuntReport> {
  const steps = runAndReport(hunt);
  for (;;) {
    const step = steps.next();
    if (step.done === true) return step.value;
    context.budget -= HUNT_EVENT_COST * step.value.events;
    context.progressText = step.value.progressText;
    if (context.budget <= 0) yield;
  }
}
