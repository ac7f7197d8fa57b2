/** The exit code of `bisect` for errors that happen outside the command, such as a usage error. */
import { ExitCode } from '../../output/exit-codes.ts';

export const BISECT = 'bisect';

/** Maps the exit code of an error for git, which treats every code from 1 to 124 as "bad". */
export function forGit(code: ExitCode): ExitCode {
  if (code === ExitCode.Pass) return code;
  return code === ExitCode.Usage ? ExitCode.Abort : ExitCode.Skip;
}
