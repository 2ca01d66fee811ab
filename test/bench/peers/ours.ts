import { findModel, inferTypedHistory } from '../../../src/checkers/index.ts';
import { linearizable } from '../../../src/checkers/linearizable.ts';
import type { TypedHistory } from '../../../src/checkers/model.ts';
import { isProblem } from '../../../src/core/problem.ts';
import { runToCompletion } from '../../../src/core/run-to-completion.ts';
import { openHistoryInput, readHistoryInput } from '../../../src/frontends/check/history-input.ts';
import type { CheckerResult } from './run-checker.ts';

/**
 * Runs our checker under the protocol described in main.ts: `node ours.js RUNS FILE...`. Timings
 * exclude parsing. `--full` also computes explanations, which the other checkers do not;
 * `--model NAME` selects a model other than linearizability.
 */
const STEP_BUDGET = 50_000_000;
/**
 * The number of operations checked to warm up the JIT compiler before timing starts. There is no
 * warm-up if RUNS is 1.
 */
const WARMUP_OPERATIONS = 600_000;
const MAX_WARMUP_ROUNDS = 5000;

const args = process.argv.slice(2);
const full = args[0] === '--full';
const model = (args[0] === '--model' ? findModel(args[1] as string) : undefined) ?? linearizable;
const [runs, ...files] = full ? args.slice(1) : model === linearizable ? args : args.slice(2);
const rounds = Number(runs);

/** Loads a history file the same way as the CLI. */
async function loadHistory(file: string): Promise<{ readonly recorded: TypedHistory; readonly parseMs: number }> {
  const start = process.hrtime.bigint();
  const input = openHistoryInput(file);
  const columns = isProblem(input) ? input : await readHistoryInput(input, undefined, () => {});
  if (isProblem(columns)) throw new Error(String(columns));
  const parseMs = Number(process.hrtime.bigint() - start) / 1e6;
  const recorded = inferTypedHistory(columns);
  if ('untypedKey' in recorded)
    throw new Error(`${file}: no data type supports all operations on ${recorded.untypedKey}`);
  return { recorded, parseMs };
}

const histories: ({ readonly file: string; readonly ms: number[]; verdict: string } & Awaited<
  ReturnType<typeof loadHistory>
>)[] = [];
for (const file of files) histories.push({ file, ...(await loadHistory(file)), ms: [], verdict: '' });
const totalOperations = histories.reduce((sum, { recorded }) => sum + recorded.columns.count, 0);
const warmupRounds = rounds > 1 ? Math.min(MAX_WARMUP_ROUNDS, 3 + Math.floor(WARMUP_OPERATIONS / totalOperations)) : 0;
for (let round = 0; round < warmupRounds + rounds; round++) {
  for (const history of histories) {
    const start = process.hrtime.bigint();
    const recorded = inferTypedHistory(history.recorded.columns);
    if ('untypedKey' in recorded) throw new Error('type inference failed on a history that it accepted earlier');
    const { valid } = runToCompletion(model.check(recorded, { steps: STEP_BUDGET, verdictOnly: !full }));
    const ms = Number(process.hrtime.bigint() - start) / 1e6;
    if (round >= warmupRounds) history.ms.push(ms);
    history.verdict = valid === true ? 'valid' : valid === false ? 'invalid' : 'undecided';
  }
}
for (const { file, recorded, parseMs, ms, verdict } of histories) {
  const result: CheckerResult = {
    file,
    operations: recorded.columns.count,
    verdict,
    parseMs,
    ms,
    rssKb: process.resourceUsage().maxRSS,
  };
  console.log(JSON.stringify(result));
}
