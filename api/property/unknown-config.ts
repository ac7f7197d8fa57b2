/**
 * Stops a test that takes only `scenario` and `without` from a configuration which `defineConfig` has not seen.
 * The library cannot read the rest of that configuration, so the test would pass over its invariants.
 */
import { existsSync, realpathSync } from 'node:fs';
import { RaftSimError } from '../../lib/errors.ts';
import { configsBehind, definedConfigs, isConfig } from '../../project/config/config.ts';
import { evaluatedModules } from '../../project/config/evaluated.ts';
import type { ScenarioOptions } from '../run.ts';
import { findConfig, fromHere } from './commands.ts';

/** Throws RaftSimError E_USAGE if `runs` has been called in that way. */
export function requireKnownConfig(tested: object, options: ScenarioOptions): void {
  if (isConfig(tested) || !('scenario' in options && 'without' in options)) return;
  // Every defined configuration has a list, so the test has read a copy, to which anything may have been added.
  const isCopy = options.without === undefined && configsBehind(tested, null).length > 0;
  const path = isCopy || definedConfigs.size === 0 ? findConfig() : null;
  if (path === null || !existsSync(path) || !evaluatedModules([]).includes(realpathSync(path)))
    return;
  throw new RaftSimError('E_USAGE', {
    source: 'runs',
    found: 'a peer with a part of the configuration',
    expected: 'the configuration',
    // The advice is part of the message, because test runners print nothing else.
    message: `runs: this test imports ${fromHere(path)}, but would not check its \`invariants\` and \`with\`. Give it in place of the peer, as in runs(config).`,
  });
}
