import { majoritySize } from '../../core/majority.ts';
import { isProblem, type Problem } from '../../core/problem.ts';
import { clipInput } from '../../core/text.ts';
import { assertDefined } from '../../core/unreachable.ts';
import { createApi } from './api.ts';
import { HOOKS, type Hooks, instrument } from './instrument.ts';
import { formatValue, type Handlers, NodeRuntime, type RuntimeHost } from './node-runtime.ts';
import { explainCompileError } from './syntax-errors.ts';
import {
  type BootInput,
  type Defect,
  type Engine,
  type Input,
  type Output,
  type Realm,
  type Sandbox,
  type StepResult,
  VERBS,
} from './types.ts';

// Compiles a learner's file, and runs it in steps: one step handles one input, such as a message or a timer,
// and returns the outputs. The file is compiled once, and its top level is evaluated at each boot of a node.
//
// The code runs in a realm, a separate set of JavaScript globals that the front end's `Sandbox` provides.
// `instrument` has inserted calls of the `Hooks` into it, through which the `Runner` stops code that runs away.
// An error in the code is returned as a `Defect`, which stops the node.

/** The loop iterations and calls that one step may take. */
const MAX_TICKS = 5_000_000;
const MAX_OUTPUTS = 20_000;
/** A call is cheap, unlike a loop body, so resources are checked after this many. */
const CALLS_PER_CHECK = 64;
const MAX_MESSAGE_LENGTH = 300;

/** What stack traces call the learner's file. Its real name could be mistaken for part of another. */
const SOURCE_NAME = 'learner-source';
const SOURCE_LINE = new RegExp(`${SOURCE_NAME}:(\\d+)`);

const COMMONJS_ERROR = /^ReferenceError: (require|module|exports) is not defined$/;

const RUNAWAYS = {
  time: 'this code ran without stopping; is there an endless loop?',
  memory: 'this code uses too much memory; is a value or message very large, or does something keep growing?',
  outputs: 'this code sent messages, wrote or set timers without stopping; is there an endless loop?',
} as const;

/** Runs the file's top level for one node. The parameters are the globals that differ between nodes. */
type Evaluate = (
  me: string,
  nodes: readonly string[],
  others: readonly string[],
  majority: number,
  ownGlobal: object,
) => Handlers;

/** A file that has a syntax error gives a `Problem`, and one whose top level fails gives a `Defect`. */
export function createEngine(file: string, source: string, sandbox: Sandbox): Engine | Problem | Defect {
  const code = instrument(file, source);
  if (isProblem(code)) return code;
  const runner = new Runner(file, sandbox);
  const problem = runner.compile(code, source);
  if (problem !== undefined) return problem;

  // Boot a throwaway node, to find errors at the top level and to learn which operations the file defines.
  const boot: BootInput = { kind: 'boot', self: 0, nodes: ['a', 'b', 'c'], seed: 1, disk: [] };
  const probe = new NodeRuntime(runner, boot);
  const { defect } = runner.step(probe, boot, 0);
  if (defect !== undefined) return defect;
  return {
    file,
    verbs: VERBS.filter((verb) => probe.handlers[verb] !== undefined),
    instantiate() {
      let node: NodeRuntime | undefined;
      return (input, nowMs) => {
        if (input.kind === 'boot') node = new NodeRuntime(runner, input);
        return runner.step(assertDefined(node, 'an instance boots first'), input, nowMs);
      };
    },
  };
}

/** Runs one step of one node at a time, within the limits, and collects its results. */
class Runner implements RuntimeHost, Hooks {
  readonly realm: Realm;
  readonly track: Hooks['track'];
  private readonly file: string;
  private readonly sandbox: Sandbox;
  private evaluate: Evaluate | undefined;
  private node: NodeRuntime | undefined;
  private nowMs = 0;
  /** Numbers the steps, so that the sandbox can tell one long step from many short ones. */
  private steps = 0;
  /** The loop iterations and calls of the current step. `step` resets it, `outputs` and `defect`. */
  private ticks = 0;
  private outputs: Output[] = [];
  private defect: Defect | undefined;
  /** The line of the latest function or loop, for code that runs away. */
  private line = 1;
  /** The latest `throw`. It gives a line to a thrown value without a stack, such as a string. */
  private thrown: { readonly error: unknown; readonly line: number } | undefined;

  constructor(file: string, sandbox: Sandbox) {
    this.file = file;
    this.sandbox = sandbox;
    this.realm = sandbox.prepare({ nowMs: () => this.nowMs, random: () => this.running().random() });
    this.track = this.realm.track;
  }

  private readonly running = (): NodeRuntime => assertDefined(this.node, 'code runs only during a step');

  /**
   * The globals are parameters, because those of a sandbox are slow to look up. The file has a
   * function of its own, so that it may declare any name.
   */
  compile(code: string, source: string): Problem | undefined {
    const globals = { ...this.realm.globals, ...createApi(this, this.running), [HOOKS]: this };
    const handlers = [...VERBS, 'onMessage'].map(
      (name) => `${name}: typeof ${name} === 'function' ? ${name} : undefined`,
    );
    // The whole expression is `(Math, send, …) => (me, …) => (function () { FILE; return { read, … } })()`.
    // The head has no line break, so that the file's lines keep their numbers.
    const head = `'use strict'; (${Object.keys(globals)}) => (me, nodes, others, majority, globalThis) => (function () {`;
    try {
      const bind = this.sandbox.evaluate(`${head}${code}\n;return {${handlers}}})()`, SOURCE_NAME) as (
        ...values: unknown[]
      ) => Evaluate;
      this.evaluate = bind(...Object.values(globals));
      return undefined;
    } catch (error) {
      return explainCompileError(this.describeError(error), source, this.lineOf(error));
    }
  }

  step(node: NodeRuntime, input: Input, nowMs: number): StepResult {
    this.node = node;
    this.nowMs = nowMs;
    this.steps++;
    this.ticks = 0;
    this.outputs = [];
    this.defect = undefined;
    let mayHaveMicrotasks = true;
    try {
      this.checkResources();
      if (input.kind === 'boot') node.handlers = this.boot(input);
      else mayHaveMicrotasks = node.deliver(input);
    } catch (error) {
      this.fail(error);
    }
    this.sandbox.endStep(mayHaveMicrotasks);
    for (const error of this.realm.takeUnhandled()) this.fail(error);
    this.node = undefined;
    return { outputs: this.outputs, defect: this.defect, line: this.line };
  }

  private boot({ self, nodes }: BootInput): Handlers {
    const { toArray, parseJson } = this.realm;
    const evaluate = assertDefined(this.evaluate, 'the file has been compiled');
    const others = nodes.filter((_, node) => node !== self);
    return evaluate(
      nodes[self] ?? '',
      toArray(nodes),
      toArray(others),
      majoritySize(nodes.length),
      parseJson('{}') as object,
    );
  }

  readonly emit = (output: Output): void => {
    if (this.defect !== undefined) return;
    if (this.outputs.push(output) > MAX_OUTPUTS) this.stop('outputs');
  };

  /** Records the step's first error. `Refused` is how a solution declines a request, and is no defect. */
  readonly fail = (error: unknown): void => {
    if (!(error instanceof this.realm.Refused)) this.defect ??= { text: this.describeError(error), isRunaway: false };
  };

  enter(line: number): void {
    this.line = line;
    if (++this.ticks % CALLS_PER_CHECK === 0 || this.defect !== undefined) this.checkLimits();
  }

  repeat(line: number): void {
    this.line = line;
    this.ticks++;
    this.checkLimits();
  }

  throwing<T>(line: number, error: T): T {
    this.thrown = { error, line };
    return error;
  }

  /** Once the node has a defect, every loop and call throws, so that catching the error is no way on. */
  private checkLimits(): void {
    if (this.defect !== undefined) throw this.defect;
    if (this.ticks > MAX_TICKS) this.stop('time');
    this.checkResources();
  }

  private checkResources(): void {
    const exhausted = this.sandbox.checkResources(this.steps);
    if (exhausted !== undefined) this.stop(exhausted);
  }

  private stop(cause: keyof typeof RUNAWAYS): never {
    this.defect = { text: `${this.file}:${this.line}: ${RUNAWAYS[cause]}`, isRunaway: true };
    throw this.defect;
  }

  private lineOf(error: unknown): number | undefined {
    const stack = (error as Partial<Error> | undefined)?.stack;
    const traced = SOURCE_LINE.exec(typeof stack === 'string' ? stack : '')?.[1];
    if (traced !== undefined) return Number(traced);
    return this.thrown?.error === error ? this.thrown?.line : undefined;
  }

  private describeError(error: unknown): string {
    const line = this.lineOf(error);
    const text = clipInput(formatValue(error), MAX_MESSAGE_LENGTH);
    const advice = COMMONJS_ERROR.test(text) ? '; a solution is not a module, so just define plain functions' : '';
    return `${this.file}${line === undefined ? '' : `:${line}`}: ${text}${advice}`;
  }
}
