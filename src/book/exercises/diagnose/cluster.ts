import type { ExerciseVerb } from '../../../lang/book-commands.ts';
import type { SessionApi } from '../../../session/types.ts';
import { styled, textBlock } from '../../../view/block.ts';
import { firstRejection, runLines } from '../../run/statements.ts';
import type { SessionFactory, Task } from '../../types.ts';
import { codeSpansOf } from '../hints.ts';
import type { ExerciseCluster, ExerciseUpdate, SimulationResult } from '../interaction.ts';
import { Client } from './client.ts';
import type { DiagnoseExercise } from './parse.ts';

interface HintCount {
  readonly hints: number;
}

/** The cluster with the hidden fault. Commands are not graded, so it only counts hints. */
export class FaultyCluster<S extends HintCount> implements ExerciseCluster<S> {
  session: SessionApi;
  client: Client;
  private readonly exercise: DiagnoseExercise;
  private readonly open: SessionFactory;
  /** The hints and probes that have been suggested. */
  private readonly suggested = new Set<string>();

  constructor(exercise: DiagnoseExercise, open: SessionFactory) {
    this.exercise = exercise;
    this.open = open;
    this.session = open({});
    this.client = new Client(this.session, this.session, []);
  }

  *start(): Task<ExerciseUpdate<S>> {
    const { setup, actual, after, probes } = this.exercise;
    const session = this.open({});
    const prepared = yield* runLines(session, setup);
    const healthy = session.fork();
    const problem = firstRejection([...prepared, ...(yield* runLines(session, [...actual.commands, ...after]))]);
    this.session = session;
    this.client = new Client(session, healthy, probes);
    return problem === undefined
      ? {}
      : { output: { blocks: [textBlock([styled(`✗ this exercise is broken: ${problem}`, 'error')])] } };
  }

  // biome-ignore lint/correctness/useYield: there is nothing to simulate
  *grade(): Task<ExerciseUpdate<S>> {
    return {};
  }

  /** The interaction handles every verb but `hint` and `reset`. */
  *handle(verb: ExerciseVerb): Task<ExerciseUpdate<S>> {
    return verb === 'hint' ? this.showHint() : yield* this.start();
  }

  /** The author's hints come first, and then the probes. Those that the reader has run are left out. */
  private showHint(): ExerciseUpdate<S> {
    const { hints, probes } = this.exercise;
    const hint = hints.find((text) => !this.suggested.has(text) && !this.client.hasRun(codeSpansOf(text)));
    const untried = probes.map(({ source }) => source).filter((source) => !this.client.hasRun([source]));
    const next = hint ?? untried.find((source) => !this.suggested.has(source));
    if (next === undefined) {
      const remark =
        untried.length === 0
          ? 'You have run every probe. Which fault explains all of their results, including how long they took?'
          : 'That was the last hint. `solution` lists the probes.';
      return { output: { command: 'hint', blocks: [], remark } };
    }
    this.suggested.add(next);
    const content =
      hint === undefined ? { blocks: [textBlock(['Try ', styled(next, 'command')])] } : { blocks: [], remark: hint };
    return { output: { command: 'hint', ...content }, simulation: countHint };
  }
}

/** The count belongs to the interaction's state, which a simulation can update. */
function* countHint<S extends HintCount>(): Task<SimulationResult<S>> {
  return { applyTo: (state) => ({ state: { ...state, hints: state.hints + 1 } }) };
}
