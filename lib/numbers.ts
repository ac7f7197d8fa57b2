/**
 * Returns the same number. V8 may hold a small integer as a boxed double, and storing one in a field
 * makes it box that field in all objects of the class and discard the code compiled for them.
 */
export function unboxed(value: number): number {
  return Number.isInteger(value) ? Math.trunc(value) : value;
}
