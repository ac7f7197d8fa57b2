/** Reads `fuzz peer.ts`. The peer loads before the command line is parsed, so the parser cannot find it. */
import { findOptionValue } from './find-option.ts';

/** Matches an option of `fuzz` that takes no value, or that contains its value. */
const COMPLETE = /^--(?:last-failed|watch|end-to-end|strict|verbose|help|no-.*|.*=.*)$/s;
const SEEDS = /^(?:[\w@-]+:)?\d[\d.,]*$/;

/** Puts `--peer` before the argument of `fuzz`. Seeds and a second peer are left for the command to refuse. */
export function withPeerOption(args: readonly string[]): readonly string[] {
  if (args[0] !== 'fuzz' || findOptionValue(args, '--peer') !== null) return args;
  const at = args.findIndex((arg, i) => i > 0 && !arg.startsWith('-') && !takesValue(args[i - 1]!));
  if (at < 0 || SEEDS.test(args[at]!)) return args;
  return args[at - 1] === '--' ? args.with(at - 1, '--peer') : args.toSpliced(at, 0, '--peer');
}

function takesValue(arg: string): boolean {
  return /^--./.test(arg) && !COMPLETE.test(arg);
}
