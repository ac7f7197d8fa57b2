/** Tells the engine, which loads no files, from which of the user's files a peer comes. */

let find: (peerName: string) => string | undefined = () => undefined;

/** Called by the code that loads the user's modules. */
export function locatePeersWith(finder: typeof find): void {
  find = finder;
}

/** The file that exports the peer, as the user named it; undefined if it was not loaded from one. */
export function peerFile(peerName: string): string | undefined {
  return find(peerName);
}
