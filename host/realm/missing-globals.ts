/** Finds the globals that a script mentions, and that Node has and a realm lacks. */

const MISSING = `Blob BroadcastChannel ByteLengthQueuingStrategy CloseEvent CompressionStream
  CountQueuingStrategy Crypto CryptoKey CustomEvent DecompressionStream ErrorEvent File
  FinalizationRegistry FormData Headers Intl MessageChannel MessageEvent MessagePort Navigator
  Performance PerformanceEntry PerformanceMark PerformanceMeasure PerformanceObserver
  PerformanceObserverEntryList PerformanceResourceTiming QuotaExceededError
  ReadableByteStreamController ReadableStream ReadableStreamBYOBReader ReadableStreamBYOBRequest
  ReadableStreamDefaultController ReadableStreamDefaultReader Request Response Storage SubtleCrypto
  TextDecoderStream TextEncoderStream TransformStream TransformStreamDefaultController URL
  URLPattern URLSearchParams WeakRef WebSocket WritableStream WritableStreamDefaultController
  WritableStreamDefaultWriter fetch navigator sessionStorage`.split(/\s+/);

/** The missing globals that a script mentions. A getter would mislead a test with `in`. */
export function watchedGlobals(script: string): string[] {
  const found = script.match(new RegExp(`\\b(?:${MISSING.join('|')})\\b`, 'g'));
  return [...new Set(found)].filter((name) => !script.includes(`"${name}" in `));
}
