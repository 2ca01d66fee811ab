import type { Copyable } from '../../core/copy.ts';
import type { OpId } from '../../core/ids.ts';
import type { Defect, Engine, Input, Instance, StepResult } from '../runtime/types.ts';
import type { Request } from './messages.ts';

/** A node's inputs since it started, latest first. */
export interface Journal {
  readonly input: Input;
  readonly nowMs: number;
  readonly previous: Journal | undefined;
}

/**
 * Closures and promises cannot be copied, so a node's state is its journal. Copies share one
 * running instance, and a copy that finds it advanced by another replays the journal in a new one.
 */
export class NodeMemory implements Copyable {
  journal: Journal | undefined;
  defect: Defect | undefined;
  /** The clients that are waiting for a reply. */
  requests: readonly { readonly call: OpId; readonly request: Request }[] = [];
  /** The kind of each running timer, by its id. */
  timers = new Map<number, number>();
  /** When the node started, or last got a write from a client. */
  changedUs = 0;
  /** The second of simulated time in which the node last ran. */
  second = 0;
  /** The outputs in that second, by which a message storm is detected. */
  rate = 0;
  /** The running code, shared with copies. `at` is the last input that it has handled. */
  #live: { instance: Instance | undefined; at: Journal | undefined } | undefined;

  copy(): this {
    const clone = Object.assign(new NodeMemory(), this, { timers: new Map(this.timers) });
    clone.#live = this.#live;
    return clone;
  }

  step(engine: Engine, input: Input, nowMs: number): StepResult {
    // The instance is of use only if it has handled exactly this copy's inputs.
    let instance = this.#live?.at === this.journal ? this.#live?.instance : undefined;
    if (this.#live === undefined || instance === undefined) {
      const entries: Journal[] = [];
      for (let entry = this.journal; entry !== undefined; entry = entry.previous) entries.push(entry);
      instance = engine.instantiate();
      this.#live = { instance, at: undefined };
      for (const entry of entries.reverse()) instance(entry.input, entry.nowMs);
    }
    this.journal = { input, nowMs, previous: this.journal };
    this.#live.at = this.journal;
    return instance(input, nowMs);
  }

  stop(defect: Defect): void {
    this.defect = defect;
    // Copies must not keep the instance either, because it may have filled the heap.
    if (this.#live !== undefined) this.#live.instance = undefined;
  }
}
