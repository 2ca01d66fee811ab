import { NO_MACHINE } from '../core/ids.ts';
import { Problem } from '../core/problem.ts';
import { clipInput } from '../core/text.ts';
import { toMs } from '../core/units.ts';
import { formatStatement, formatValue } from '../lang/format.ts';
import type { TimelineEntry } from './command.ts';
import { renumberCommandReference } from './renumber.ts';
import type { ClusterSetup } from './state.ts';

const SCRIPT_VERSION = 1;

/** `save` writes this header, then `use … seed=N`, then the commands. */
export const SCRIPT_HEADER = `# cap-tutor script ${SCRIPT_VERSION}`;

/** The format version that a comment declares, if it is a script header. */
export function declaredScriptVersion(comment: string): string | undefined {
  return /^#\s*cap-tutor\s+script\s+v?(\d[\d.]*)\s*$/i.exec(comment)?.[1];
}

/**
 * Refuses a script whose header names a newer format. The header is any of the comment lines before
 * the first command.
 */
export function checkScriptVersion(text: string, file: string): Problem | undefined {
  for (const [line] of text.matchAll(/\S[^\r\n]*/g)) {
    if (!line.startsWith('#')) break;
    const version = declaredScriptVersion(line);
    if (version !== undefined && Number.parseFloat(version) > SCRIPT_VERSION)
      return new Problem(
        `${clipInput(file, 200)}: script format version ${clipInput(version)} is newer than this cap-tutor supports (version ${SCRIPT_VERSION})`,
        `upgrade cap-tutor, or change the header to "${SCRIPT_HEADER}" to try the script anyway`,
      );
  }
  return undefined;
}

/** Formats the `use` command that recreates this cluster. */
export function formatUseCommand(setup: ClusterSetup): string {
  const words = ['use', setup.system.name, ...setup.nodes];
  const options: string[] = [];
  for (const [name, value] of Object.entries(setup.options)) options.push(`${name}=${formatValue(value)}`);
  const net = formatNetwork(setup);
  if (net !== '') options.push(`net=${formatValue(net)}`);
  if (setup.cold) options.push('boot=cold');
  else if (setup.leader !== NO_MACHINE && setup.leader !== 0) options.push(`leader=${setup.nodes[setup.leader]}`);
  return [...words, ...options, `seed=${setup.seed}`].join(' ');
}

/** The value of `net=`. It is empty for the default. */
export function formatNetwork(setup: Omit<ClusterSetup, 'seed'>): string {
  const distance = setup.sites.length > 0 ? setup.sites.map((site) => site.join(' ')).join(' | ') : setup.net;
  const net = [
    ...(distance === 'lan' ? [] : [distance]),
    ...setup.far.map(
      ({ between: [a, b], roundTripUs }) => `${setup.nodes[a]}-${setup.nodes[b]} ${toMs(roundTripUs)}ms`,
    ),
  ];
  return net.join(', ');
}

export function formatSessionScript(setup: ClusterSetup, path: readonly TimelineEntry[]): string {
  const lines = [SCRIPT_HEADER, formatUseCommand(setup)];
  const numbers = new Map<number, number>();
  for (const entry of path) {
    // Each line after the header is one command, so its index is its number on replay.
    numbers.set(entry.n, lines.length);
    lines.push(formatStatement(renumberCommandReference(entry.statement, (n) => numbers.get(n) ?? n)));
    if (entry.rewindText !== undefined) lines.push(entry.rewindText);
  }
  return `${lines.join('\n')}\n`;
}
