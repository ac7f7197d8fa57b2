/**
 * Encodes each server's history as tracks. A track lists the moments at which one field changed,
 * and its new values.
 *
 * Moment 0 is the initial state, and moment i follows the i-th event that changed the server. An
 * event therefore costs space only for what it changed, and a binary search finds any value.
 */
import { ROLES, type PeerMessage } from '../../contract/peer.ts';
import { describeFiles } from '../../record/files.ts';
import type { Recording } from '../../record/recording.ts';
import type { Touch } from '../../record/recorder/run-event.ts';
import type { Packer } from '../columns/pack.ts';
import { privateChanges, type OwnState } from './private-state.ts';
import { LogTrack, type EntryPool } from './log-track.ts';
import { encodeOptional, encodeSet, trackCount } from './fields.ts';
import { StateTexts } from './state-texts.ts';
import { viewedIn } from '../../record/shown/server.ts';
import { ownStateAt } from '../../record/shown/own-state.ts';
import { HIDEABLE_FIELDS } from '../../record/hidden-fields.ts';
import type { TextDifference } from '../../record/diff.ts';

const STATE_LENGTH = 20_000;
/** A class's state leaves its view once it is large. The page holds a text for each step of that long run. */
const LARGE_STATE_LENGTH = 2_000;
/** Of a larger collection in hosted code, the page shows only the size. */
const MAX_ITEMS = 4_000;

interface Track {
  readonly moments: number[];
  readonly values: number[];
}

/** Records one server through the run. */
class ServerTracks<S, M extends PeerMessage> {
  /** The event before each moment, from moment 1 on. */
  readonly events: number[] = [];
  /** The changes of the peer's private state at each moment, from moment 1 on. */
  private readonly own: (readonly TextDifference[])[] = [];
  private readonly states = new StateTexts();
  private readonly tracks: readonly Track[];
  private readonly log: LogTrack;
  private readonly recording: Recording<S, M>;
  private readonly hidden: number;
  private newest: Touch<S>;
  /** The peer's private state as of `newest`. */
  private state: OwnState;

  constructor(recording: Recording<S, M>, node: number, pool: EntryPool) {
    const { size, hiddenFields } = recording;
    const beginning = recording.touchAt(node, 0);
    this.log = new LogTrack(pool);
    this.recording = recording;
    this.hidden = encodeSet(hiddenFields.map((name) => HIDEABLE_FIELDS.indexOf(name) + 1));
    this.newest = beginning;
    this.state = this.ownStateIn(beginning);
    this.tracks = Array.from({ length: trackCount(size) }, () => ({ moments: [], values: [] }));
    this.note(beginning, 0);
  }

  /** Records the server's state after event `number`. */
  add(touch: Touch<S>, number: number): void {
    const { state, newest } = this;
    this.events.push(number);
    if (touch.state !== newest.state) this.state = this.ownStateIn(touch);
    this.newest = touch;
    this.own.push(privateChanges(state, this.state));
    this.note(touch, this.events.length);
  }

  /** Call this after the last `add`. */
  finish(): void {
    this.log.finish();
  }

  pack(packer: Packer): void {
    packer.numbers(this.events);
    for (const { moments, values } of this.tracks) {
      packer.numbers(moments);
      packer.numbers(values);
    }
    this.log.pack(packer);
    const changes = this.own.flat();
    packer.numbers(this.own.map(({ length }) => length));
    packer.texts(changes.map(({ path }) => path));
    packer.texts(changes.flatMap(({ before, after }) => [before, after]));
    this.states.pack(packer);
  }

  private ownStateIn(touch: Touch<S>): OwnState {
    const { recording } = this;
    return {
      state: ownStateAt(recording, touch, [], MAX_ITEMS),
      known: viewedIn(recording, touch),
    };
  }

  private note({ up, incarnation, state, view, files, service }: Touch<S>, moment: number): void {
    const { tracks, states } = this;
    const { size, peer } = this.recording;
    const { progress, configuration } = view;
    let place = 0;
    const put = (value: number): void => {
      const { moments, values } = tracks[place++]!;
      if (values.length > 0 && Object.is(values.at(-1), value)) return;
      moments.push(moment);
      values.push(value);
    };
    put(up ? 1 : 0);
    put(incarnation);
    put(ROLES.indexOf(view.role));
    put(view.term);
    put(view.votedFor);
    put(view.leader);
    put(view.commitIndex);
    put(view.lastApplied);
    put(encodeOptional(configuration && encodeSet(configuration.voters)));
    put(encodeSet(configuration?.outgoing ?? []));
    put(encodeSet(configuration?.learners ?? []));
    put(view.preCandidate === true ? 1 : 0);
    // A state that is its own view may have an unrelated member of that name.
    const isInView = view !== state && view.state !== undefined;
    const isShown = isInView || peer.adapterTraits?.ownStateOf !== undefined;
    put(
      isShown ? states.numberOf(this.state.state, isInView ? STATE_LENGTH : LARGE_STATE_LENGTH) : 0,
    );
    put(files === undefined ? 0 : states.numberOf(describeFiles(files), STATE_LENGTH));
    put(service === undefined ? 0 : states.numberOf(service, STATE_LENGTH));
    put(this.hidden);
    put(view.storedSnapshot ?? 0);
    put(progress === null ? 0 : 1);
    if (progress !== null) {
      for (let id = 1; id <= size; id++) {
        put(encodeOptional(progress[id]?.matchIndex));
        put(encodeOptional(progress[id]?.nextIndex));
      }
    }
    this.log.add(view.log, moment);
  }
}

/** Builds the tracks of all servers of a run. */
export function trackServers<S, M extends PeerMessage>(
  recording: Recording<S, M>,
  pool: EntryPool,
): ServerTracks<S, M>[] {
  const { size, events } = recording;
  const servers = Array.from({ length: size }, (_, i) => new ServerTracks(recording, i + 1, pool));
  for (const { touches, number } of events) {
    for (const touch of touches) servers[touch.node - 1]!.add(touch, number);
  }
  for (const server of servers) server.finish();
  return servers;
}
