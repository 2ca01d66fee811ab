import type { Problem, SourceSpan } from '../../../core/problem.ts';
import { statementsOf } from '../../command-lines.ts';
import { type MappingShape, YamlFieldReader } from '../../parse/fields.ts';
import type { YamlMap } from '../../parse/yaml.ts';
import type { CommandLine } from '../../types.ts';
import { COMMON_EXERCISE_KEYS, flattenYamlStrings, parseCommonFields, parseNearMissAnswers } from '../fields.ts';
import type { Puzzle } from '../puzzle/rules.ts';

/**
 * An exercise in ordering either events, graded by simulation, or a history's operations, graded by
 * a consistency checker.
 */
export interface OrderExercise extends Puzzle {
  readonly kind: 'order';
  /**
   * The commands that cause the events to be ordered. They run after the setup, while each event's
   * condition is polled.
   */
  readonly command: readonly CommandLine[];
  /** The events to order. Each occurs when its `when` condition first holds. */
  readonly items: readonly { readonly text: string; readonly when: readonly CommandLine[] }[];
  /**
   * Replaces `items`: the reader orders the history's operations to satisfy this consistency model.
   */
  readonly legal?: 'sequential' | 'linearizable';
}

const ORDER_KEYS = [...COMMON_EXERCISE_KEYS, 'command', 'items', 'legal', 'near'];
const ITEM: MappingShape = { what: 'an item', keys: ['text', 'when'], remedy: 'give it text: and when:' };
const TOTAL_ORDER_MODELS = ['sequential', 'linearizable'] as const;

/**
 * Parses an ordering exercise. It has either `items:`, events with conditions, or `legal:`, the
 * consistency model that an order of the operations must satisfy.
 */
export function parseOrderExercise(map: YamlMap, at: SourceSpan): OrderExercise | readonly Problem[] {
  const fields = new YamlFieldReader(map, 'an order exercise', ORDER_KEYS);
  const common = parseCommonFields(fields, at);
  const command = fields.commands('command');
  const items = fields.mappings('items', ITEM, parseItem);
  const legal = TOTAL_ORDER_MODELS.find((model) => model === fields.optional('legal'));
  if (fields.has('legal') && legal === undefined) {
    fields.reject(
      'legal',
      'legal: must name a model with a single total order',
      `one of ${TOTAL_ORDER_MODELS.join(', ')}`,
    );
  }
  if (legal === undefined && (items.length < 2 || items.length > 9)) {
    fields.reject('items', 'the number of items is out of range', 'give two to nine items:, or legal: sequential');
  }
  if (legal !== undefined && items.length > 0)
    fields.reject('items', 'an order has items: or legal:, not both', 'remove one of them');
  if (legal === undefined && command.length === 0)
    fields.reject('command', 'an order exercise needs command:', 'for example command: "ana: set order ana"');
  const near = parseNearMissAnswers(fields, (answer, nearMissFields) => {
    const numbers = flattenYamlStrings(answer)
      .flatMap((text) => text.split(/[\s,]+/))
      .filter((text) => text !== '');
    if (numbers.length > 0 && numbers.every((text) => /^\d{1,4}$/.test(text))) return numbers;
    return nearMissFields.reject(
      'answer',
      'the answer must be a list of item numbers',
      'for example answer: [2, 1, 3]',
    );
  });
  if (common === undefined || fields.problems.length > 0) return fields.problems;
  return { kind: 'order', ...common, command, items, near, ...(legal === undefined ? {} : { legal }) };
}

function parseItem(fields: YamlFieldReader): OrderExercise['items'][number] | undefined {
  const text = fields.text('text', 'c has stored it');
  // The condition may start with a command, which runs on a fork:
  // `get nodes; expect row n1 NotReady`.
  const when = fields.commands('when');
  const last = statementsOf(when).at(-1);
  if (last?.verb !== 'expect')
    fields.reject('when', 'when: must end with an expect', 'for example when: expect order@c = ana');
  return text === undefined ? undefined : { text, when };
}
