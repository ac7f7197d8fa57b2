/** Recognises a class that fails its trial run because it needs something of the real machine. */
import { existsSync, readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, isAbsolute, join } from 'node:path';
import { SetUpError } from '../lib/errors.ts';
import { NATIVE_ADVICE } from './bundle/errors.ts';
import { PACKAGE } from './bundle/packages.ts';
import { isGuestFile, type Bundle } from './bundle/bundle.ts';

/** The folders of the packages that the user's own files import. */
export function packagesOf({ imports }: Bundle): string[] {
  return [...new Set(imports.flatMap((file) => PACKAGE.exec(file)?.[0] ?? []))];
}

/** Whether a package, or one that it cannot do without, is compiled. */
function needsAddon(folder: string, seen = new Set<string>()): boolean {
  const manifest = join(folder, 'package.json');
  if (seen.has(folder) || !existsSync(manifest)) return false;
  seen.add(folder);
  const { napi, dependencies = {} } = JSON.parse(readFileSync(manifest, 'utf8')) as Record<
    string,
    object | undefined
  >;
  if (
    napi !== undefined ||
    ['binding.gyp', 'prebuilds'].some((name) => existsSync(join(folder, name)))
  )
    return true;
  return Object.keys(dependencies).some((name) => {
    const found = createRequire(manifest)
      .resolve.paths(name)
      ?.find((root) => existsSync(join(root, name)));
    return found !== undefined && needsAddon(join(found, name), seen);
  });
}

/** Throws RaftSimError E_USAGE if the class, which has not started, imports a native addon. */
export function rejectAddons(source: string, bundle: Bundle): void {
  const path = packagesOf(bundle)
    .find((each) => needsAddon(each))
    ?.replace(/^.*node_modules./, '');
  if (path === undefined) return;
  const found = `the package ${path}, which needs a native addon`;
  const message = `${source}: the class does not start, and imports ${found}. ${NATIVE_ADVICE}`;
  throw new SetUpError({ source, path, found, expected: 'only JavaScript', message });
}

/**
 * Throws RaftSimError E_USAGE if `path`, which the class has not found, or its folder is on the real disk.
 * In a realm, the root stands for the working directory and for the folder of every module.
 */
export function rejectRealFile(source: string, { inputs }: Bundle, path: string): void {
  const folders = inputs
    .filter((file) => isGuestFile(file))
    .flatMap((file) => [dirname(file), join(file, '../..')]);
  const roots = [...new Set([process.cwd(), ...folders, ...(isAbsolute(path) ? ['/'] : [])])];
  const real = [path, dirname(path)]
    .filter((each) => !['.', '/', '/tmp'].includes(each))
    .flatMap((each) => roots.map((root) => join(root, each)))
    .find((each) => existsSync(each));
  if (real === undefined) return;
  const found = `a class that fails without ${path}`;
  const message = `${source}: the server fails without ${path}. The real disk has a path of that name (${real}), but raft-sim's disk starts empty, and lacks even the files of packages. Create it in the adapter, with \`mkdirSync(folder, { recursive: true })\` or \`writeFileSync\`, or let your own code \`import\` a JSON file.`;
  throw new SetUpError({
    source,
    path,
    found,
    expected: 'one that creates the files that it needs',
    message,
  });
}
