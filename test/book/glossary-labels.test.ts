import '../harness/systems.ts';
import { describe, expect, it } from 'vitest';
import { parseGeneratedCommand } from '../../src/book/parse/fields.ts';
import { runLines } from '../../src/book/run/statements.ts';
import { openSession } from '../../src/commands/index.ts';
import { capClassOf, measurePacelc } from '../../src/commands/pacelc/measure.ts';
import { isProblem } from '../../src/core/problem.ts';
import { runToCompletion } from '../../src/core/run-to-completion.ts';
import { standardGlossary } from '../../src/glossary/glossary.ts';
import { systems } from '../../src/systems/index.ts';

/** The delete is concurrent with a version that its client has not read, so that version survives. */
const UNSEEN_VERSION = 'set x 1; ana: read x; set x 2; ana: delete x; read x';

/** Runs that refute a guarantee which holds in the workload of `pacelc`. */
const COUNTEREXAMPLES: Readonly<Record<string, string>> = {
  'cassandra level=quorum': 'skew b +50ms; ana@b: set x 1; ben@a: set x 2; read x@c',
  mongodb: `set x old; settle; partition a; ana@a: set x new &
    wait 1s; ben@a: read x
    wait 30s; carl@b: read x`,
  dynamo: UNSEEN_VERSION,
  'riak pr=2 pw=2': UNSEEN_VERSION,
  'kafka acks=1': 'partition c; wait 2m; ben@c: set x 1',
};

function failuresOf(script: string): readonly string[] {
  const commands = script.split('\n').map((line) => parseGeneratedCommand(line.trim()));
  return runToCompletion(runLines(openSession(), commands))
    .filter(({ reply }) => reply.problem !== undefined || reply.rows.some(({ held }) => held === false))
    .map(({ reply }) => reply.statement.text);
}

describe.each(systems.map(({ name }) => name))('the glossary entry of %s', (name) => {
  const { inPartition = [], usualLabel } = standardGlossary().lookUp(name) ?? {};

  it('starts with the defaults, and gives the usual label and a section', () => {
    expect(inPartition, `give ${name} an entry with inPartition in chapters/glossary`).not.toEqual([]);
    expect(inPartition.findLastIndex((behaviour) => behaviour.with === undefined)).toBe(0);
    expect(inPartition.some(({ section }) => section !== undefined)).toBe(true);
    expect(usualLabel).toMatch(/CP|AP|CA/);
  });

  const claims = inPartition.map(({ with: settings = '', label }) => [`${name} ${settings}`.trim(), label] as const);
  it.each(claims)('labels %s as %s', (configuration, label) => {
    const measurement = runToCompletion(measurePacelc(openSession(), configuration));
    if (isProblem(measurement)) throw new Error(measurement.toString());
    const measured = capClassOf(measurement);
    const counterexample = COUNTEREXAMPLES[configuration];
    if (counterexample === undefined) {
      expect(label).toBe(measured);
      return;
    }
    expect(['CP', 'AP']).toContain(measured);
    const refutation = measured === 'CP' ? 'expect check linearizable violated' : 'expect not ok';
    expect(failuresOf(`use ${configuration}\n${counterexample}\n${refutation}`)).toEqual([]);
    expect(label).toBe('neither');
  });
});
