import {
  alwaysReturnsResult,
  completionHasResult,
  requiresValueArgument,
  takesValueFromCompletion,
} from '../classify-operations.ts';
import { CAS, DEQUEUE, OK } from '../columns.ts';
import { type HistoryBuilder, NO_KEY_CODE } from '../storage/builder.ts';
import { isIntegerCode, NO_VALUE } from '../value-dictionary.ts';
import { COMPLETION_STATUS, INVOKE } from './event-types.ts';
import { type FastPathParser, VALUE_ABSENT, VALUE_NESTED_PAIR, VALUE_PAIR, VALUE_SCALAR } from './fast-path.ts';
import type { RecordTemplate } from './record-template.ts';

/**
 * Pairs the events that the fast path has matched into operations, as `EventParser` does for the general parser. It
 * accepts ordinary valid invocations and completions. For anything else a method returns false before it changes the
 * history, and the general parser reads the record again.
 *
 * An event's key is in a field of its own (`hasKeyField`), or in its value, as in `[key value]`, or absent.
 */
export class FastEventPairer {
  private readonly builder: HistoryBuilder;
  private readonly fastPath: FastPathParser;
  /** The codes that `extractArguments` and `extractResult` found. They are fields to avoid allocation. */
  private key = NO_KEY_CODE;
  private value = NO_VALUE;
  private expected = NO_VALUE;

  constructor(builder: HistoryBuilder, fastPath: FastPathParser) {
    this.builder = builder;
    this.fastPath = fastPath;
  }

  /**
   * Adds the last matched event. A successful read, dequeue or generate is left to the general parser until that has
   * seen a result (`resultSeen`).
   */
  tryAdd(line: number, resultSeen: boolean): boolean {
    const { template, process, type, effect } = this.fastPath;
    if (template === undefined || type < 0 || effect < 0) return false;
    // A non-numeric process may be a nemesis, so it takes the slow path.
    const isNumericProcess = process >= 0 && isIntegerCode(process);
    if (!isNumericProcess) return false;

    return type === INVOKE ? this.tryInvoke(template, line) : this.tryComplete(template, resultSeen);
  }

  private tryInvoke({ hasKey: hasKeyField, hasValue, hasTime }: RecordTemplate, line: number): boolean {
    const { builder, fastPath } = this;
    const { process, effect } = fastPath;
    const shape = hasValue ? fastPath.shape : VALUE_ABSENT;
    if (shape === VALUE_ABSENT && requiresValueArgument(effect)) return false;
    if (!builder.isFree(process)) return false;
    if (!this.extractArguments(hasKeyField, shape)) return false;

    builder.atUs = hasTime ? fastPath.time / 1000 : Number.NaN;
    builder.invokeUnchecked(process, effect, this.key, this.value, this.expected, line, 0);
    return true;
  }

  private tryComplete({ hasKey: hasKeyField, hasValue, hasTime }: RecordTemplate, resultSeen: boolean): boolean {
    const { builder, fastPath } = this;
    const { effect } = fastPath;
    const open = builder.openRowOf(fastPath.process);
    if (open < 0 || builder.effectOf(open) !== effect) return false;
    if (effect === DEQUEUE && builder.drains.has(open)) return false;
    if (hasKeyField && !builder.hasKey(open, fastPath.key)) return false;

    const status = COMPLETION_STATUS[fastPath.type];
    const shape = hasValue ? fastPath.shape : VALUE_ABSENT;
    if (status === OK && takesValueFromCompletion(effect)) {
      const mayLackResult = shape === VALUE_ABSENT || !resultSeen;
      if (mayLackResult && alwaysReturnsResult(effect)) return false;
    } else if (!this.matchesInvocation(open, hasKeyField, shape)) {
      return false;
    }

    if (status === OK && completionHasResult(effect, hasValue)) {
      if (!this.extractResult(open, hasKeyField, shape)) return false;
      builder.setResult(open, this.value);
    }
    builder.atUs = hasTime ? fastPath.time / 1000 : Number.NaN;
    builder.complete(open, status);
    return true;
  }

  /** True if a completion has no value or nil, or repeats the arguments of the invocation in row `open`. */
  private matchesInvocation(open: number, hasKeyField: boolean, shape: number): boolean {
    const { builder, fastPath } = this;
    if (shape === VALUE_ABSENT || (shape === VALUE_SCALAR && fastPath.first === NO_VALUE)) return true;
    if (!this.extractArguments(hasKeyField, shape)) return false;
    return builder.hasKey(open, this.key) && builder.hasValues(open, this.value, this.expected);
  }

  /** Sets `key`, `value` and `expected` to the arguments in the event. A `cas` has `[key [old new]]` or `[old new]`. */
  private extractArguments(hasKeyField: boolean, shape: number): boolean {
    const { builder, fastPath } = this;
    const valueMayHaveKey = builder.keysInValues && !hasKeyField;
    this.key = hasKeyField ? fastPath.key : NO_KEY_CODE;
    this.value = NO_VALUE;
    this.expected = NO_VALUE;

    if (fastPath.effect === CAS) {
      if (shape === VALUE_NESTED_PAIR && valueMayHaveKey) {
        this.key = fastPath.first;
        this.expected = fastPath.second;
        this.value = fastPath.third;
      } else if (shape === VALUE_PAIR) {
        this.expected = fastPath.first;
        this.value = fastPath.second;
      } else {
        return false;
      }
    } else if (shape === VALUE_SCALAR) {
      this.value = fastPath.first;
    } else if (shape === VALUE_PAIR && valueMayHaveKey) {
      this.key = fastPath.first;
      this.value = fastPath.second;
    } else if (shape !== VALUE_ABSENT) {
      return false;
    }

    // Either all operations have a key, or none has.
    const hasKey = this.key !== NO_KEY_CODE;
    return builder.keyed === hasKey;
  }

  /** Sets `value` to the result of the operation in row `open`. */
  private extractResult(open: number, hasKeyField: boolean, shape: number): boolean {
    const { builder, fastPath } = this;
    this.value = NO_VALUE;
    if (shape === VALUE_ABSENT) return true;

    if (builder.keysInValues && !hasKeyField) {
      // nil or `[key result]`.
      if (shape === VALUE_SCALAR) return fastPath.first === NO_VALUE;
      if (shape !== VALUE_PAIR || !builder.hasKey(open, fastPath.first)) return false;
      this.value = fastPath.second;
      return true;
    }

    this.value = fastPath.first;
    return shape === VALUE_SCALAR;
  }
}
