/** Reconstructs a server's state and log at any position from its tracks (see tracks.ts). */
import { ROLES } from '../../contract/peer.ts';
import { diff } from '../../record/diff.ts';
import { textOf } from '../../sim/node/values.ts';
import { countUpTo, toOffsets, type Unpacker, type TextColumn } from '../columns/unpack.ts';
import type { ChangeData, LogData, ServerData } from '../data/run-data.ts';
import { toServer } from '../data/shown-server.ts';
import {
  Field,
  decodeOptional,
  progressTrack,
  resolveReferences,
  decodeSet,
  trackCount,
} from './fields.ts';
import { HIDEABLE_FIELDS } from '../../record/hidden-fields.ts';

/** Further changes of one event are only counted. */
const MAX_CHANGES = 60;

interface Track {
  readonly moments: Float64Array;
  readonly values: Float64Array;
}

export class ServerReader {
  private readonly node: number;
  private readonly size: number;
  /** The event before each moment, from moment 1 on. */
  private readonly events: Float64Array;
  private readonly tracks: readonly Track[];
  private readonly log: LogReader;
  /** Returns the changes of the peer's private state at the moment after this one. */
  private readonly ownChangesAfter: (moment: number) => ChangeData[];
  private readonly states: TextColumn;

  constructor(node: number, size: number, unpacker: Unpacker, entries: EntryTable) {
    this.node = node;
    this.size = size;
    this.events = unpacker.numbers();
    this.tracks = Array.from({ length: trackCount(size) }, () => ({
      moments: unpacker.numbers(),
      values: unpacker.numbers(),
    }));
    this.log = new LogReader(unpacker, entries);
    this.ownChangesAfter = unpacker.lists(() => {
      const [paths, values] = [unpacker.texts(), unpacker.texts()];
      return {
        at: (i) => ({
          node,
          path: paths.at(i)!,
          before: values.at(2 * i),
          after: values.at(2 * i + 1),
        }),
      };
    });
    this.states = unpacker.texts();
  }

  /** The log and the progress of the result are computed lazily. */
  at(position: number): ServerData {
    return this.atMoment(countUpTo(this.events, position - 1));
  }

  private atMoment(moment: number): ServerData {
    const log = (): LogData => this.log.log(this.log.versionAt(moment));
    const progress = (): ServerData['progress'] => this.progressAt(moment);
    const state = this.valueAt(Field.State, moment);
    const files = this.valueAt(Field.Files, moment);
    const service = this.valueAt(Field.Service, moment);
    const storedSnapshot = this.valueAt(Field.StoredSnapshot, moment);
    const hidden = decodeSet(this.valueAt(Field.Hidden, moment)).map(
      (at) => HIDEABLE_FIELDS[at - 1]!,
    );
    return {
      ...(hidden.length > 0 && { hidden }),
      ...(storedSnapshot > 0 && { storedSnapshot }),
      id: this.node,
      up: this.valueAt(Field.Up, moment) === 1,
      incarnation: this.valueAt(Field.Incarnation, moment),
      role: this.roleAt(moment),
      term: this.valueAt(Field.Term, moment),
      votedFor: this.valueAt(Field.VotedFor, moment),
      leader: this.valueAt(Field.Leader, moment),
      commitIndex: this.valueAt(Field.CommitIndex, moment),
      lastApplied: this.valueAt(Field.LastApplied, moment),
      configuration: this.configurationAt(moment),
      ...(this.valueAt(Field.PreCandidate, moment) === 1 ? { preCandidate: true } : {}),
      ...(state === 0 ? {} : { state: this.textOf(state) }),
      ...(files === 0 ? {} : { files: this.textOf(files) }),
      ...(service === 0 ? {} : { service: this.textOf(service) }),
      get log(): LogData {
        return log();
      },
      get progress(): ServerData['progress'] {
        return progress();
      },
    };
  }

  /** Returns the events that changed its role, term or running state, in ascending order. */
  turningPoints(): number[] {
    const moments = [Field.Up, Field.Role, Field.Term].flatMap((field) => [
      ...this.tracks[field]!.moments,
    ]);
    // Moment 0 is the initial state, which has no event.
    const later = [...new Set(moments)].filter((moment) => moment > 0);
    return later.sort((a, b) => a - b).map((moment) => this.events[moment - 1]!);
  }

  /** Returns the changes of event `number`, which must have changed this server. */
  changesIn(number: number): ChangeData[] {
    const moment = countUpTo(this.events, number);
    const { node } = this;
    const [old, now] = [this.atMoment(moment - 1), this.atMoment(moment)];
    const options = {
      most: MAX_CHANGES,
      skips: (path: string) => now.hidden?.includes(path) === true,
    };
    const { leaves, more } = diff(toServer(old), toServer(now), options);
    const changes = leaves.map(({ path, before, after }): ChangeData => ({
      node,
      path,
      before: leafText(before),
      after: leafText(after),
    }));
    if (more > 0)
      changes.push({ node, path: '', before: null, after: `(and ${more} more changes)` });
    return [...changes, ...this.ownChangesAfter(moment - 1)];
  }

  private textOf(number: number): string {
    const stored = (each: number): string => this.states.at(each - 1) ?? '';
    return resolveReferences(stored(number), stored);
  }

  private roleAt(moment: number): ServerData['role'] {
    if (this.valueAt(Field.Up, moment) !== 1) return 'down';
    return ROLES[this.valueAt(Field.Role, moment)] ?? 'follower';
  }

  private configurationAt(moment: number): ServerData['configuration'] {
    const voters = decodeOptional(this.valueAt(Field.Voters, moment));
    if (voters === null) return null;
    return {
      voters: decodeSet(voters),
      outgoing: decodeSet(this.valueAt(Field.Outgoing, moment)),
      learners: decodeSet(this.valueAt(Field.Learners, moment)),
    };
  }

  private progressAt(moment: number): ServerData['progress'] {
    if (this.valueAt(Field.HasProgress, moment) !== 1) return null;
    return Array.from({ length: this.size + 1 }, (_, id) => {
      if (id === 0) return null;
      const matchIndex = decodeOptional(this.valueAt(progressTrack(id), moment));
      const nextIndex = decodeOptional(this.valueAt(progressTrack(id) + 1, moment));
      return matchIndex === null || nextIndex === null ? null : { matchIndex, nextIndex };
    });
  }

  /** Returns a track's value at `moment`, or 0 before its first value. */
  private valueAt(track: number, moment: number): number {
    const { moments, values } = this.tracks[track]!;
    return values[countUpTo(moments, moment) - 1] ?? 0;
  }
}

/** Like `textOf`, but for log entries whose commands are already descriptions. */
function leafText(value: unknown): string | null {
  if (value === undefined) return null;
  const isEntry = typeof value === 'object' && value !== null && 'command' in value;
  if (!isEntry) return textOf(value);
  const { term, command } = value as LogData['entries'][number];
  return term === 0 ? command : `t${term} ${command}`;
}

type Entry = LogData['entries'][number];

/** The distinct log entries of a run. */
export class EntryTable {
  private readonly terms: Float64Array;
  private readonly commands: TextColumn;
  private readonly made: Entry[] = [];

  constructor(unpacker: Unpacker) {
    this.terms = unpacker.numbers();
    this.commands = unpacker.texts();
  }

  at(place: number): Entry {
    return (this.made[place] ??= {
      term: this.terms[place]!,
      command: this.commands.at(place)!,
    });
  }
}

const EMPTY: LogData = { snapshotIndex: 0, snapshotTerm: 0, entries: [] };

/** Rebuilds the versions of one log (see log-track.ts) on demand. */
export class LogReader {
  private readonly moments: Float64Array;
  private readonly bases: Float64Array;
  private readonly baseTerms: Float64Array;
  private readonly kept: Float64Array;
  private readonly places: Float64Array;
  private readonly firstPlace: Uint32Array;
  private readonly entries: EntryTable;
  private newest: { readonly version: number; readonly log: LogData } | null = null;

  constructor(unpacker: Unpacker, entries: EntryTable) {
    this.moments = unpacker.numbers();
    this.bases = unpacker.numbers();
    this.baseTerms = unpacker.numbers();
    this.kept = unpacker.numbers();
    this.firstPlace = toOffsets(unpacker.numbers());
    this.places = unpacker.numbers();
    this.entries = entries;
  }

  /** Returns the version that is current at `moment`, or -1. */
  versionAt(moment: number): number {
    return countUpTo(this.moments, moment) - 1;
  }

  /** Consecutive calls for the same version return the same object. */
  log(version: number): LogData {
    if (version < 0) return EMPTY;
    if (this.newest?.version === version) return this.newest.log;
    const log = this.make(version);
    this.newest = { version, log };
    return log;
  }

  /** Fills the log from its end, taking the retained entries from successively older versions. */
  private make(version: number): LogData {
    const { kept, places, firstPlace, entries } = this;
    const base = this.bases[version]!;
    const count = firstPlace[version + 1]! - firstPlace[version]!;
    let top = kept[version]! + count;
    const list: Entry[] = Array.from({ length: Math.max(0, top - base) });
    for (let v = version; v >= 0 && top > base; v--) {
      const keep = kept[v]!;
      for (let index = Math.max(keep, base) + 1; index <= top; index++) {
        list[index - base - 1] = entries.at(places[firstPlace[v]! + index - keep - 1]!);
      }
      top = Math.min(top, keep);
    }
    return { snapshotIndex: base, snapshotTerm: this.baseTerms[version]!, entries: list };
  }
}
