/** The encoding of server state, shared by the writer and the reader of the payload. */

/** The index of each field's track. */
export const Field = {
  Up: 0,
  Incarnation: 1,
  Role: 2,
  Term: 3,
  VotedFor: 4,
  Leader: 5,
  CommitIndex: 6,
  LastApplied: 7,
  /**
   * The configuration as three sets (see {@link encodeSet}). `Voters` is absent if there is none.
   */
  Voters: 8,
  Outgoing: 9,
  Learners: 10,
  PreCandidate: 11,
  /** The number of the free-form state among those of this server, from 1; 0 for none. */
  State: 12,
  /** The number of the list of its files, among the same texts; 0 for none. */
  Files: 13,
  /** The same for the state of the user's service. */
  Service: 14,
  /** The set of fields that the adapter hides, by their places in `HIDEABLE_FIELDS`, from 1. */
  Hidden: 15,
  /** The index of a stored snapshot that the log does not show, or 0. */
  StoredSnapshot: 16,
  /** Whether the server tracks replication progress. */
  HasProgress: 17,
} as const;

/** Number of tracks of a server in a cluster of `size`. */
export function trackCount(size: number): number {
  return Field.HasProgress + 1 + 2 * size;
}

/** Returns the track of the matchIndex for server `id`. The next track holds its nextIndex. */
export function progressTrack(id: number): number {
  return Field.HasProgress + 1 + 2 * (id - 1);
}

/** Encodes an optional number, using 0 for absent. */
export function encodeOptional(value: number | undefined): number {
  if (value === undefined) return 0;
  return value >= 0 ? value + 1 : value;
}

/** The inverse of {@link encodeOptional}. Returns null for absent. */
export function decodeOptional(code: number): number | null {
  if (code === 0) return null;
  return code > 0 ? code - 1 : code;
}

/** Encodes a set of server IDs as a bit mask. */
export function encodeSet(ids: readonly number[]): number {
  return [...new Set(ids)].reduce((sum, id) => sum + 2 ** (id - 1), 0);
}

/** The inverse of {@link encodeSet}. The IDs are in ascending order. */
export function decodeSet(code: number): number[] {
  const ids: number[] = [];
  for (let id = 1, rest = code; rest > 0; id++, rest = Math.floor(rest / 2)) {
    if (rest % 2 === 1) ids.push(id);
  }
  return ids;
}

/**
 * Stands for text `number` within another text. The names of a user's fields are printed as they are, so the marker is
 * too long to occur by chance. Like the list that it replaces, it does not fit on a line with other fields.
 */
export function referenceTo(number: number): string {
  return `\u0002raft-sim prints a long list here, as text ${number}\u0003`;
}

/** Replaces each reference by its text, and indents that like the line of the reference. */
export function resolveReferences(text: string, textOf: (number: number) => string): string {
  return text.replace(/^( *).*/gm, (line, indent: string) =>
    line.replace(
      // oxlint-disable-next-line no-control-regex -- see `referenceTo`
      /\u0002raft-sim prints a long list here, as text (\d+)\u0003/g,
      (_, number: string) => textOf(Number(number)).replaceAll('\n', `\n${indent}`),
    ),
  );
}
