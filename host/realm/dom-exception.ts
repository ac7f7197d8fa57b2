/** The global `DOMException` of a realm. */

/** The legacy codes of the errors that a realm raises. */
const CODES = new Map([
  ['InvalidCharacterError', 5],
  ['AbortError', 20],
  ['TimeoutError', 23],
  ['DataCloneError', 25],
]);

export class DOMException extends Error {
  constructor(message = '', name = 'Error') {
    super(message);
    Object.defineProperty(this, 'name', { value: name, writable: true, configurable: true });
  }

  get code(): number {
    return CODES.get(this.name) ?? 0;
  }
}
