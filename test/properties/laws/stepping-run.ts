import { openSession } from '../../../src/commands/index.ts';
import { type MachineId, NO_OP } from '../../../src/core/ids.ts';
import { SeededRandom } from '../../../src/core/random.ts';
import { type Command, type CommandContext, synchronousCommand } from '../../../src/session/command.ts';
import { Session } from '../../../src/session/session.ts';
import { Run } from './run.ts';

/** An event that the simulator has just handled. */
export interface HandledEvent {
  readonly to: MachineId;
  readonly from: MachineId;
  /** What kind of process handled what kind of message. Undefined for periodic work, and for a client's events. */
  readonly type: string | undefined;
  /** True if a client has learnt that its write succeeded. */
  readonly isAcknowledgement: boolean;
}

/** The most that one `step` command accepts. */
const MAX_STEPS = 100_000;

/** The command has the same effect on the cluster, but keeps nothing for output, pictures or `undo`. */
const withoutRecords = (command: Command): Command => ({
  ...command,
  changes: 'view',
  run(context, args) {
    context.needsOutput = false;
    return command.run(context, args);
  },
});

function openSessionWithoutRecords(): Session {
  const { commandTable, state, capabilities } = openSession();
  return new Session(commandTable.map(withoutRecords), state.setup, capabilities);
}

/** Runs the next event. */
function handleEvent(context: CommandContext): HandledEvent {
  const { world, open } = context.state;
  const { to, from, kind, body, background } = world.queue.peek();
  const type = background || to.isClient ? undefined : `${to.kind.index} ${kind} ${body?.kind} ${body?.message?.kind}`;

  world.run(Number.POSITIVE_INFINITY, NO_OP, 1);
  const isAcknowledgement = world.finished.some(
    ({ op, outcome }) => outcome.status === 'ok' && open.get(op).call.kind !== 'read',
  );
  context.collectFinished();
  return { to: to.self, from: from.self, type, isAcknowledgement };
}

/** A run that can stop after any event. It is fast, because its choices all follow from one seed and it has no output. */
export class SteppingRun extends Run {
  constructor(seed: number) {
    const random = new SeededRandom(seed, 'hunt');
    super((max) => random.int(0, max), openSessionWithoutRecords());
  }

  /** Runs events for up to `ms`, or until `shouldStop`. The script gets a `step` and a `wait` with the same effect. */
  stepUntil(ms: number, shouldStop: (event: HandledEvent) => boolean): void {
    const { world } = this.session.state;
    const { monitor } = this;
    const untilUs = world.nowUs + Math.ceil(ms * 1000);
    const isEventDue = (): boolean => world.queue.peek()?.at <= untilUs;
    let hasStopped = false;

    // The events run inside a `step` command, so that later commands get the numbers that they have in the script.
    const run = synchronousCommand((context) => {
      let steps = 0;
      for (; !hasStopped && isEventDue() && steps < MAX_STEPS; steps++)
        hasStopped = shouldStop(handleEvent(context)) || monitor.violation !== undefined;
      this.script.push(`step ${steps}`);
      return { blocks: [] };
    });
    if (isEventDue()) {
      const [step] = this.session.parse('step');
      this.session.execute({ ...step, command: { ...step.command, run } }).step(1);
    }

    this.assertInvariants();
    if (!hasStopped && world.nowUs < untilUs) this.execute(`wait ${untilUs - world.nowUs}us`);
  }
}
