import '../harness/systems.ts';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { openSession } from '../../src/commands/index.ts';
import type { Session } from '../../src/session/session.ts';
import { render } from '../../src/view/render.ts';
import { executeLine } from '../harness/session-scripts.ts';

/**
 * Checks explanations on the modelled systems: every rule has its facts, and every blamed command
 * was run.
 */
const node = fc.constantFrom('a', 'b', 'c');
const line = fc.oneof(
  fc
    .tuple(fc.constantFrom('partition', 'crash', 'powerloss', 'pause', 'restart', 'resume'), node)
    .map((words) => words.join(' ')),
  fc
    .tuple(node, node)
    .filter(([x, y]) => x !== y)
    .map(([x, y]) => `cut ${x} -> ${y}`),
  fc.constantFrom(
    'heal',
    'wait 300ms',
    'wait 4s',
    'wait 25s',
    'loss a b 50%',
    'slow b 900ms',
    'delay a c 3s',
    'skew b +60s',
    'drift a 0.25x',
  ),
  fc
    .tuple(fc.constantFrom('set x 1', 'set x 2', 'read x', 'cas x 1 2', 'delete x'), node, fc.boolean())
    .map(([text, at, background]) => `${text} @${at}${background ? ' &' : ''}`),
);

function outputOf(session: Session, text: string): readonly string[] {
  return executeLine(session, text).flatMap((reply) =>
    render(reply.blocks, { width: 2000, colour: false, ascii: false }),
  );
}

describe('why on etcd and Cassandra under random faults', () => {
  it.each(['etcd', 'cassandra', 'etcd a b c d e pre-vote=false', 'cassandra rf=2'])(
    '%s: every command has an explanation that blames only commands that were run',
    (system) => {
      fc.assert(
        fc.property(fc.integer({ min: 1, max: 99 }), fc.array(line, { minLength: 2, maxLength: 7 }), (seed, lines) => {
          const session = openSession();
          const commandTexts = new Map<number, string>();
          for (const text of [`use ${system} seed=${seed}`, 'set x 0', ...lines]) {
            outputOf(session, text);
            commandTexts.set(session.commands, text.replace(/ &$/, ''));
          }
          const { commands } = session;
          for (let n = 2; n <= commands; n++) {
            const text = outputOf(session, `why ${n} more`).join('\n');
            expect(text).not.toContain('undefined');
            expect(text).not.toContain('NaN');
            for (const [, quoted, command] of text.matchAll(/`([^`]+)` \(command (\d+)\)/g))
              expect(commandTexts.get(Number(command))).toBe(quoted?.replace(/ &$/, ''));
          }
          expect(outputOf(session, 'diagram').length).toBeGreaterThan(1);
        }),
        { numRuns: 6 },
      );
    },
  );
});
