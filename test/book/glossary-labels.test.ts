import '../harness/systems.ts';
import { describe, expect, it } from 'vitest';
import { parseGeneratedCommand } from '../../src/book/parse/fields.ts';
import { runLines } from '../../src/book/run/statements.ts';
import { openSession } from '../../src/commands/index.ts';
import { capClassOf, measurePacelc, pacelcClassOf } from '../../src/commands/pacelc/measure.ts';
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
  'riak pr=2 pw=2': UNSEEN_VERSION,
  'kafka acks=1': 'partition c; wait 2m; ben@c: set x 1',
};

/** Runs that show the exception to a label, by system. */
const EXCEPTIONS: Readonly<Record<string, string>> = {
  mysql: `use mysql; partition c; set x 1 @c; expect ok
    heal; settle; read x@a; expect none`,
  dynamo: 'use dynamo nodes=5; partition e; wait 2m; set x 1 @e; expect not ok',
  hbase: `use hbase; set x old; partition a; wait 2m
    ben@b: set x new; expect ok
    ana@a: read x; expect stale`,
};

function failuresOf(script: string): readonly string[] {
  const commands = script.split('\n').map((line) => parseGeneratedCommand(line.trim()));
  return runToCompletion(runLines(openSession(), commands))
    .filter(({ reply }) => reply.problem !== undefined || reply.rows.some(({ held }) => held === false))
    .map(({ reply }) => reply.statement.text);
}

describe.each(systems.map(({ name }) => name))('the glossary entry of %s', (name) => {
  const { inPartition = [], usualLabel } = standardGlossary().lookUp(name) ?? {};

  it('covers the defaults first, and gives the usual label and a section', () => {
    expect(inPartition, `give ${name} an entry with inPartition in chapters/glossary`).not.toEqual([]);
    const [first, ...others] = inPartition;
    expect(first?.with === undefined || first.exception !== undefined).toBe(true);
    expect(others.filter((behaviour) => behaviour.with === undefined || behaviour.exception !== undefined)).toEqual([]);
    expect(inPartition.some(({ section }) => section !== undefined)).toBe(true);
    expect(usualLabel).toMatch(/CP|AP|CA/);
  });

  if (inPartition[0]?.exception !== undefined) {
    it('has an exception that a run shows', () => {
      expect(failuresOf(EXCEPTIONS[name] ?? expect.unreachable(`add ${name} to EXCEPTIONS`))).toEqual([]);
    });
  }

  const claims = inPartition.map(
    ({ with: settings = '', label, exception }) => [`${name} ${settings}`.trim(), label, exception] as const,
  );
  it.each(claims)('labels %s as %s', (configuration, label, exception) => {
    const measurement = runToCompletion(measurePacelc(openSession(), configuration));
    if (isProblem(measurement)) throw new Error(measurement.toString());
    const measured = capClassOf(measurement);
    if (label === 'CP' && exception !== undefined) {
      expect(pacelcClassOf(measurement)).toBe('PC/EC');
      expect(measurement.partitioned).toMatchObject({ minorityAcknowledgedWrite: false, model: 'sequential' });
      return;
    }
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
