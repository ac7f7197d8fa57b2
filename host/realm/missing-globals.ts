/** Finds the globals that a script mentions, and that Node has and a realm lacks. */

const MISSING = `Blob BroadcastChannel ByteLengthQueuingStrategy CloseEvent CompressionStream
  CountQueuingStrategy Crypto CryptoKey CustomEvent DecompressionStream File FinalizationRegistry
  FormData Headers Intl MessageChannel MessageEvent MessagePort Navigator Performance
  PerformanceEntry PerformanceMark PerformanceMeasure PerformanceObserver PerformanceObserverEntryList
  PerformanceResourceTiming ReadableByteStreamController ReadableStream ReadableStreamBYOBRequest
  ReadableStreamDefaultController TransformStreamDefaultController WritableStreamDefaultController
  ReadableStreamBYOBReader ReadableStreamDefaultReader Request Response SubtleCrypto
  TextDecoderStream TextEncoderStream TransformStream URL URLPattern URLSearchParams WeakRef WebSocket
  WritableStream WritableStreamDefaultWriter fetch navigator`.split(/\s+/);

/** The missing globals that a script mentions and never tests for with `typeof`. */
export function mentionedGlobals(script: string): string[] {
  const uses = new RegExp(`(typeof )?(?:globalThis\\.)?\\b(${MISSING.join('|')})\\b`, 'g');
  const found = [...script.matchAll(uses)];
  const tested = new Set(found.flatMap(([, test, name]) => (test === undefined ? [] : name!)));
  return [...new Set(found.map(([, , name]) => name!))].filter((name) => !tested.has(name));
}

/** The missing globals that a script mentions. A getter would mislead a test with `in`. */
export function watchedGlobals(script: string): string[] {
  const found = script.match(new RegExp(`\\b(?:${MISSING.join('|')})\\b`, 'g'));
  return [...new Set(found)].filter((name) => !script.includes(`"${name}" in `));
}
