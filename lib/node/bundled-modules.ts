/** The user's modules that a command has bundled, and that a child process may therefore load again. */
import { existsSync } from 'node:fs';
import { pathToFileURL } from 'node:url';
import { filesIn } from './stack-files.ts';

let peerUrl: string | undefined;

/** Names the bundle that exports the peer under test, if there is one. */
export function setPeerBundle(url: string | undefined): void {
  peerUrl = url;
}

/** The bundle at `path` as esbuild wrote it. Counters read the names of functions from this text. */
export function uneditedPath(path: string): string {
  return `${path}.unedited`;
}

/**
 * The URLs of the bundles among `sites`, and of the peer's. Only a bundle may run again, because each worker
 * of a campaign runs it too. A program that calls the library expects its modules to run once.
 */
export function bundledModules(sites: readonly NodeJS.CallSite[]): string[] {
  const callers = filesIn(sites).filter((file) => existsSync(uneditedPath(file)));
  // If the bundle imports the peer by a computed path, it is not on the stack.
  const tested = peerUrl === undefined ? [] : [peerUrl];
  return [...new Set([...callers.map((file) => pathToFileURL(file).href), ...tested])];
}
