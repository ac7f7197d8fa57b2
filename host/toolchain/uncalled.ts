/** Names the parts of a Go library's API that its adapter leaves out, so that a pass does not vouch for them. */
import { goFilesIn } from './packages.ts';

/**
 * Returns a note for reports. It lists `others`, and the exported methods of `type` that are not in
 * `called`. Those are read from the package in `directory`, so a fork's own are included.
 */
export function describeUncalled(
  directory: string,
  others: readonly string[],
  type: string,
  called: readonly string[],
): string {
  const method = new RegExp(`^func \\(\\w+ \\*${type}\\) ([A-Z]\\w*)`, 'gm');
  const methods = goFilesIn(directory)
    .flatMap(([, text]) => [...text.matchAll(method)])
    .map(([, name]) => name!)
    .filter((name) => !called.includes(name));
  const rest = methods.length === 0 ? '' : `, nor ${type}'s ${methods.toSorted().join(', ')}`;
  return `never calls ${others.join(', ')}${rest}`;
}
