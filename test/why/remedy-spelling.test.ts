import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { openSession } from '../../src/commands/index.ts';
import { quote } from '../../src/lang/quoted-strings.ts';
import type { Statement } from '../../src/lang/statement.ts';
import type { Session } from '../../src/session/session.ts';
import type { SuggestionRecord } from '../../src/view/view-model.ts';
import { propertyRuns } from '../harness/run-counts.ts';
import { anySeed, executeLine, executeVerbatim, openSeededSession } from '../harness/session-scripts.ts';
import { systems } from '../harness/systems.ts';

function remediesOf(session: Session, n: number): readonly SuggestionRecord[] {
  return executeVerbatim(session, `why ${n}`)[0]?.rows.at(-1)?.explanation?.remedies ?? [];
}

function suggest(script: string, n?: number): readonly string[] {
  const session = openSession();
  executeVerbatim(session, `use ${script}`);
  return remediesOf(session, n ?? session.commands).map(([text, caveat]) =>
    caveat === undefined ? text : `${text} (${caveat})`,
  );
}

const awkwardValue = fc
  .array(fc.constantFrom('a', ' ', '"', "'", '\\', '@b', ' @c', ' timeout=5s ', ';', ' &', '=', '#', 'ana: ', 'none'), {
    minLength: 1,
    maxLength: 5,
  })
  .map((pieces) => `v${pieces.join('')}`);

const scenes = fc.record({
  value: awkwardValue,
  fault: fc.constantFrom('partition', 'crash', 'pause'),
  node: fc.constantFrom('a', 'b', 'c'),
  client: fc.constantFrom('', 'ana: '),
  isNodeOnKey: fc.boolean(),
  isRepaired: fc.boolean(),
});

/** Every system has a remedy for this scene. */
const CRASHED_LEADER = {
  value: 'a@b',
  fault: 'crash',
  node: 'a',
  client: '',
  isNodeOnKey: true,
  isRepaired: false,
} as const;

describe('a remedy', () => {
  it.each(systems.map(({ name }) => name))("keeps the user's value, client, options and node on %s", (system) => {
    let checked = 0;
    fc.assert(
      fc.property(anySeed, scenes, (seed, { value, fault, node, client, isNodeOnKey, isRepaired }) => {
        const session = openSeededSession(system, seed);
        const { servers, system: spec } = session.state;
        const at = servers['abc'.indexOf(node)] ?? servers[0];
        const [verb, argument] = system === 'kubernetes' ? ['apply', `image=${quote(value)}`] : ['set', quote(value)];
        const timeout = spec.options.some(({ name, on }) => name === 'timeout' && on.includes(verb))
          ? ' timeout=3s'
          : '';
        const spell = (target: string | undefined): string =>
          isNodeOnKey ? `x@${target} ${argument}` : `x ${argument} @${target}`;
        executeLine(session, `${fault} ${node}`);
        const [reply] = executeVerbatim(session, `${client}${verb} ${spell(at)}${timeout}`);
        if (reply === undefined || reply.problem !== undefined) return;
        if (isRepaired) executeLine(session, 'heal; restart; resume');
        for (const [text] of remediesOf(session, reply.n)) {
          const retry = (session.parse(text) as readonly Statement[]).at(-1) as Statement;
          expect(retry.text, text).toContain(`${client}${verb} ${spell(retry.at?.text)}`);
          // A remedy changes the node or the options, never both.
          if (retry.at?.text !== at) expect(retry.text).toBe(`${client}${verb} ${spell(retry.at?.text)}${timeout}`);
          expect(servers).toContain(retry.at?.text);
          checked++;
        }
      }),
      { ...propertyRuns(8), examples: [[1, CRASHED_LEADER]] },
    );
    expect(checked).toBeGreaterThan(0);
  });

  it.each([
    [
      'etcd; partition c; set note@c "retry timeout=5s please"; heal; settle',
      3,
      'set note@c "retry timeout=5s please" (it works now)',
    ],
    ['cassandra; crash b; set m@c "ana@example.org" level=all', 3, 'set m@c "ana@example.org" level=quorum'],
    ['etcd; set x "a; b"; crash b; ana: cas x "a; b" "c & d" @b', 4, 'ana: cas x "a; b" "c & d" @a'],
    ['etcd; set x none; crash b; cas x "none" new @b', 4, 'cas x "none" new @a'],
    ['etcd; crash c; set x=1 @c', 3, 'set x 1 @a'],
    ['couchdb; set x 1 @a; ben: read x @c', 3, 'replicate a c; ben: read x @c'],
  ])('is spelled like the command: %s', (script, n, expected) => {
    expect(suggest(script, n)).toContain(expected);
  });

  it.each([
    ['redis; partition a; set x 1 @b', 'set x 1 @a (may be lost: a is cut off)'],
    ['redis-active-active; partition a; crash c; set x 1 @c', 'set x 1 @a (a is cut off; reads elsewhere miss it)'],
    ['etcd; set x 1; partition c; set x 2; read x @c', 'read x @c level=serializable (returns a stale value)'],
  ])('says if its success is only apparent: %s', (script, expected) => {
    expect(suggest(script)).toContain(expected);
  });
});
