/**
 * The digest of hosted Go code includes the files of our adapter. An edit that leaves the runs of stored
 * results as they were must not make those results look as if they were of other code.
 */

/** The digest that such a file had in 0.14.0, by its present one. */
export const FORMER_DIGESTS: ReadonlyMap<string, string> = new Map([
  // host/hashicorp/adapter/application.go has short reads only in runs that have the rule.
  ['c8a4e4851476060e', '6ffb421261cba8e1'],
]);
