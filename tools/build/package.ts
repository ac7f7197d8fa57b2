/** Builds the JavaScript of the package. `tsc` adds the type declarations. */
import { readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { APP_SCRIPT, APP_STYLE, bundleApp } from '../../explorer/bundle.ts';
import { bundle, BUNDLED_PACKAGES } from './bundle.ts';

/** Replaces `directory` with a build of the checkout at `root`. Both paths are absolute. */
export async function buildPackage(root: string, directory: string): Promise<void> {
  rmSync(directory, { recursive: true, force: true });
  const [{ script, style }] = await Promise.all([
    bundleApp(),
    bundle({ root, directory, form: 'package', entries: embeddedEntries(root) }),
  ]);
  writeFileSync(join(directory, 'explorer', APP_SCRIPT), script);
  writeFileSync(join(directory, 'explorer', APP_STYLE), style);
  const licenses = BUNDLED_PACKAGES.map(
    (name) => `${name}\n\n${readFileSync(join(root, 'node_modules', name, 'LICENSE'), 'utf8')}`,
  );
  writeFileSync(join(directory, 'THIRD-PARTY-LICENSES.txt'), licenses.join('\n\n'));
}

/** Modules that other programs load, or that are bundled at run time for a page or a realm. */
function embeddedEntries(root: string): readonly string[] {
  const standIns = readdirSync(join(root, 'host/realm/modules'))
    .filter((name) => !/\.(?:test|d)\.ts$/.test(name))
    .map((name) => `host/realm/modules/${name}`);
  return [
    'explorer/engine/worker.ts',
    'explorer/engine/host.ts',
    'host/realm/inside.ts',
    'host/bundle-main.ts',
    'api/property/jest-transformer.ts',
    ...standIns,
  ];
}
