import { toJsonLine } from '../../core/text.ts';
import { toMs } from '../../core/units.ts';
import { resultToJson } from '../../view/result-json.ts';
import type { ResultRecord } from '../../view/view-model.ts';
import type { Reporter, ScriptSummary, TextWriter } from './reporter.ts';

/**
 * Reports in JSON Lines, format 1 (see chapters/reference/cli.md): one object per result in
 * completion order, and a summary per script.
 */
export function createJsonlReporter(write: TextWriter): Reporter {
  let file: string | undefined;
  return {
    begin(name, showFileName) {
      file = showFileName ? name : undefined;
    },
    refused() {},
    reply(reply) {
      for (const row of reply.rows) write(`${formatJsonRow(row, file)}\n`);
    },
    end(summary) {
      if (summary !== undefined) write(`${formatJsonSummary(summary, file)}\n`);
    },
    finish() {},
  };
}

/** Formats one result. Undefined fields are omitted; `null` is kept and means "no value". */
export function formatJsonRow(row: ResultRecord, file: string | undefined): string {
  return toJsonLine(resultToJson(row, file));
}

function formatJsonSummary(summary: ScriptSummary, file: string | undefined): string {
  const { system, seed, commands, held, failed, nowUs, limit } = summary;
  return toJsonLine({
    summary: true,
    system,
    seed,
    commands,
    expectations: { held, failed },
    virtual_ms: toMs(nowUs),
    format: 1,
    file,
    limit,
  });
}
