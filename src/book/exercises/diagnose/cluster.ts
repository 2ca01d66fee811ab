import type { SessionApi } from '../../../session/types.ts';
import { styled, textBlock } from '../../../view/block.ts';
import { firstRejection, runLines } from '../../run/statements.ts';
import type { SessionFactory, Task } from '../../types.ts';
import type { ClusterReport, ExerciseCluster } from '../interaction.ts';
import { Client } from './client.ts';
import type { DiagnoseExercise } from './parse.ts';

type Report = ClusterReport<never>;

/** The cluster with the hidden fault. Commands are not graded, so it reports no state. */
export class FaultyCluster implements ExerciseCluster<never> {
  session: SessionApi;
  client: Client;
  private readonly exercise: DiagnoseExercise;
  private readonly open: SessionFactory;

  constructor(exercise: DiagnoseExercise, open: SessionFactory) {
    this.exercise = exercise;
    this.open = open;
    this.session = open({});
    this.client = new Client(this.session, this.session, []);
  }

  *start(): Task<Report> {
    const { setup, actual, after, probes } = this.exercise;
    const session = this.open({});
    const prepared = yield* runLines(session, setup);
    const healthy = session.fork();
    const problem = firstRejection([...prepared, ...(yield* runLines(session, [...actual.commands, ...after]))]);
    this.session = session;
    this.client = new Client(session, healthy, probes);
    return problem === undefined ? {} : { output: { blocks: [textBlock([styled(`✗ this exercise is broken: ${problem}`, 'error')])] } };
  }

  // biome-ignore lint/correctness/useYield: there is nothing to simulate
  *grade(): Task<Report> {
    return {};
  }

  /** The interaction handles every verb but `reset`. */
  handle(): Task<Report> {
    return this.start();
  }
}
