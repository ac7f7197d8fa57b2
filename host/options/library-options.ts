/** The options that the adapters of Go libraries share. */
import { resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { OptionSpecs } from '../../contract/index.ts';
import type { Arguments } from '../../lib/arguments.ts';

/** Returns an absolute path. */
export function toPath(path: string | URL): string {
  return path instanceof URL ? fileURLToPath(path) : resolve(path);
}

/**
 * `specs` describes the library's features, of which the numbers may have `ranges`. `reserved` lists the fields
 * of its `raft.Config` that the user may not set. Throws RaftSimError E_USAGE if an option is invalid.
 */
export function checkLibraryOptions(
  check: Arguments,
  options: Partial<Record<'directory' | 'name' | 'features' | 'config' | 'env', {}>>,
  specs: OptionSpecs,
  reserved: readonly string[],
  ranges: Readonly<Record<string, readonly [min: number, max: number]>> = {},
): void {
  const { directory = '.', name = '', features = {}, config = {}, env = {} } = options;
  if (!(directory instanceof URL)) check.text('directory', directory);
  check.text('name', name).object('config', config).object('env', env);
  check.known(features, specs, 'features');
  for (const [feature, value] of Object.entries(features)) {
    if (value === undefined) continue;
    const { default: plain, tries = [] } = specs[feature]!;
    const path = `features.${feature}`;
    const [min, max] = ranges[feature] ?? [0, Number.MAX_SAFE_INTEGER];
    if (typeof plain === 'number') check.integer(path, value, min, max);
    else if (typeof plain === 'string')
      check.that(
        path,
        value,
        tries.some((each) => each === value),
        `one of ${tries.join(', ')}`,
      );
    else check.that(path, value, typeof value === 'boolean', 'true or false');
  }
  for (const field of Object.keys(config)) {
    // Go's decoder of JSON matches the names of fields without regard to case.
    const isReserved = reserved.some((each) => each.toLowerCase() === field.toLowerCase());
    check.that('config', field, !isReserved, 'a field that the adapter or `features` does not set');
  }
}
