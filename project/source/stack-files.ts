/** The files to which stack frames belong. */
import { existsSync } from 'node:fs';
import { decodeSource } from '../../lib/source-locations.ts';
import { packagePath } from '../files/package-version.ts';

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
