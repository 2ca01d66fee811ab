import { isProblem } from '../../core/problem.ts';
import type { SessionInternals, TimelineEntry } from '../../session/command.ts';
import { findOptionSpec, formatSetting } from '../../session/options.ts';
import { timelinePathTo } from '../../session/timeline.ts';
import type { Options } from '../../systems/index.ts';
import type { Factor } from '../../why/index.ts';
import type { Observation } from './judge-variant.ts';
import { listSettingsOf } from './variant-runs.ts';

// The settings that may have caused a result, and the stricter ones that may have prevented it.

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
      const key = `${countsAlone ? n : ''} ${name}=${value}`;
      factors.set(key, { setting: { name, value, text }, commands: [...(factors.get(key)?.commands ?? []), n] });
    }
  }
  return [...factors.values(), ...listSettingsOfUse(session)];
}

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
  const { system } = session.state;
  const required = [...new Set(system.guarantees.map((guarantee) => guarantee.with))].flatMap((text) => {
    const parsed = session.parse(`use ${system.name} ${text}`);
    const options: Record<string, string> = {};
    for (const { name, value } of isProblem(parsed) ? [] : (parsed[0]?.options ?? [])) {
      const spec = findOptionSpec(system, name.text, 'use');
      if (spec === undefined || !spec.on.some((verb) => system.verbs.includes(verb))) return [];
      options[spec.name] = value.text;
    }
    return [options];
  });
  return [...required, ...(system.consistencyOptions ?? [])];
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

export function defaultClientOf({ state }: SessionInternals, name: string): string | undefined {
  return state.system.options.find((spec) => spec.name === name)?.defaultClient;
}
