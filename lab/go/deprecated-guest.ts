/**
 * A stored result identifies a Go solution by the digest of its module, which includes our guest. To recognise the
 * results of releases up to 0.14.0, the solution is compiled once more with their guest, byte for byte. Every later
 * change to the staged files needs an edit here that undoes it.
 */
import assert from 'node:assert/strict';
import { HOST } from '../../host/toolchain/scheduling-points.ts';
import type { Sources } from './sources.ts';
import {
  applyMsgOf,
  DELIVERS_SNAPSHOTS,
  OURS,
  stage,
  type Insertions,
  type Staged,
} from './stage.ts';

/** For each file of the guest, these are today's texts and the former ones. */
const UNDONE: Readonly<Record<string, readonly (readonly [now: string, before: string])[]>> = {
  'step.go': [
    [
      '(kind == inAdvance || kind == inRequest || kind == inReply) && !staysPaused(until, seed)',
      'kind == inAdvance || kind == inRequest || kind == inReply',
    ],
    ['\tif len(paused) == 0 {\n\t\tpausedSince = until\n\t}\n', ''],
    [
      ', and then 32-bit numbers: the rate of pauses, the end of long pauses in\n// microseconds, and the length of the Raft state. That state and the snapshot follow.',
      ', the rate of pauses and the length of the Raft state as 32-bit\n// numbers, followed by that state and the snapshot.',
    ],
    ['\tlongPausesUntil = 1000 * int64(binary.LittleEndian.Uint32(data[4:]))\n', ''],
    ['12 + binary.LittleEndian.Uint32(data[8:])', '8 + binary.LittleEndian.Uint32(data[4:])'],
    ['data[12:split]', 'data[8:split]'],
    ['\t\tenter()\n', ''],
    ['\tenter()\n', ''],
    ['\tleave("Start")\n', ''],
    ['\t\tleave("Snapshot")\n', ''],
  ],
  'trace.go': [['\tenter()\n', '']],
};

/** Those releases delivered snapshots only if `ApplyMsg` declared each of these by itself. */
const SNAPSHOT_FIELDS = [
  'SnapshotValid bool',
  'Snapshot [ ] byte',
  'SnapshotIndex int',
  'SnapshotTerm int',
];

/** This is {@link stage} as those releases did it. */
export function stageAsBefore(sources: Sources, guest: string, insertions: Insertions): Staged {
  const staged = stage(sources, guest, insertions);
  const files = new Map(staged.files);
  const undo = (path: string, now: string, before: string): void =>
    void files.set(path, (files.get(path) as string).replaceAll(now, before));
  files.delete(`${OURS}/host/pauses.go`);
  for (const path of staged.origins.keys()) undo(path, `${HOST}.TracedPoint()`, `${HOST}.Point()`);
  for (const [name, edits] of Object.entries(UNDONE)) {
    const path = `${OURS}/host/${name}`;
    for (const [now, before] of edits) {
      assert((files.get(path) as string).includes(now), `${name} contains ${now}`);
      undo(path, now, before);
    }
  }
  const message = applyMsgOf(sources);
  if (!SNAPSHOT_FIELDS.every((field) => message.includes(` ${field}`)))
    undo(`${OURS}/main.go`, DELIVERS_SNAPSHOTS, '');
  return { ...staged, files };
}
