import { type MachineId, NO_OP, type OpId } from '../../core/ids.ts';
import { compareNumbers } from '../../core/order.ts';
import { clipInput } from '../../core/text.ts';
import { formatThousands } from '../../hunt/report.ts';
import type { ExplanationRule } from '../../sim/explanation-rules.ts';
import type { Effects, Env, Outcome, Process } from '../../sim/process.ts';
import { timerKinds } from '../../sim/program.ts';
import type { Defect, DiskRecord, Engine, Input, Output, Reply, StepResult, Wait } from '../runtime/types.ts';
import { formatMessage, type Message, type NodeMessage, type Request } from './messages.ts';
import { NodeMemory } from './node-memory.ts';
import { rules } from './rules.ts';

// The process that runs a learner's code on one node. Each event becomes an `Input` for one step of the code,
// and the step's `Output`s become effects. An error in the code is a `Defect`, which stops the node.
//
// `effects.op` is the client operation that the effects are attributed to, and `effects.serving` changes it.
// With `NO_OP` they are background work, such as gossip. The optional effects (`because`, `wrote`, `read` and
// `awaits`) only record facts for `why` and `play`.

/**
 * `timeout` is a single timer that is set for an operation. Repeating timers and those of background work are
 * `interval`.
 */
export const timers = timerKinds({ timeout: 'once', interval: 'background' });

/** How long `settle` lets timers run after a write or a fault. */
export const SETTLE_US = 2_000_000;
/** The wall clock starts at 2025-01-01, so that code can subtract from it. */
const START_MS = 1_735_689_600_000;
/** The messages, flushes and timers that a node may start in a second. */
const MAX_RATE = 20_000;
/** The messages and flushes that may cause each other without a timer in between. */
const MAX_HOPS = 10_000;
const MAX_TEXT_LENGTH = 200;

interface Config {
  readonly names: readonly string[];
}

type NodeEnv = Env<DiskRecord, Config>;

/** The value that a request writes, if that is text. */
const writtenValueOf = ({ verb, args }: Request): unknown =>
  verb === 'set' || verb === 'cas' ? args.at(-1) : undefined;

/** Feeds the simulator's events to the learner's code, and turns its outputs into effects. */
export class LearnerNode implements Process<NodeMemory, DiskRecord, Message, Config> {
  private readonly engine: Engine;

  constructor(engine: Engine) {
    this.engine = engine;
  }

  boot(env: NodeEnv, effects: Effects<Message>): NodeMemory {
    const memory = new NodeMemory();
    memory.changedUs = env.monotonicUs();
    const seed = effects.randomInt(0, 0x7fffffff);
    this.run(env, memory, effects, {
      kind: 'boot',
      self: env.self,
      nodes: env.config.names,
      seed,
      disk: [...env.disk.records],
    });
    return memory;
  }

  onCall(env: NodeEnv, memory: NodeMemory, effects: Effects<Message>, call: OpId, message: Message): void {
    const request = message as Request;
    if (memory.defect !== undefined) {
      effects.because?.(rules.stopped, { node: env.self, text: memory.defect.text });
      effects.reply(call, { status: 'fail', error: memory.defect.text });
      return;
    }
    if (request.verb !== 'read') memory.changedUs = env.monotonicUs();
    if (writtenValueOf(request) !== undefined) effects.wrote?.(call, JSON.stringify(writtenValueOf(request)));
    memory.requests = [...memory.requests, { call, request }];
    this.run(env, memory, effects, { kind: 'request', call, verb: request.verb, args: request.args });
  }

  onClose(_env: NodeEnv, memory: NodeMemory, _effects: Effects<Message>, call: OpId): void {
    memory.requests = memory.requests.filter((open) => open.call !== call);
  }

  onMessage(env: NodeEnv, memory: NodeMemory, effects: Effects<Message>, from: MachineId, received: Message): void {
    const message = received as NodeMessage;
    const input: Input =
      message.kind === 'peer'
        ? { kind: 'message', from, message: message.message }
        : { kind: 'flushed', id: message.id };
    this.run(env, memory, effects, input, message.hops + 1);
  }

  onTimer(env: NodeEnv, memory: NodeMemory, effects: Effects<Message>, _kind: number, id: number): void {
    memory.timers.delete(id);
    // A timer that outlives the requests is background work, whichever operation set it.
    if (memory.requests.length === 0) effects.serving(NO_OP);
    this.run(env, memory, effects, { kind: 'timer', id });
  }

  /** Keeps `settle` waiting for a fixed time, because it cannot know when the code's timers have done their work. */
  pendingWork(env: NodeEnv, memory: NodeMemory): string | undefined {
    return this.busy(env, memory) && env.monotonicUs() < memory.changedUs + SETTLE_US ? 'timers' : undefined;
  }

  /** What a timer does is unknown, so none may be skipped. */
  busy(_env: NodeEnv, memory: NodeMemory): boolean {
    return memory.defect === undefined && memory.timers.size > 0;
  }

  /** Runs one step. `hops` counts the messages and flushes that led to it since a timer or a request. */
  private run(env: NodeEnv, memory: NodeMemory, effects: Effects<Message>, input: Input, hops: number = 0): void {
    if (memory.defect !== undefined) return;
    const result = memory.step(this.engine, input, START_MS + Math.floor(env.clockUs() / 1000));
    const defect = result.defect ?? this.findStorm(env, memory, result, hops);
    // Of a step that failed, only the log is kept.
    for (const output of result.outputs)
      if (defect === undefined || output.kind === 'log') this.perform(env, memory, effects, output, hops);
    if (defect !== undefined) {
      memory.stop(defect);
      effects.because?.(rules.stopped, { node: env.self, text: defect.text });
      for (const { call } of memory.requests) effects.reply(call, { status: 'unknown', error: defect.text });
      return;
    }

    // The simulator holds back the effects that follow a flush until it ends, but code without `await` must
    // run ahead of the disk. So flushes come last, each followed by a message that tells the code of its end.
    for (const output of result.outputs) {
      if (output.kind !== 'flush') continue;
      effects.flush();
      effects.send(env.self, { kind: 'flushed', id: output.id, hops });
    }
  }

  private findStorm(env: NodeEnv, memory: NodeMemory, { outputs, line }: StepResult, hops: number): Defect | undefined {
    const second = Math.floor(env.monotonicUs() / 1_000_000);
    memory.rate = (second === memory.second ? memory.rate : 0) + outputs.length;
    memory.second = second;
    if (memory.rate <= MAX_RATE && hops <= MAX_HOPS) return undefined;
    const symptom =
      hops > MAX_HOPS
        ? `${formatThousands(MAX_HOPS)} messages or flushes followed each other without a pause`
        : `more than ${formatThousands(MAX_RATE)} messages, flushes or timers in a second`;
    return {
      text: `${this.engine.file}:${line}: a message storm: ${symptom}; does each one cause another?`,
      isRunaway: true,
    };
  }

  private perform(env: NodeEnv, memory: NodeMemory, effects: Effects<Message>, output: Output, hops: number): void {
    const node = env.self;
    const input = memory.journal?.input;
    const isBackground = effects.op === NO_OP;
    switch (output.kind) {
      case 'send':
        // Diagrams and replays fold heartbeats.
        if (isBackground) effects.heartbeat(output.to, { kind: 'peer', message: output.message, hops });
        else effects.send(output.to, { kind: 'peer', message: output.message, hops });
        break;
      case 'wait':
        if (!isBackground && effects.because !== undefined) recordWait(node, effects, output);
        break;
      case 'write':
        env.disk.write(output.record);
        if (input?.kind === 'message')
          effects.because?.(rules.received, { node, from: input.from, message: formatMessage(input.message.body) });
        break;
      case 'timer': {
        const kind = output.repeats || isBackground ? timers.interval : timers.timeout;
        memory.timers.set(output.id, kind);
        effects.timer(kind, output.id, output.ms * 1000, output.ms * 1000);
        break;
      }
      case 'cancel':
        effects.cancel(memory.timers.get(output.id) ?? timers.timeout, output.id);
        memory.timers.delete(output.id);
        break;
      case 'log':
        effects.because?.(rules.logged, { node, text: clipInput(output.text, MAX_TEXT_LENGTH) });
        break;
      case 'reply':
      case 'refusal':
        this.reply(env, memory, effects, output);
        break;
      case 'flush':
        // `run` performs it after the other outputs.
        break;
    }
  }

  private reply(
    env: NodeEnv,
    memory: NodeMemory,
    effects: Effects<Message>,
    output: Extract<Output, { call: OpId }>,
  ): void {
    const { call } = output;
    const { op } = effects;
    const open = memory.requests.find((other) => other.call === call);
    // The client has given up.
    if (open === undefined) return;

    // The step may belong to another operation or to a timer, so serve this call for the reply, and then `op` again.
    this.onClose(env, memory, effects, call);
    effects.serving(call);
    const facts = { node: env.self, verb: open.request.verb };
    if (output.kind === 'refusal') {
      const error = clipInput(output.reason, MAX_TEXT_LENGTH) || 'refused';
      effects.because?.(rules.refused, { ...facts, text: error });
      effects.reply(call, { status: 'fail', error });
    } else {
      effects.because?.(ruleOfReply(output), { ...facts, value: clipInput(String(output.value ?? 'nothing')) });
      // A write's version is its value as JSON, so the read saw the write whose value it returned.
      if (output.verb === 'read')
        effects.read?.(call, {
          stateOf: (version) => (version === JSON.stringify(output.value) ? 'visible' : undefined),
        });
      effects.reply(call, this.toOutcome(output));
    }
    effects.serving(op);
  }

  private toOutcome({ verb, value }: Reply): Outcome {
    if (verb === 'cas' && value === false) return { status: 'fail', compared: true, error: 'the comparison failed' };
    if (verb !== 'read') return { status: 'ok' };
    // Until a key has an `add`, the checkers take it for a register, which starts empty and not at 0.
    if (this.engine.verbs.includes('add') && typeof value === 'number')
      return { status: 'ok', value: value === 0 ? null : value };
    return { status: 'ok', value: value === null ? null : String(value) };
  }
}

function recordWait(node: MachineId, effects: Effects<Message>, { body, need, of, have }: Wait): void {
  const message = formatMessage(body);
  effects.awaits?.(effects.op, { need, of, have, what: 'answers to {message:code}', facts: { message } });
  if (need > 0 && have.length === 0) effects.because?.(rules.asked, { node, message, of, need });
  if (need > 0 && have.length === need)
    effects.because?.(rules.collected, { node, message, have: have.toSorted(compareNumbers) });
}

function ruleOfReply({ verb, value }: Reply): ExplanationRule {
  if (value === false) return rules.compared;
  return verb === 'read' ? rules.returned : rules.acknowledged;
}
