/** The global `DOMException` of a realm. */

/** The legacy codes of the errors that a realm raises. */
const CODES = new Map([
  ['InvalidCharacterError', 5],
  ['AbortError', 20],
  ['TimeoutError', 23],
  ['DataCloneError', 25],
]);

/** The names of all legacy codes, from 1. */
export const CODE_NAMES = `INDEX_SIZE DOMSTRING_SIZE HIERARCHY_REQUEST WRONG_DOCUMENT
  INVALID_CHARACTER NO_DATA_ALLOWED NO_MODIFICATION_ALLOWED NOT_FOUND NOT_SUPPORTED INUSE_ATTRIBUTE
  INVALID_STATE SYNTAX INVALID_MODIFICATION NAMESPACE INVALID_ACCESS VALIDATION TYPE_MISMATCH SECURITY
  NETWORK ABORT URL_MISMATCH QUOTA_EXCEEDED TIMEOUT INVALID_NODE_TYPE DATA_CLONE`.split(/\s+/);

export class DOMException extends Error {
  constructor(message = '', name = 'Error') {
    super(message);
    Object.defineProperty(this, 'name', { value: name, writable: true, configurable: true });
  }

  get code(): number {
    return CODES.get(this.name) ?? 0;
  }
}
