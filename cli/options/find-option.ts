/** Reads options that are needed before the command line can be parsed. */

/** Finds the value of an option in unparsed arguments. The last occurrence wins. */
export function findOptionValue(args: readonly string[], option: string): string | null {
  const end = args.indexOf('--');
  const before = end < 0 ? args : args.slice(0, end);
  const at = before.findLastIndex((arg) => arg === option || arg.startsWith(`${option}=`));
  if (at < 0) return null;
  return before[at] === option ? (before[at + 1] ?? null) : before[at]!.slice(option.length + 1);
}
