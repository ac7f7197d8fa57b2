/**
 * CI runners take commands from the log of a job, so text from a peer or a file must not look like
 * one. One character is escaped, in the notation of the surrounding format.
 */

/** `##[warning]`, `##vso[...]` and `##teamcity[...]` count anywhere in a line. */
const BRACKET_COMMAND = /(?<=##[a-z]{0,8})\[/g;
/** `::warning::` counts at the start of a line. */
const COLON_COMMAND = /^([^\S\n\r]*):(?=:.*::)/gm;

/** Escapes the commands that count anywhere in a line. `bracket` replaces `[`. */
export function withoutBracketCommands(text: string, bracket = '\\u{5b}'): string {
  return text.includes('##') ? text.replaceAll(BRACKET_COMMAND, bracket) : text;
}

/** Escapes all commands. `bracket` replaces `[`, and `colon` replaces `:`. */
export function withoutLogCommands(text: string, bracket?: string, colon = '\\u{3a}'): string {
  const rest = withoutBracketCommands(text, bracket);
  return rest.includes('::') ? rest.replaceAll(COLON_COMMAND, `$1${colon}`) : rest;
}
