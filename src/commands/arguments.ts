import type { MachineId } from '../core/ids.ts';
import { isProblem, Problem } from '../core/problem.ts';
import { ArgumentReader, sourceSpanOf } from '../lang/argument-reader.ts';
import type { Statement, WordToken } from '../lang/statement.ts';
import type { CommandContext } from '../session/command.ts';

/** The final check of most commands: rejects unread arguments, options, `@node` and `&`. */
export function rejectExtraArguments(reader: ArgumentReader): Problem | undefined {
  return reader.expectEnd() ?? reader.rejectOptions() ?? reader.rejectNode() ?? reader.rejectBackground();
}

/** Creates the parser for a command that takes no arguments. */
export function noArgumentsParser(example: string): (statement: Statement) => null | Problem {
  return (statement) => rejectExtraArguments(new ArgumentReader(statement, example)) ?? null;
}

/** Reads names separated by spaces or commas, up to an operator or the end of the statement. */
export function readNameList(reader: ArgumentReader): readonly WordToken[] {
  const result: WordToken[] = [];
  for (let word = reader.peek(); word !== undefined; word = reader.peek()) {
    if (!word.quoted && ['->', '|', '='].includes(word.text)) break;
    reader.skip();
    if (word.quoted || !word.text.includes(',')) result.push(word);
    else for (const part of word.text.split(',')) if (part !== '') result.push({ ...word, text: part });
  }
  return result;
}

/** Resolves node or client names, rejecting duplicates. */
export function resolveNodesOrClients(
  context: CommandContext,
  words: readonly WordToken[],
): readonly MachineId[] | Problem {
  return resolveDistinct(words, (word) => context.resolveNodeOrClient(word));
}

/** Resolves node names, rejecting duplicates. */
export function resolveNodes(context: CommandContext, words: readonly WordToken[]): readonly MachineId[] | Problem {
  return resolveDistinct(words, (word) => context.resolveNode(word));
}

function resolveDistinct(
  words: readonly WordToken[],
  find: (word: WordToken) => MachineId | Problem,
): readonly MachineId[] | Problem {
  const result: MachineId[] = [];
  for (const word of words) {
    const machineId = find(word);
    if (isProblem(machineId)) return machineId;
    if (result.includes(machineId))
      return new Problem(`${word.text} is named twice`, 'name each once', sourceSpanOf(word));
    result.push(machineId);
  }
  return result;
}
