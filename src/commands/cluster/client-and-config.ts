import { isProblem, Problem } from '../../core/problem.ts';
import { clipInput } from '../../core/text.ts';
import { ArgumentReader, sourceSpanOf } from '../../lang/argument-reader.ts';
import type { Statement, WordToken } from '../../lang/statement.ts';
import { validateName } from '../../lang/validate-name.ts';
import {
  type Command,
  type CommandContext,
  type CommandResult,
  type CommandScope,
  synchronousCommand,
} from '../../session/command.ts';
import { findOptionSpec, formatSetting, parseSystemOptions, visibleOptionsOf } from '../../session/options.ts';
import { buildSystemConfig, type SessionState } from '../../session/state.ts';
import { setConfig } from '../../sim/faults.ts';
import type { OptionSpec, Options, System } from '../../systems/index.ts';
import { textBlock } from '../../view/block.ts';
import { withOptionNotes } from './start-cluster.ts';

// The `as` command, which switches to another client, and `config`, which shows or changes settings at runtime. The word
// after `config` is its mode. Most modes exist so that the commands of real tools can be translated.
//
//   config level=ALL               changes the cluster's setting; `config` alone lists the settings
//   config session level=ALL       changes it for this client only
//   config transaction level=ALL   the same, but undone if the open transaction does not commit
//   config stage name=value        keeps a change for later, as PostgreSQL's ALTER SYSTEM does; `stage name` stages the
//                                  default
//   config reload                  applies the staged changes
//   config show level              shows the value for this client, and `config global level` that of the cluster

interface ClientArgs {
  readonly name: WordToken;
  readonly home: WordToken | undefined;
}

function parseClientArgs(statement: Statement): ClientArgs | Problem {
  const reader = new ArgumentReader(statement, 'as alice@b');
  const name = reader.word('a client name');
  if (isProblem(name)) return name;
  return (
    validateName(name, 'client') ??
    reader.expectEnd() ??
    reader.rejectOptions() ??
    reader.rejectBackground() ?? { name, home: statement.at }
  );
}

export const switchClientCommand: Command<ClientArgs> = {
  verb: 'as',
  usage: ['as alice', 'as alice@b', 'alice: read x'],
  help: 'switch to another client; @b connects it to node b. `alice: read x` runs a single command as that client',
  example: 'as alice@b',
  group: 'session',
  changes: 'world',
  revealsNothing: () => true,
  parse: parseClientArgs,
  run: synchronousCommand((context: CommandContext, args) => {
    const client = context.getOrCreateClient(args.name, args.home);
    if (isProblem(client)) return client;
    context.state.currentClient = client.name;
    return { blocks: [textBlock([`current client: ${client.name}, connected to ${context.state.name(client.home)}`])] };
  }),
};

const CONFIG_MODES = ['session', 'transaction', 'stage', 'reload', 'show', 'global'] as const;

interface ConfigArgs {
  readonly mode: (typeof CONFIG_MODES)[number] | undefined;
  /** The given settings. One that is named without a value, as in `config show level`, has its default. */
  readonly changes: Options;
}

function parseConfig(statement: Statement, { system }: CommandScope): ConfigArgs | Problem {
  const reader = new ArgumentReader(statement, 'config name=value');
  const mode = CONFIG_MODES.find((word) => word === statement.words[0]?.text.toLowerCase());
  if (mode !== undefined) reader.skip();
  const isQuery = mode === 'show' || mode === 'global';
  const bareName = isQuery || mode === 'stage' ? reader.skip() : undefined;
  const problem =
    reader.expectEnd() ??
    reader.rejectNode() ??
    reader.rejectBackground() ??
    (isQuery ? reader.rejectOptions() : undefined);
  if (problem !== undefined) return problem;
  const changes = parseSettings(statement, system);
  if (isProblem(changes)) return changes;

  if (bareName !== undefined) {
    const defaultSetting = findDefaultSetting(system, bareName, mode === 'stage');
    return isProblem(defaultSetting) ? defaultSetting : { mode, changes: { ...defaultSetting, ...changes } };
  }

  if (mode === 'session' || mode === 'transaction') {
    // A client's settings are defaults for its operations, so some operation must take the option.
    const isForOperations = ({ on }: OptionSpec): boolean => on.some((verb) => system.verbs.includes(verb));
    const clusterWide = system.options.find((spec) => spec.name in changes && !isForOperations(spec));
    if (clusterWide !== undefined)
      return new Problem(`${clusterWide.name} cannot be set for one client`, `use config ${clusterWide.name}=…`);
  }

  // Without any setting, every mode but `reload` is the same as `config` alone.
  const keepsMode = mode === 'reload' || statement.options.length > 0;
  return { mode: keepsMode ? mode : undefined, changes };
}

/** The named setting with its default value. If it has none, the value is empty, unless `needsDefault` forbids that. */
function findDefaultSetting(system: System, named: WordToken, needsDefault: boolean): Options | Problem {
  const spec = findOptionSpec(system, named.text, 'config');
  if (spec === undefined)
    return new Problem(
      `${system.title} has no runtime setting "${clipInput(named.text)}" here`,
      'config lists them',
      named,
    );
  if (needsDefault && spec.default === undefined)
    return new Problem(`${spec.name} has no default`, `write ${spec.name}=value`, named);
  return { [spec.name]: spec.default ?? '' };
}

/** Parses the statement's options. If the first is one that only `use` can set, the error says how to set it. */
function parseSettings(statement: Statement, system: System): Options | Problem {
  const options = parseSystemOptions(system, 'config', statement.options);
  if (!isProblem(options)) return options;

  const { name: first, value } = statement.options[0] ?? {};
  const known = system.options.find((spec) => spec.name.toLowerCase() === first?.text);
  const isFixedAtStart = known?.on.includes('use') === true && !known.on.includes('config');
  if (first === undefined || !isFixedAtStart) return options;
  return new Problem(
    `${system.title} cannot change ${clipInput(first.text)} at runtime`,
    `set it when starting a cluster: use ${system.name} ${formatSetting(known.name, clipInput(value?.text ?? ''))}`,
    sourceSpanOf(first),
  );
}

function runConfig(context: CommandContext, { mode, changes }: ConfigArgs): CommandResult | Problem {
  switch (mode) {
    case undefined:
      return configureCluster(context, changes);
    case 'session':
    case 'transaction':
      return configureClient(context, changes, mode);
    case 'stage':
    case 'reload':
      return stageSettings(context, changes, mode);
    case 'show':
    case 'global':
      return showSettings(context, changes, mode);
  }
}

function configureCluster(context: CommandContext, changes: Options): CommandResult | Problem {
  const { state, statement } = context;
  const result = applySettings(context, changes);
  if (isProblem(result)) return result;

  // The caller's own earlier settings must not hide the new values from it.
  const caller = state.clients.get(statement.client?.name.text ?? state.currentClient);
  if (caller !== undefined) {
    caller.options = Object.fromEntries(Object.entries(caller.options).filter(([name]) => !(name in changes)));
  }
  return result;
}

function configureClient(
  context: CommandContext,
  changes: Options,
  scope: 'session' | 'transaction',
): CommandResult | Problem {
  const client = context.resolveClient();
  if (isProblem(client)) return client;

  // The first change in a transaction saves the settings, which the session restores if it does not commit.
  const txn = scope === 'transaction' ? client.txn : undefined;
  if (txn !== undefined && client.optionsBefore?.txn !== txn) client.optionsBefore = { txn, options: client.options };
  client.options = { ...client.options, ...changes };

  const proviso = txn === undefined ? '' : ', unless the transaction is rolled back';
  return reportSettings(changes, changes, ` for client "${client.name}" only${proviso}`);
}

/** `stage` keeps the changes for later. `reload` applies them, with those that were kept. */
function stageSettings(context: CommandContext, changes: Options, mode: 'stage' | 'reload'): CommandResult | Problem {
  const { state } = context;
  const staged = { ...state.stagedOptions, ...changes };
  const config = buildSystemConfig(state.system, { ...state.options, ...staged }, state.nodes);
  if (isProblem(config)) return config;

  if (mode === 'stage') {
    state.stagedOptions = staged;
    return reportSettings(changes, changes, ' after the next reload');
  }

  state.stagedOptions = {};
  const result = applySettings(context, staged);
  return isProblem(result) ? result : { ...result, showInFull: true };
}

/** `global` shows the cluster's values, and `show` those that apply to the client. */
function showSettings(context: CommandContext, defaults: Options, mode: 'show' | 'global'): CommandResult | Problem {
  const clusterValues = { ...defaults, ...impliedDefaults(context.state), ...context.state.options };
  if (mode === 'global') return reportSettings(defaults, clusterValues);

  const client = context.resolveClient();
  if (isProblem(client)) return client;
  return reportSettings(defaults, { ...clusterValues, ...client.options });
}

/** Prints `name=value` for each name in `named`, with its value from `values`. */
function reportSettings(named: Options, values: Options, suffix: string = ''): CommandResult {
  const settings = Object.keys(named).map((name) => `${name}=${values[name]}`);
  return { blocks: [textBlock([settings.join('  ') + suffix])], showInFull: true };
}

/** The defaults that depend on the other settings. */
function impliedDefaults({ system, options, world }: SessionState): Options {
  return Object.fromEntries(
    system.options.flatMap(({ name, impliedDefault }) =>
      impliedDefault === undefined ? [] : [[name, impliedDefault(options, world.config as object)]],
    ),
  );
}

/** Changes the running cluster's settings, and lists all those that can be changed. */
function applySettings(context: CommandContext, changes: Options): CommandResult | Problem {
  const { state } = context;
  const options = { ...state.options, ...changes };
  const next = buildSystemConfig(state.system, options, state.nodes);
  if (isProblem(next)) return next;
  if (Object.keys(changes).length > 0) {
    state.options = options;
    setConfig(state.world, next, context.n);
  }

  const values = { ...impliedDefaults(state), ...options };
  const shown = visibleOptionsOf(state.system, 'config').map(
    (spec) => `${spec.name}=${values[spec.name] ?? spec.default ?? ''}`,
  );
  const text =
    shown.length === 0
      ? `${state.system.title} has no options that can be changed at runtime in this simulator`
      : shown.join('  ');
  return withOptionNotes([textBlock([text])], state, changes);
}

export const configCommand: Command<ConfigArgs> = {
  verb: 'config',
  pattern: 'config NAME=VALUE',
  wording: {
    text: ({ statement }) =>
      statement.options.map(({ name, value }) => `${name.text} is now '${value.text}'`).join(', '),
    style: 'dim',
  },
  usage: ['config', 'config name=value', 'config session name=value', 'config stage name=value', 'config reload'],
  help: 'show or change the options that the real system can change at runtime',
  example: 'config',
  group: 'session',
  changes: 'world',
  // Without arguments, it only lists settings.
  revealsNothing: ({ words, options }) => words.length + options.length === 0,
  parse: parseConfig,
  run: synchronousCommand(runConfig),
};
