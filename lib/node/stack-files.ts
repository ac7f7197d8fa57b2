/** The frames of the stack, and the files to which they belong. */
import { existsSync } from 'node:fs';
import { decodeSource } from '../source-locations.ts';
import { packagePath } from './package-version.ts';

const MAX_FRAMES = 100;

/** The frames of the current stack, innermost first. */
export function callSites(): NodeJS.CallSite[] {
  // oxlint-disable-next-line typescript/unbound-method -- it is only put back
  const { prepareStackTrace, stackTraceLimit } = Error;
  Object.assign(Error, {
    prepareStackTrace: (_: Error, sites: NodeJS.CallSite[]) => sites,
    stackTraceLimit: MAX_FRAMES,
  });
  try {
    return new Error('probe').stack as unknown as NodeJS.CallSite[];
  } finally {
    Object.assign(Error, { prepareStackTrace, stackTraceLimit });
  }
}

/** The existing files of stack frames. */
export function filesIn(sites: readonly NodeJS.CallSite[]): string[] {
  return sites
    .map((site) => decodeSource(site.getFileName() ?? ''))
    .filter((file) => existsSync(file));
}

/** The files of stack frames, without those of packages. */
export function usersFiles(sites: readonly NodeJS.CallSite[]): string[] {
  return [...new Set(filesIn(sites))].filter(
    (each) => !each.startsWith(packagePath('./')) && !each.split(/[/\\]/).includes('node_modules'),
  );
}
