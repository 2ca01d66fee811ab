import { formatValue } from '../lang/format.ts';
import { findConcept } from '../systems/concepts.ts';
import type { Options } from '../systems/index.ts';
import type { ClusterSetup } from './state.ts';

export const formatSettings = (settings: Options = {}): readonly string[] =>
  Object.entries(settings).map(([name, value]) => `${name}=${formatValue(value)}`);

/** If `name` is an idea, names the real system and settings that it started. */
export function describeConcept(name: string, { system, options }: ClusterSetup): string | undefined {
  return findConcept(name) && `Here, ${name} is ${[system.name, ...formatSettings(options)].join(' ')}`;
}
