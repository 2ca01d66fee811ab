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
  const { system, setup, results } = session.state;
  const isClusterWide = (verb: string): boolean => verb === 'use' || verb === 'config';
  const factors = new Map<string, Factor>();
  for (const entry of path) {
    const { n, command, statement } = entry;
    if (command.verb !== 'config' && !system.verbs.includes(statement.verb)) continue;
    const isRead = system.operations.some(
      ({ verb, kind, readOnly }) => verb === statement.verb && (kind === 'read' || readOnly === true),
    );
    // Outside a transaction, the options of another read only change how much time it uses up.
    if (n !== result.n && isRead && results.get(n)?.txn === undefined) continue;
    for (const { name, value, text } of listSettingsOf(session, entry)) {
      if (findOptionSpec(system, name, statement.verb)?.isData === true) continue;

      if (n !== result.n && !system.options.some((spec) => spec.name === name && spec.on.some(isClusterWide))) continue;
      const key = `${n === result.n || n === missedWrite ? n : ''} ${name}=${value}`;
      factors.set(key, { setting: { name, value, text }, commands: [...(factors.get(key)?.commands ?? []), n] });
    }
  }
  const ofUse = Object.entries(setup.options).filter(
    ([name, value]) =>
      value !== defaultOf(session, name) && findOptionSpec(system, name, 'use')?.selectsTopology !== true,
  );
  const { start } = timelinePathTo(session.head);
  const typed = start === undefined ? [] : listSettingsOf(session, start);
  const spell = (name: string, value: string): string =>
    typed.find((setting) => setting.name === name)?.text ?? formatSetting(name, value);
  return [
    ...factors.values(),
    ...ofUse.map(([name, value]) => ({ setting: { name, value, text: spell(name, value) }, commands: [] })),
  ];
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
