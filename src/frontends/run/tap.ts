import { sanitizeForTerminal, toJsonLine } from '../../core/text.ts';
import {
  errorTestCase,
  type Reporter,
  type TestCase,
  type TextWriter,
  testCasesOf,
  withLoadedReplies,
} from './reporter.ts';

/**
 * Reports in TAP 14 (testanything.org): a test point for each `expect` and each rejected command, a
 * YAML diagnostic after each failure, and the plan at the end.
 */
export function createTapReporter(write: TextWriter): Reporter {
  let points = 0;
  const writePoint = (testCase: TestCase): void => {
    points++;
    write(`${testCase.passed ? 'ok' : 'not ok'} ${points} - ${formatDescription(testCase)}\n`);
    if (!testCase.passed) write(formatYamlDiagnostic(testCase));
  };
  write('TAP version 14\n');
  return {
    begin() {},
    refused(problem, origin) {
      writePoint(errorTestCase(problem, origin));
    },
    reply(reply, origin) {
      for (const entry of withLoadedReplies(reply, origin)) testCasesOf(entry.reply, entry.origin).forEach(writePoint);
    },
    end() {},
    finish(interrupted) {
      write(interrupted ? 'Bail out! interrupted\n' : `1..${points}\n`);
    },
  };
}

/**
 * In a description `#` begins a directive and `\` escapes. A final `{` would open a subtest and has
 * no escape, so a `;` follows it.
 */
function formatDescription({ origin: { file, line }, command }: TestCase): string {
  const text = sanitizeForTerminal(line === 0 ? file : `${file}:${line} ${command}`);
  return text.replace(/[\\#]/g, '\\$&').replace(/\{\s*$/, '{;');
}

function formatYamlDiagnostic(testCase: TestCase): string {
  const fields: string[] = [
    `file: ${quoteYaml(testCase.origin.file)}`,
    `line: ${testCase.origin.line}`,
    `command: ${quoteYaml(testCase.command)}`,
  ];
  if (testCase.message !== undefined) fields.push(`message: ${quoteYaml(testCase.message)}`);
  if (testCase.expected !== undefined) fields.push(`expected: ${quoteYaml(testCase.expected)}`);
  if (testCase.actual !== undefined) fields.push(`actual: ${quoteYaml(testCase.actual)}`);
  if (testCase.kind === 'expectation' && testCase.text !== '') {
    const lines = testCase.text.trimEnd().split('\n');
    // Perl's `prove` cannot read a block scalar that has indicators, and stops before the plan.
    fields.push(`text: ${quoteYaml(lines.map((line) => sanitizeForTerminal(line).trimEnd()).join('\n'))}`);
  }
  return ['---', ...fields, '...']
    .map((line) => `  ${line}`.trimEnd())
    .join('\n')
    .concat('\n');
}

/**
 * A JSON string is a valid YAML double-quoted scalar once all unprintable characters are escaped.
 */
function quoteYaml(text: string): string {
  return toJsonLine(text);
}
