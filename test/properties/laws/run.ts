import '../../harness/systems.ts';
import fc from 'fast-check';
import { openSession } from '../../../src/commands/index.ts';
import type { Operation } from '../../../src/history/operation.ts';
import type { Session } from '../../../src/session/session.ts';
import type { NodeOverview, ResultRecord } from '../../../src/view/view-model.ts';
import { executeLine } from '../../harness/session-scripts.ts';

/**
 * One random run on a cluster. Its choices are drawn as it proceeds, so they can depend on the cluster's state, such as
 * which node leads. It keeps the script that reproduces it.
 */
export class Run {
  readonly session: Session;
  readonly script: string[];
  private readonly generate: fc.GeneratorValue;

  constructor(generate: fc.GeneratorValue, session = openSession(), script: string[] = []) {
    this.generate = generate;
    this.session = session;
    this.script = script;
  }

  /** Runs a line. A rejected command is a bug in the test, which would otherwise pass without testing anything. */
  execute(line: string): readonly ResultRecord[] {
    const replies = executeLine(this.session, line);
    this.script.push(...replies.map(({ statement }) => statement.text));
    const problem = replies.find((reply) => reply.problem !== undefined)?.problem;
    if (problem !== undefined) this.fail(problem.toString());
    return replies.flatMap(({ rows }) => rows);
  }

  /** Runs one client operation in the foreground, and returns its result. */
  request(line: string): ResultRecord | undefined {
    return this.execute(line).findLast(({ n }) => n === this.session.commands);
  }

  /** Fails the test with a script that shows the violation when it is given to `cap-tutor run`. */
  fail(violation: string): never {
    throw new Error(`${violation}\n\n${this.script.join('\n')}\n`);
  }

  fork(): Run {
    return new Run(this.generate, this.session.fork(), [...this.script]);
  }

  get operations(): readonly Operation[] {
    return this.session.operations();
  }

  get nodes(): readonly NodeOverview[] {
    return this.session.overview().nodes;
  }

  /** The nodes that store data and serve clients, unlike HBase's DataNodes or Kubernetes's workers. */
  get servers(): readonly string[] {
    return this.nodes.filter(({ auxiliary, role }) => !auxiliary && role !== 'worker').map(({ name }) => name);
  }

  between(min: number, max: number): number {
    return min + this.generate(fc.nat, max - min);
  }

  chance(percent: number): boolean {
    return this.between(0, 99) >= 100 - percent;
  }

  pick<T>(items: readonly T[]): T {
    return items[this.between(0, items.length - 1)];
  }

  shuffle<T>(items: readonly T[]): T[] {
    const left = [...items];
    return items.map(() => left.splice(this.between(0, left.length - 1), 1)[0]);
  }
}
