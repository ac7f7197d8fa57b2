/** All scenarios. */
import { LINK_SCENARIOS } from './links.ts';
import { OPERATOR_SCENARIOS } from './operators.ts';
import type { Scenario } from './scenario.ts';
import { SERVER_SCENARIOS } from './servers.ts';

export { play } from './scenario.ts';

export const SCENARIOS: readonly Scenario[] = [
  ...SERVER_SCENARIOS,
  ...LINK_SCENARIOS,
  ...OPERATOR_SCENARIOS,
];
