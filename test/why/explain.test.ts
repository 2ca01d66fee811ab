import { describe, expect, it } from 'vitest';
import { toPlainText } from '../../src/view/block.ts';
import { diagnose } from '../../src/why/diagnosis/diagnose.ts';
import { findSuspects } from '../../src/why/diagnosis/suspects.ts';
import { explainCommand } from '../../src/why/explain-command.ts';
import { explainOperation } from '../../src/why/explain-operation.ts';
import { formatParagraph } from '../../src/why/text/format-clause.ts';
import { leaderElectionProgram } from './toy-leader-election.ts';
import { type RegisterRequest, registerProgram } from './toy-register.ts';
import { explanationLines, TracedCluster } from './traced-cluster.ts';

/**
 * `why` is independent of any protocol, so these tests use a toy replicated register and a toy
 * leader election.
 */
const write = (value: string, need: number, version?: number): RegisterRequest => ({
  write: value,
  need,
  ...(version === undefined ? {} : { version }),
});
function suspectedFaults(input) {
  const diagnosis = diagnose(input);
  return findSuspects(diagnosis).map((command) => `${diagnosis.run.faults.injectedBy(command)?.kind} ${command}`);
}
const joinLines = (lines: readonly string[]): string => lines.join('\n');

function writeDuringPartition(): { cluster: TracedCluster; writeOp: number } {
  const cluster = new TracedCluster(registerProgram);
  cluster.call('set x init', write('init', 3), 0);
  cluster.run('partition a b');
  return { cluster, writeOp: cluster.call('set x apple', write('apple', 2), 0) };
}

describe('a successful operation', () => {
  it('reports the replicas that were not required and the latency breakdown', () => {
    const { cluster, writeOp } = writeDuringPartition();
    const lines = cluster.why(writeOp);
    expect(lines[0]).toMatch(/^`set x apple` succeeded after \d(\.\d)? ms$/);
    expect(joinLines(lines)).toContain(
      'not required: a asked c, but the message was lost on link a–c because of `partition a b` (command 2)',
    );
    expect(joinLines(lines)).toMatch(/where the time went: 2 messages b–a 1(\.\d)? ms · disk flush on [ab] 0\.\d+ ms/);
  });

  it('blames the fault that slowed it', () => {
    const cluster = new TracedCluster(registerProgram);
    cluster.run('slow b 500ms');
    const op = cluster.call('set x apple', write('apple', 3), 0);
    expect(joinLines(cluster.why(op))).toMatch(/a–b 50\d ms because of `slow b 500ms` \(command 1\)/);
    expect(suspectedFaults(cluster.input(op))).toEqual(['slow 1']);
  });
});

describe('a stale read', () => {
  it('reports which replica served the read and why it missed the write', () => {
    const { cluster, writeOp } = writeDuringPartition();
    const read = cluster.call('read x@c', { need: 1 }, 2);
    const missedWrite = { op: writeOp, isRemoval: false, returnUs: cluster.finished(writeOp)?.returnUs ?? 0 };
    expect(cluster.why(read, { missedWrite }).slice(0, 3)).toEqual([
      '`read x@c` succeeded after 0.1 ms, but the result is stale',
      '  the latest write, `set x apple` (command 3), was acknowledged just before; the read was served by c',
      '    c did not receive the write: it was lost on link a–c because of `partition a b` (command 2)',
    ]);
    const explanation = explainOperation(diagnose(cluster.input(read, { missedWrite })));
    expect(suspectedFaults(cluster.input(read, { missedWrite }))).toEqual(['cut 2']);
    expect(toPlainText(formatParagraph(explanation.sentences, cluster.traceContext()))).toMatch(
      /^The read is stale: it returned init, although `set x apple` \(command 3\) had been acknowledged just before\. c was cut off from a by `partition a b` \(command 2\)\.$/,
    );
  });

  it('reports a request queued at a paused node', () => {
    const cluster = new TracedCluster(registerProgram);
    cluster.call('set x init', write('init', 3), 0);
    cluster.run('pause c');
    const writeOp = cluster.call('set x apple', write('apple', 2), 0);
    cluster.run('wait 10ms');
    const read = cluster.begin('read x@c', { need: 1 }, 2);
    cluster.run('wait 10ms');
    const missedWrite = { op: writeOp, isRemoval: false, returnUs: cluster.finished(writeOp)?.returnUs ?? 0 };
    expect(joinLines(cluster.why(read, { missedWrite }))).toContain(
      'the request to c is queued at c, paused by `pause c` (command 2)',
    );
  });

  it('reports a write that was ignored because of its older version', () => {
    const cluster = new TracedCluster(registerProgram);
    cluster.call('set x new', write('new', 3, 9), 0);
    const old = cluster.call('set x old', write('old', 3, 5), 0);
    expect(joinLines(cluster.why(old, { writeLost: true }))).toContain(
      'the write was acknowledged, but no node has it now\n    a, b and c ignored version 5: it holds 9',
    );
  });
});

describe('an operation without an answer', () => {
  it('names the quorum, the missing peers, the links and the fault command', () => {
    const { cluster } = writeDuringPartition();
    const read = cluster.call('read x@c', { need: 3 }, 2);
    expect(joinLines(cluster.why(read))).toContain(
      'copies counted by c, got 1 of 3 (c): c asked a and b, but the messages were lost on links c–a and c–b because of `partition a b` (command 2)',
    );
  });

  it('reports a request or reply lost on a cut link', () => {
    const cluster = new TracedCluster(registerProgram);
    cluster.begin('set x apple &', write('apple', 3), 0);
    cluster.run('wait 1ms');
    cluster.world.run(cluster.world.nowUs + 300, 0, 1000);
    cluster.run('cut a b');
    cluster.run('wait 3000ms');
    expect(joinLines(cluster.why(1))).toMatch(
      /2 of 3 \(a and c\): (b replied, but the reply|a asked b, but the message) was lost on link [ab]–[ab] because of `cut a b` \(command 3\)/,
    );
  });

  it('names crashed and paused peers', () => {
    const cluster = new TracedCluster(registerProgram);
    cluster.run('crash c');
    cluster.run('pause b');
    const op = cluster.call('set x apple', write('apple', 3), 0);
    const lines = joinLines(cluster.why(op));
    expect(lines).toContain('the request from a to b is queued at b, paused by `pause b` (command 2)');
    expect(lines).toContain('a asked c, but the message was lost because c was down after `crash c` (command 1)');
    expect(suspectedFaults(cluster.input(op))).toEqual(['paused 2', 'down 1']);
  });

  it('names the fault that keeps a request queued at a slow node', () => {
    const cluster = new TracedCluster(registerProgram);
    cluster.run('slow b 3000ms');
    const op = cluster.call('set x apple', write('apple', 3), 0);
    expect(joinLines(cluster.why(op))).toContain(
      '2 of 3 (a and c): the request from a to b is queued at b, slowed by `slow b 3000ms` (command 1)',
    );
  });

  it('reports its effect after the client timed out', () => {
    const cluster = new TracedCluster(registerProgram);
    cluster.call('set x new', write('new', 3, 9), 0);
    cluster.run('slow b 3000ms');
    const op = cluster.call('set x apple', write('apple', 3, 5), 0);
    cluster.run('wait 4000ms');
    expect(cluster.why(op).at(-1)).toBe('  later, after 3 s: b ignored version 5: it holds 9');
  });

  it('is explained from the events so far while still pending', () => {
    const cluster = new TracedCluster(registerProgram);
    cluster.run('partition a');
    const op = cluster.begin('set x apple &', write('apple', 2), 0);
    cluster.run('wait 100ms');
    const lines = cluster.why(op);
    expect(lines[0]).toBe('`set x apple &` is pending');
    expect(joinLines(lines)).toContain(
      'a asked b and c, but the messages were lost on links a–b and a–c because of `partition a` (command 1)',
    );
  });

  it('names the crash that broke the connection', () => {
    const cluster = new TracedCluster(registerProgram);
    cluster.run('partition a');
    const op = cluster.begin('set x apple &', write('apple', 2), 0);
    cluster.run('wait 100ms');
    cluster.run('crash a');
    cluster.run('wait 1ms');
    expect(cluster.why(op).slice(0, 2)).toEqual([
      expect.stringMatching(/^`set x apple &` ended with an unknown outcome after 10\d ms: connection reset$/),
      '  the process handling the request on a was killed by `crash a` (command 4)',
    ]);
  });
});

describe('an operation that failed', () => {
  it('gives the reason for the rejection', () => {
    const cluster = new TracedCluster(registerProgram);
    const op = cluster.call('read x@c', { need: 9 }, 2);
    expect(cluster.why(op)).toEqual([
      '`read x@c` failed after 0.1 ms: too many',
      '  c refused: 9 answers cannot come from 3 nodes',
    ]);
  });

  it('names the crash that caused a refused connection', () => {
    const cluster = new TracedCluster(registerProgram);
    cluster.run('crash c');
    const op = cluster.call('read x@c', { need: 1 }, 2);
    expect(cluster.why(op)[1]).toBe('  c refused the connection because it was down after `crash c` (command 1)');
  });

  it('traces the rejection back to an earlier step-down and its cause', () => {
    const cluster = new TracedCluster(leaderElectionProgram);
    cluster.run('wait 300ms');
    cluster.run('partition a');
    cluster.run('wait 2000ms');
    const lines = joinLines(cluster.why(cluster.call('set x 1', {}, 0)));
    expect(lines).toMatch(
      /a does not lead\n {4}.* earlier: a stepped down: within 600 ms only none answered\n {6}\d+ messages? from .* lost on .* because of `partition a` \(command 2\)/,
    );
  });
});

describe('a fault or wait command', () => {
  it('reports the lost messages, election and votes during a wait', () => {
    const cluster = new TracedCluster(leaderElectionProgram);
    cluster.run('wait 300ms');
    cluster.run('partition a');
    const before = cluster.snapshot();
    const n = cluster.run('wait 2000ms');
    const lines = explanationLines(explainCommand({ ...cluster.observedRun(before), n, text: 'wait 2s' }));
    expect(lines[0]).toBe('`wait 2s` advanced time by 2 s:');
    expect(joinLines(lines)).toMatch(/after \d+ ms: ([bc]) leads term 2\n {4}votes for \1: 2 of 2/);
    expect(joinLines(lines)).toMatch(
      /messages from a to b were lost on link a–b because of `partition a` \(command 2\)/,
    );
  });

  it('counts the messages lost to a fault so far', () => {
    const cluster = new TracedCluster(leaderElectionProgram);
    const n = cluster.run('partition a');
    cluster.run('wait 2000ms');
    const lines = explanationLines(
      explainCommand({ ...cluster.observedRun(cluster.snapshot(0)), n, text: 'partition a' }),
    );
    expect(lines[1]).toMatch(/^ {2}\d+ messages lost on links a–b and a–c, \d+ of them periodic$/);
  });
});
