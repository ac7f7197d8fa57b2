/** Compares two versions of the package, such as `0.9.0` and `0.14.0`. */
export function isBefore(version: string, other: string): boolean {
  return version.localeCompare(other, 'en', { numeric: true }) < 0;
}
