import { isProblem, Problem } from '../../core/problem.ts';
import type { ExpectationChecker } from '../../hunt/target-violation.ts';
import type { Expectation } from '../expect/assertions.ts';
import { evaluateAssertion } from '../expect/evaluate-assertion.ts';

/**
 * Evaluates `expect` commands during a hunt. Failures are not explained, because that would cost
 * more than the run itself.
 */
export const expectationEvaluator: ExpectationChecker = {
  subjectOf: (args) => ('op' in (args as Expectation).assertion ? 'result' : 'cluster'),
  check: (context, args) => {
    const { assertion, negated } = args as Expectation;
    if (assertion.kind === 'some')
      return new Problem(
        'hunt cannot use "expect some"',
        'it checks every result already, as in: hunt expect not stale',
      );
    const result = evaluateAssertion(context, assertion);
    if (isProblem(result)) return result;
    return { held: result.inapplicable === true ? undefined : result.holds !== negated, actual: result.actual };
  },
};
