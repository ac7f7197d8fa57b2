/**
 * Ends an exhaustive `switch`. A missing case fails to compile, and an unexpected value throws at
 * run time.
 */
export function unreachable(value: never): never {
  throw new TypeError(`not part of the contract: ${JSON.stringify(value)}`);
}
