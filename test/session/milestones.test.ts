import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { Client } from '../../src/book/exercises/diagnose/client.ts';
import { openSession } from '../../src/commands/index.ts';
import { runToCompletion } from '../../src/core/run-to-completion.ts';
import { renderStaticBook } from '../../src/frontends/export/static-book.ts';
import { recordRun } from '../../src/reader/playback/record-run.ts';
import { buildScenes } from '../../src/reader/state/page-parts.ts';
import { commandRowOf } from '../../src/reader/state/selectors.ts';
import { render } from '../../src/view/render.ts';
import { parse, verifiedHandout } from '../export/helpers.ts';
import {
  anyScript,
  anySeed,
  anySystem,
  executeLine,
  executeVerbatim,
  formatReply,
  openSeededSession,
} from '../harness/session-scripts.ts';

const PLAIN = { width: 80, colour: false, ascii: false };
const lastOutput = (script: string, slice?: number): readonly string[] =>
  render(executeVerbatim(openSession(), script, slice).at(-1)?.blocks ?? [], PLAIN);

describe('wait and settle', () => {
  it.each([
    ['use etcd; crash a; wait 3s', [/^after 1\.1 s: c was elected leader for term 3$/]],
    ['use etcd; wait 1h', []],
    ['use cassandra; crash a; wait 1m', []],
    ['use zookeeper; crash a; settle', [/c was elected leader for epoch 2/]],
    ['use mongodb; crash a; settle', [/b was elected primary for term 2/]],
    ['use dynamodb; crash a; wait 1m', [/c was elected leader for term 2/]],
    ['use redis sentinel=on; crash a; wait 1m', [/[bc] was promoted to master/]],
    ['use hbase; crash a; wait 3m', [/b took over the region/]],
    [
      'use kafka; crash a; crash k1; wait 1m',
      [/k2 was elected active controller/, /b became the partition leader for epoch 2/],
    ],
    [
      'use kubernetes; apply web replicas=3; settle; partition n1; crash cp1; wait 7m',
      [
        /elected etcd leader/,
        /elected the active controller-manager/,
        /elected the active scheduler/,
        /2 pods were evicted from n1/,
      ],
    ],
  ])('report what happened in %s', (script, lines) => {
    expect(lastOutput(script).slice(0, -1)).toEqual(lines.map((line) => expect.stringMatching(line)));
  });

  it('count all but five of very many elections, in time slices of any size', () => {
    const script = 'use etcd; loss a b 80%; loss a c 80%; loss b c 80%; wait 5m';
    const elected = expect.stringMatching(/^after .* was elected leader/);
    expect(lastOutput(script)).toEqual([
      elected,
      elected,
      elected,
      elected,
      'then 25 more elections',
      elected,
      'time is now 5 min',
    ]);
    expect(lastOutput(script, 7)).toEqual(lastOutput(script));
  });

  it('report nothing that happened before them, and the same again after undo', () => {
    const session = openSession();
    expect(executeVerbatim(session, 'crash a; step 40; wait 3s').map(formatReply).at(-1)).not.toContain('elected');
    const [, first, , second] = executeVerbatim(session, 'undo 2; wait 3s; undo; wait 3s').map(formatReply);
    expect(first).toContain('elected');
    expect(second).toBe(first);
  });

  it('mention every node that leads afterwards and did not before', () => {
    fc.assert(
      fc.property(anySystem, anySeed, anyScript, (system, seed, script) => {
        const session = openSeededSession(system, seed);
        const leaders = (): readonly string[] =>
          session.overview().nodes.flatMap(({ name, leads }) => (leads ? [name] : []));
        for (const line of [...script, 'resume', 'wait 2s']) executeLine(session, line);
        executeLine(session, 'crash a');
        const before = leaders();
        const output = executeLine(session, 'wait 45s').map(formatReply).join('\n');
        fc.pre(!output.includes(' more '));
        for (const name of leaders()) if (!before.includes(name)) expect(output).toContain(`: ${name} `);
      }),
      { numRuns: 60 },
    );
  });
});

describe('an election before a question', () => {
  const choices = 'choices: [{ text: Works, expect: expect ok }, { text: Fails, expect: expect fail, feedback: No. }]';
  const lesson = parse(
    [
      '# Talk\n## Election',
      `~~~guess\nask: Well?\n${choices}\n~~~`,
      '~~~cap\nuse etcd; crash a\nwait 3s\nread x@c\n~~~',
      `~~~exercise\nkind: predict\nslug: again\ntitle: Again\nquestion: Well?\nsetup: use mongodb; crash a; wait 30s\ncommand: read x\n${choices}\n~~~`,
    ].join('\n'),
  );

  it('is shown in the book once the question has been answered', () => {
    const run = buildScenes(lesson)
      .flatMap(({ parts }) => parts)
      .find((part) => part.kind === 'run');
    if (run === undefined) return expect.unreachable();
    const recording = runToCompletion(recordRun(openSession(), run));
    const outputs = (['new', 'asked', 'done'] as const).map((state) =>
      render(commandRowOf({ state, recording, shownSteps: 3, elapsedMs: 0 }, run, 1, false)?.output ?? [], PLAIN),
    );
    expect(outputs).toEqual([[], [], ['after 1.1 s: c was elected leader for term 3']]);
  });

  it('is left out of the questions of exports', async () => {
    const [questions] = (await verifiedHandout([lesson])).split('## Hints and answers');
    expect(questions).toMatch(/time is now 3 s.*time is now 30 s/s);
    expect(questions).not.toContain('elected');
    const [, ...boxes] = renderStaticBook([lesson], 'Book').html.split(/class="s-(?:ask|key)"/);
    expect(boxes.map((html) => html.includes('elected'))).toEqual([false, true, false, true]);
  });

  it('is not shown to a client that diagnoses a fault', () => {
    const session = openSession();
    const healthy = session.fork();
    executeVerbatim(session, 'crash a');
    expect(render(runToCompletion(new Client(session, healthy, []).run('wait 3s')).blocks, PLAIN)).toEqual([
      '3 s later',
    ]);
  });
});

describe('step', () => {
  it('folds idle ticks into one line, and counts each of them', () => {
    expect(lastOutput('crash a; step 18')).toEqual(['       23 ms  18 idle timer ticks on b and c, until 827 ms']);
    expect(lastOutput('crash a; step 19')[1]).toMatch(/^ +923 ms {2}b's tick timer fired: b received no heartbeat/);
  });
});
