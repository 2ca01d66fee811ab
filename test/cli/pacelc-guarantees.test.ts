import { expect, it } from 'vitest';
import { openSession } from '../../src/commands/index.ts';
import { measurePacelc } from '../../src/commands/pacelc/measure.ts';
import { PACELC_VIEWS } from '../../src/commands/pacelc/views.ts';
import { runToCompletion } from '../../src/core/run-to-completion.ts';
import { render } from '../../src/view/render.ts';
import { systems } from '../harness/systems.ts';

/** For each view, how it calls a configuration consistent, and how it qualifies that. */
const VIEWS = [
  { view: 'full', claim: /\b(PC\/E.|P.\/EC)$/m, caveat: /does not prove a guarantee/ },
  { view: 'brief', claim: /\b(PC\/E.|P.\/EC)$/m, caveat: /cannot prove PC or EC/ },
  { view: 'triangle', claim: /^.*╱.*╲.*\n.*(\S +╱|╲ +\S)/m, caveat: /no guarantee is declared/ },
];

function isDeclaredLinearizable(system, options) {
  const isDefault = (setting) => system.options.some((spec) => setting === `${spec.name}=${spec.default}`);
  return system.guarantees.some(
    ({ model, with: required, unless = '' }) =>
      model === 'linearizable' &&
      !unless.includes('partition') &&
      (required === options || (options === '' && isDefault(required))),
  );
}

it('calls a listed configuration consistent only with a guarantee or a caveat', () => {
  const claims = [];
  for (const system of systems) {
    for (const { with: options } of system.configurations) {
      const useArgs = `${system.name} ${options}`.trim();
      const measurement = runToCompletion(measurePacelc(openSession({}), useArgs));
      const isGuaranteed = isDeclaredLinearizable(system, options);
      for (const { view, claim, caveat } of VIEWS) {
        const text = render(PACELC_VIEWS[view]([measurement]), { width: 200, color: false }).join('\n');
        if (!claim.test(text)) {
          expect(isGuaranteed, `${useArgs} is guaranteed, but view=${view} denies it`).toBe(false);
          continue;
        }
        if (view === 'triangle') expect(isGuaranteed, text).toBe(true);
        claims.push(`${view}: ${useArgs}`);
        // The full view always has its caveat.
        expect(caveat.test(text), text).toBe(!isGuaranteed || view === 'full');
      }
    }
  }
  expect(claims).toEqual(expect.arrayContaining(['triangle: rdbms', 'triangle: etcd', 'brief: mongodb', 'full: etcd']));
});
