/** Notices that a guest reads one of Node's globals that a realm lacks, even if it catches the error. */

const MISSING = `Blob BroadcastChannel CompressionStream CustomEvent DecompressionStream File
  FinalizationRegistry FormData Headers Intl MessageChannel MessageEvent MessagePort
  PerformanceObserver ReadableStream Request Response TransformStream URL URLSearchParams WeakRef
  WebSocket WritableStream fetch navigator`.split(/\s+/);

/** The missing globals that a script mentions and never tests for with `typeof`. */
export function mentionedGlobals(script: string): string[] {
  const uses = new RegExp(`(typeof )?(?:globalThis\\.)?\\b(${MISSING.join('|')})\\b`, 'g');
  const found = [...script.matchAll(uses)];
  const tested = new Set(found.flatMap(([, test, name]) => (test === undefined ? [] : name!)));
  return [...new Set(found.map(([, , name]) => name!))].filter((name) => !tested.has(name));
}

/** Makes a global object add each of `names` to `read` while the guest has not defined it. */
export function watchGlobals(global: object, names: readonly string[], read: Set<string>): void {
  for (const name of names) {
    let own: unknown;
    Object.defineProperty(global, name, {
      configurable: true,
      get() {
        if (own === undefined) read.add(name);
        return own;
      },
      set(value: unknown) {
        own = value;
        read.delete(name);
      },
    });
  }
}
