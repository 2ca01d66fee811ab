import { finalStateCheckerBugs } from './elements.ts';
import { isolationCheckerBugs } from './isolation.ts';
import { objectCheckerBugs } from './objects.ts';
import { orderingCheckerBugs } from './orders.ts';
import type { PlantedBug } from './planted-bug.ts';
import { registerCheckerBugs } from './registers.ts';
import { sessionGuaranteeBugs } from './sessions.ts';
import { stalenessCheckerBugs } from './staleness.ts';
import { serializabilityCheckerBugs } from './transactions.ts';

/** All planted bugs, split into two shards with similar running times. */
export const plantedBugShards: readonly [readonly PlantedBug[], readonly PlantedBug[]] = [
  [
    ...registerCheckerBugs,
    ...objectCheckerBugs,
    ...finalStateCheckerBugs,
    ...stalenessCheckerBugs,
    ...isolationCheckerBugs,
  ],
  [...orderingCheckerBugs, ...sessionGuaranteeBugs, ...serializabilityCheckerBugs],
];
