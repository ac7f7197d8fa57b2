/**
 * Stops a test that takes only `scenario` and `without` from a configuration which `defineConfig` has not seen.
 * The library cannot read the rest of that configuration, so the test would pass over its invariants.
 */
import { existsSync, readFileSync, realpathSync } from 'node:fs';
import { RaftSimError } from '../../lib/errors.ts';
import { isConfig } from '../../project/config/config.ts';
import { evaluatedModules } from '../../project/config/evaluated.ts';
import type { ScenarioOptions } from '../run.ts';
import { findConfig, fromHere } from './commands.ts';

/** Throws RaftSimError E_USAGE if `runs` has been called in that way. */
export function requireKnownConfig(tested: object, options: ScenarioOptions): void {
  if (isConfig(tested) || !('scenario' in options && 'without' in options)) return;
  const path = findConfig();
  if (path === null || !existsSync(path)) return;
  // Every defined configuration has a list. A copy may have one too, which only the file's text reveals.
  if (options.without !== undefined && exportsDefined(readFileSync(path, 'utf8'))) return;
  if (!evaluatedModules([]).includes(realpathSync(path))) return;
  throw new RaftSimError('E_USAGE', {
    source: 'runs',
    found: 'a peer with a part of the configuration',
    expected: 'the configuration',
    // The advice is part of the message, because test runners print nothing else.
    message: `runs: this test imports ${fromHere(path)}, but would not check its \`invariants\` and \`with\`. Give it in place of the peer, as in runs(config).`,
  });
}

/** Whether the default export of a module is a result of `defineConfig`, directly or through a variable. */
function exportsDefined(source: string): boolean {
  const name = /(?:^|;)\s*export\s+default\s+(\w+)/m.exec(source)?.[1];
  if (name === undefined) return false;
  return (
    name === 'defineConfig' || new RegExp(`\\b${name}\\b[^=\\n]*=\\s*defineConfig\\(`).test(source)
  );
}
