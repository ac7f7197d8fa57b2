/**
 * The rows of a history for a class's own files: the calls that led up to a loss, and those of recovery.
 *
 * They reach from the write of the lost data to the restart, and mark the calls that the crash undid.
 */
import type { FileCall, FileWrite, PeerId, SourceLocation } from '../../contract/index.ts';
import type { Steps } from '../cause/steps.ts';
import { hasFailedStart } from '../cause/failed-start.ts';
import { keyOfEffect } from './keys.ts';
import { baseName } from './print.ts';
import type { FoundRow } from './rows.ts';

/** This many calls are listed from a failed one on, because they show how its error was handled. */
const MAX_REACTIONS = 3;
/** Nothing tells which call has spoilt the files of a server that cannot start, so its last ones are listed. */
const LAST_CALLS = 5;

/**
 * Adds the file calls of `node` to its rows, if a restart changed the subject. They are the calls from
 * the task of its first row to that restart, each call that a crash undid, and those of each restart since.
 */
export function withFileRows(
  steps: Steps,
  node: PeerId,
  rows: readonly FoundRow[],
): readonly FoundRow[] {
  const { recording } = steps;
  const incidents = incidentsOf(steps, node);
  const end = rows.findLast(({ kind, isLoss }) => kind === 'restart' && isLoss)?.event;
  if (recording.peer.adapterTraits?.files === undefined || end === undefined)
    return [...incidents, ...rows];
  const calls = callsOf(steps, node, end);
  const first = rows.find(({ kind }) => kind === 'change' || kind === 'send')?.event ?? end;
  const start =
    steps.of(node, 0, first).findLast(({ event }) => event.name !== 'persisted')?.number ?? first;
  const since = Math.min(
    start,
    calls.find(({ isLoss }) => isLoss)?.event ?? start,
    incidents[0]?.event ?? start,
  );
  const restarts = rows.filter(
    ({ kind, event }) => kind === 'restart' && event >= since && event <= end,
  );
  const reactions = incidents.flatMap(({ event }) =>
    calls.filter((row) => row.event >= event).slice(0, MAX_REACTIONS),
  );
  if (hasFailedStart(recording)) {
    const last = calls.slice(-LAST_CALLS);
    // A lost call is the likelier cause, and what precedes it has reached the disk.
    reactions.push(
      ...last.slice(
        Math.max(
          0,
          last.findIndex(({ isLoss }) => isLoss),
        ),
      ),
    );
  }
  const isListed = ({ event, isLoss }: FoundRow): boolean =>
    isLoss === true || event >= start || restarts.some((each) => each.event === event);
  return [
    ...incidents,
    ...calls.filter((row) => isListed(row) || reactions.includes(row)),
    ...rows.map((row) => (restarts.includes(row) ? { ...row, listsReads: true } : row)),
  ];
}

/** The calls that the disk of `node` has failed, and the damage to it. */
export function incidentsOf({ recording }: Steps, node: PeerId): FoundRow[] {
  return recording.historyOf(node).flatMap((event) =>
    recording.effectsOf(node, event).flatMap((effect): FoundRow | [] => {
      if (
        effect.type !== 'log' ||
        effect.incident === undefined ||
        effect.incident.kind === 'surprise'
      )
        return [];
      return {
        event,
        node,
        kind: 'file',
        text: effect.text,
        keys: [keyOfEffect(effect, recording.peer)!],
        isLoss: effect.incident.kind !== 'changed',
        isFirst: effect.incident.kind === 'damaged',
      };
    }),
  );
}

/** The calls that changed the files of `node` up to event `end`. */
function callsOf({ recording }: Steps, node: PeerId, end: number): FoundRow[] {
  // With one more crash, the list also has the calls since the last one.
  const crashes =
    recording
      .touchAt(node, end + 1)
      .files?.crashed(undefined, undefined)
      .crashes() ?? [];
  const done = crashes.flat().filter(({ call }) => call !== undefined);
  const events = [-1, ...recording.historyOf(node)].filter((number) => number <= end);
  return events.flatMap((event) =>
    recording.effectsOf(node, event).flatMap((effect): FoundRow | [] => {
      if (effect.type !== 'saveBlob' || effect.file === undefined) return [];
      const { call, change, after } = effect.file;
      const keys = [keyOfEffect(effect, recording.peer)!];
      // An asynchronous call has its row where it ends, unless a crash came first.
      if (after === null) {
        const cut = done.find((each) => each.call === call && each.isInterrupted && each.harm > 0);
        return cut === undefined
          ? []
          : { event, node, kind: 'file', keys, text: `begins to ${cut.text} (${cut.fate})` };
      }
      // The failed sync has a row of its own.
      if (change?.op === 'discard') return [];
      const records = done.filter((each) => each.call === call);
      // A step runs past its blocking calls, and a crash during one of them prevents the rest.
      if (records.length === 0 && event < end) return [];
      const { fate, isInterrupted }: Partial<FileCall> =
        records.find((each) => each.fate !== undefined) ?? {};
      const row = callRow({ event, node }, change!);
      const { surprise } = records[0] ?? {};
      // Many syncs are overtaken by a write, and only the last before a loss matters.
      const isLast = crashes.some(
        (each) => each.findLast((it) => it.surprise)?.call === call && each.some((it) => it.fate),
      );
      const remarks = [
        isInterrupted ? fate : fate && `later ${fate}`,
        (isLast || change!.op === 'write') && surprise,
      ].filter(Boolean);
      if (remarks.length === 0) return { ...row, keys };
      return {
        event,
        node,
        kind: 'file',
        keys,
        text: `${row.text} (${remarks.join('; ')})`,
        isLoss: (fate !== undefined && !isInterrupted) || isLast,
      };
    }),
  );
}

/** The row for a file call in the event of another row. */
export function callRow(
  { event, node }: Pick<FoundRow, 'event' | 'node'>,
  { op, path, to, size }: NonNullable<FileWrite['change']>,
): FoundRow {
  const verb = VERBS[op] ?? `${op}s`;
  const file = baseName(path) || 'the root directory';
  const row = { event, node, kind: 'file', text: `${verb} ${file}`, keys: [] } as const;
  if (to !== undefined) return { ...row, text: `${row.text} to ${baseName(to)}` };
  return size === undefined || size === 0
    ? { ...row, call: { verb, file } }
    : { ...row, text: `${row.text} to ${size} bytes` };
}

const VERBS: Readonly<Record<string, string>> = {
  ftruncate: 'truncates',
  unlink: 'deletes',
  mkdir: 'creates',
  rmdir: 'deletes',
  chmod: 'sets the mode of',
};

/**
 * Joins the consecutive file calls of one function, as in `writes, syncs wal.new; renames wal.new to wal`.
 * The row keeps the event and the line of its first call, and counts the calls if writes repeat.
 */
export function foldFileRows<T extends FoundRow & { readonly stack: readonly SourceLocation[] }>(
  rows: readonly T[],
): T[] {
  const actorOf = (row: T): unknown =>
    row.kind === 'file' && row.isLoss === undefined
      ? `${row.node} ${row.stack.map((each) => each.function).join()}`
      : row;
  return runsOf(rows, actorOf).map((group) => {
    const clauses = runsOf(group, (row) => row.call?.file ?? row).map(([first, ...others]) => {
      if (first!.call === undefined) return first!.text;
      return `${lastOfEach([first!, ...others].map(({ call }) => call!.verb)).join(', ')} ${first!.call.file}`;
    });
    const changes = group.filter(({ call }) => call?.verb !== 'reads').map(({ text }) => text);
    const count = new Set(changes).size < changes.length ? ` (${changes.length} calls)` : '';
    return { ...group[0]!, text: lastOfEach(clauses).join('; ') + count };
  });
}

/** Each text keeps its last place, so that a write after the last sync stays visible. */
function lastOfEach(texts: readonly string[]): string[] {
  return [...new Set(texts.toReversed())].toReversed();
}

/** Splits a list wherever the key changes. */
function runsOf<T>(items: readonly T[], keyOf: (item: T) => unknown): T[][] {
  const runs: T[][] = [];
  for (const item of items) {
    const last = runs.at(-1);
    if (last !== undefined && keyOf(last[0]!) === keyOf(item)) last.push(item);
    else runs.push([item]);
  }
  return runs;
}
