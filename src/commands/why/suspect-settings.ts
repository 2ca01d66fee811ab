import type { SessionInternals, TimelineEntry } from '../../session/command.ts';
import { findOptionSpec, formatSetting } from '../../session/options.ts';
import { timelinePathTo } from '../../session/timeline.ts';
import type { Options } from '../../systems/index.ts';
import type { Factor } from '../../why/index.ts';
import { parseCommands } from './edit-statement.ts';
import type { Observation } from './judge-variant.ts';
import { findPromoted } from './manual-failover.ts';
import { listSettingsOf } from './variant-runs.ts';

// The settings that may have caused a result, and the stricter ones that may have prevented it, for verified-causes.ts
// to try. A suspect setting is a `Factor` with the commands that have it: `level=QUORUM` on command 4, or an option of
// `use`, which has none.

/**
 * Lists the options of `use`, `config` and operations. A setting that is repeated counts once,
 * except on the explained operation and the write that it missed. On other operations, options that
 * the cluster cannot have are left out, such as `ttl=5s`. Options that select the topology define
 * the system under study, so they are no causes.
 */
export function listSettings(
  session: SessionInternals,
  path: readonly TimelineEntry[],
  { result, missedWrite }: Observation,
): readonly Factor[] {
  const { system, results } = session.state;
  const isRead = (verb: string): boolean =>
    system.operations.some((spec) => spec.verb === verb && (spec.kind === 'read' || spec.readOnly === true));
  const isClusterWide = (name: string): boolean =>
    system.options.some((spec) => spec.name === name && (spec.on.includes('use') || spec.on.includes('config')));

  const factors = new Map<string, Factor>();
  for (const entry of path) {
    const { n, command, statement } = entry;
    if (command.verb !== 'config' && !system.verbs.includes(statement.verb)) continue;
    const isExplained = n === result.n;
    // Outside a transaction, the options of another read only change how much time it uses up.
    if (!isExplained && isRead(statement.verb) && results.get(n)?.txn === undefined) continue;

    const countsAlone = isExplained || n === missedWrite;
    for (const { name, value, text } of listSettingsOf(session, entry)) {
      if (findOptionSpec(system, name, statement.verb)?.isData === true) continue;
      if (statement.impliedOptions?.includes(name)) continue;
      if (!isExplained && !isClusterWide(name)) continue;
      // Settings with the same key become one factor.
      const key = `${countsAlone ? n : ''} ${name}=${value}`;
      factors.set(key, { setting: { name, value, text }, commands: [...(factors.get(key)?.commands ?? []), n] });
    }
  }

  const hasProtected = ({ setting }: Factor): boolean =>
    system.options.some(
      ({ name, protectiveErrors }) => name === setting?.name && protectiveErrors?.test(result.error ?? ''),
    );
  return [...factors.values(), ...listSettingsOfUse(session)].filter((factor) => !hasProtected(factor));
}

/** The options of `use` that differ from their defaults, as they were typed. */
function listSettingsOfUse(session: SessionInternals): readonly Factor[] {
  const { system, setup } = session.state;
  const { start } = timelinePathTo(session.head);
  const typed = start === undefined ? [] : listSettingsOf(session, start);
  return Object.entries(setup.options)
    .filter(([name, value]) => value !== defaultOf(session, name))
    .filter(([name]) => findOptionSpec(system, name, 'use')?.selectsTopology !== true)
    .map(([name, value]) => {
      const text = typed.find((setting) => setting.name === name)?.text ?? formatSetting(name, value);
      return { setting: { name, value, text }, commands: [] };
    });
}

/** The options that the system's guarantees require, if a client can choose them per operation, and its other strict ones. */
export function listConsistencyOptions(session: SessionInternals): readonly Options[] {
  const { guarantees, consistencyOptions = [] } = session.state.system;
  const requirements = new Set(guarantees.map((guarantee) => guarantee.with));
  const required = [...requirements].map((text) => parseOperationOptions(session, text));
  return [...required.filter((options) => options !== undefined), ...consistencyOptions];
}

/** Parses options of `use`, such as `level=QUORUM`. Undefined if there is one that no operation accepts. */
function parseOperationOptions(session: SessionInternals, text: string): Options | undefined {
  const { system } = session.state;
  const [use] = parseCommands(session, `use ${system.name} ${text}`);
  const options: Record<string, string> = {};
  for (const { name, value } of use?.options ?? []) {
    const spec = findOptionSpec(system, name.text, 'use');
    if (spec === undefined || !spec.on.some((verb) => system.verbs.includes(verb))) return undefined;
    options[spec.name] = value.text;
  }
  return options;
}

export function isTimeLimit({ state }: SessionInternals, name: string): boolean {
  return (
    name === 'timeout' ||
    state.system.options.some((spec) => spec.name === name && (spec.values === 'duration' || spec.isTimeLimit === true))
  );
}

export function defaultOf({ state }: SessionInternals, name: string): string | undefined {
  return state.system.options.find((spec) => spec.name === name)?.default;
}

/** The settings that protect acknowledged writes, cheapest first. The last waits for the node that was promoted. */
export function listDurabilityOptions(session: SessionInternals): readonly Options[] {
  const { state } = session;
  const { durabilityOptions = [], awaitReplica } = state.system;
  const promoted = findPromoted(session);
  if (promoted === undefined || awaitReplica === undefined) return durabilityOptions;
  return [...durabilityOptions, awaitReplica(state.name(promoted), state.servers.length - 1)];
}

/** The client library that chooses an option's default, if the server does not. */
export function defaultClientOf({ state }: SessionInternals, name: string): string | undefined {
  return state.system.options.find((spec) => spec.name === name)?.defaultClient;
}
