import { expectationEvaluator } from '../../commands/hunt/expectations.ts';
import { openSession } from '../../commands/index.ts';
import { isProblem, type Problem } from '../../core/problem.ts';
import { type HuntConfig, parseClusterSetup } from '../../hunt/run-trials.ts';
import { type HuntRequest, prepareHunt } from '../../hunt/search.ts';
import { StatementCache } from '../../hunt/trial.ts';

/**
 * Parses and validates a hunt request in a fresh session. Called by the main thread and by each
 * worker.
 */
export function parseHuntRequest(request: HuntRequest): HuntConfig | Problem {
  const host = openSession();
  const setup = parseClusterSetup(new StatementCache(host, host.system), request.cluster);
  return isProblem(setup)
    ? setup
    : prepareHunt(request, new StatementCache(host, setup.system.name), expectationEvaluator);
}
