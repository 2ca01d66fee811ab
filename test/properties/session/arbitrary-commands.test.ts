import fc from 'fast-check';
import { expect, it } from 'vitest';
import { isProblem } from '../../../src/core/problem.ts';
import type { System } from '../../../src/systems/index.ts';
import { propertyRunsPerCase } from '../../harness/run-counts.ts';
import { anySeed, formatReply, openSeededSession } from '../../harness/session-scripts.ts';
import { systems } from '../../harness/systems.ts';
import { runJobToCompletion } from '../../harness/transcripts.ts';

// Other property tests use only valid commands that all systems share. This one mixes each system's
// own commands, valid or not, with inspection commands.

const INSPECTION_COMMANDS = [
  'why more',
  'why more',
  'show',
  'state',
  'log',
  'diagram',
  'play',
  'history',
  'stats',
  'check all',
  'step 3',
  'undo',
  'redo',
];

function anyLineFor({ operations, nodes = ['a', 'b', 'c'], auxiliaryNodes = [] }: System): fc.Arbitrary<string> {
  const combine = (...words: readonly (readonly string[])[]) =>
    fc.tuple(...words.map((choices) => fc.constantFrom(...choices))).map((all) => all.join(' '));
  const examples = operations.map(({ example }) => example);
  return fc.oneof(
    combine(['', 'ana:'], examples, ['', '', '&', 'timeout=0s', `@${nodes.at(-1)}`]),
    combine(
      ['partition', 'crash', 'powerloss', 'wipe', 'restart', 'pause', 'resume'],
      [...nodes, ...auxiliaryNodes, 'ana'],
    ),
    combine(INSPECTION_COMMANDS),
  );
}

/**
 * A rejected command must not create its client, and a lost connection reset must not be treated as
 * a message.
 */
const REGRESSIONS = ['ana: read x timeout=0s; pause ana; why', 'set x 1; cut a b; crash a; step 9; why more'];

it.each(systems)('$name handles any command without crashing or printing an unfilled placeholder', (system) => {
  fc.assert(
    fc.property(anySeed, fc.array(anyLineFor(system), { minLength: 3, maxLength: 14 }), (seed, lines) => {
      const session = openSeededSession(system.name, seed);
      for (const line of lines) {
        const statements = session.parse(line);
        for (const statement of isProblem(statements) ? [] : statements)
          expect(formatReply(runJobToCompletion(session.execute(statement)))).not.toMatch(
            /undefined|NaN|\[object|\{(node|command):/,
          );
      }
    }),
    {
      ...propertyRunsPerCase(100, systems.length, 8),
      examples: REGRESSIONS.map((line): [number, string[]] => [1, [line]]),
    },
  );
});
