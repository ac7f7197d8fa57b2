/** Reads from a journal what each crash did to the calls before it, for reports. */
import type { Surprise } from '../../contract/disk-faults.ts';
import type { FileCall, SourceLocation } from '../../contract/index.ts';
import { plural } from '../../record/format/format.ts';
import type { Damage } from '../../sim/files/volume.ts';
import type { Begun, Crash, Done, Site } from './journal.ts';
import { guestLinesIn } from './server.ts';

/** How many earlier calls may complete the stack of a call that follows an `await`. */
const MAX_FOLLOWED = 16;

/** The calls that change no file. An interrupted one explains nothing. */
const READS = /^(?:close|read|\w?stat|access|scandir|realpath|f\w*sync)$/;

export const SURPRISES: Readonly<Record<Surprise, string>> = {
  'flush-ignored':
    "Node ignores `flush` for a file handle, and in a synchronous call with a string and `encoding: 'utf8'`",
  'position-ignored':
    "Node ignores a position that is a bigint here, and uses the descriptor's own",
  'buffer-changed': 'its buffer was changed before the write had ended',
  'sync-overtaken': 'it does not cover the writes that ended after it began',
};

/** Returns a text such as `write 40 bytes to /data/wal`. The first word is a verb. */
export function describeChange(change: Done): string {
  const { op, path } = change;
  if (op === 'write') return `write ${plural(change.bytes.length, 'byte')} to ${path}`;
  if (op === 'truncate') return `truncate ${path} to ${plural(change.size, 'byte')}`;
  if (op === 'discard') return `discard the unsynced writes to ${path}`;
  if (op === 'attributes') return `set attributes of ${path}`;
  return op === 'rename' ? `rename ${path} to ${change.to}` : `${op} ${path}`;
}

/**
 * Describes the calls before a crash. `calls` has all changes so far, in order, and `recent` those
 * since the previous crash. A power loss can also undo a change from before an earlier kill.
 */
export function recordCrash(
  { interrupted }: Crash,
  damage: readonly Damage[],
  calls: ReadonlyMap<Done, Begun | undefined>,
  recent: readonly Done[],
): FileCall[] {
  const fates = new Map(damage.map((each) => [each.change as Done, each]));
  const listed = new Set([...recent, ...fates.keys()]);
  const record = [...calls.keys()]
    .filter((change) => listed.has(change))
    .map((change): FileCall => {
      const stacks = (): SourceLocation[][] => stacksOf(calls.get(change)?.site);
      const lost = fates.get(change);
      const text = describeChange(change);
      const call = calls.get(change);
      const surprise = call?.outcome.surprise && SURPRISES[call.outcome.surprise];
      if (lost === undefined) return { text, harm: 0, stacks, call, surprise };
      // A file that was never synced loses its name too, and a lost rename hides what followed it.
      const harm =
        'inode' in change ? (change.op === 'write' || change.op === 'truncate' ? 3 : 2) : 4;
      return { text, fate: describeFate(lost), harm, stacks, call, surprise };
    });
  if (interrupted === undefined || recent.some((each) => calls.get(each) === interrupted))
    return record;
  const { op, path, site } = interrupted;
  const harm = READS.test(op) ? 0 : 1;
  return [
    ...record,
    {
      text: `${op} ${path}`,
      fate: 'interrupted',
      isInterrupted: true,
      harm,
      stacks: () => stacksOf(site),
      call: interrupted,
    },
  ];
}

function describeFate({ keptBytes, zeros, isOvertaken }: Damage): string {
  if (isOvertaken)
    return `${keptBytes > 0 ? 'partly ' : ''}lost, while other sectors reached the disk`;
  if (keptBytes === 0 && !zeros) return 'lost';
  return `torn after ${plural(keptBytes, 'byte')}${zeros ? ', with zeros for the rest' : ''}`;
}

function stacksOf(site: Site | undefined): SourceLocation[][] {
  const stacks: SourceLocation[][] = [];
  for (let at = site; at !== undefined && stacks.length < MAX_FOLLOWED; at = at.follows) {
    stacks.push(guestLinesIn(at.stack));
  }
  return stacks;
}
