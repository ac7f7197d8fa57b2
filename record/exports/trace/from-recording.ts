/** Converts a recording to a trace. */
import type { Effect } from '../../../contract/peer.ts';
import { sizeOf } from '../../../sim/node/blobs.ts';
import { survivalOf } from '../../../sim/schedule/decision.ts';
import { ENGINE_SEMANTICS } from '../../../sim/schedule/file/schedule-file.ts';
import { withOperations } from '../../../sim/schedule/operation.ts';
import type { Schedule } from '../../../sim/schedule/schedule.ts';
import { TraceHash } from '../../../sim/engine/trace-hash.ts';
import { discardReason } from '../../format/events.ts';
import type { Recording } from '../../recording.ts';
import type { RunEvent, RunMessage } from '../../recorder/run-event.ts';
import { encodeNote } from './notes.ts';
import { windowOf, type ExportOptions } from '../format/options.ts';
import { changesBetween, serverStateOf } from './server-state.ts';
import {
  RELEASE,
  type Trace,
  type TraceEffect,
  type TraceEvent,
  type TraceKeyframe,
  type TraceSend,
  type TraceViolation,
} from './trace.ts';

/** Throws RaftSimError E_USAGE if the window is invalid. */
export function traceOf(recording: Recording, options: ExportOptions = {}): Trace {
  const { from, end } = windowOf(recording, options);
  const { result, length, peer, schedule } = recording;
  const isWhole = end === length;
  return {
    header: {
      engine: {
        name: 'raft-sim',
        version: options.version ?? RELEASE,
        semantics: ENGINE_SEMANTICS,
      },
      peer: { name: peer.name, ...(options.peerFile && { file: options.peerFile }) },
      schedule: storedSchedule(recording),
      isWalk: schedule.walk !== undefined,
      unwatched: result.unwatched,
      from,
      sent: from === 0 ? recording.messages.filter(({ sentIn }) => sentIn < 0).map(sendOf) : [],
    },
    keyframes: [keyframeAt(recording, from)],
    events: recording.events.slice(from, end).map((event) => eventOf(recording, event)),
    violation: isWhole ? violationOf(recording) : null,
    end: isWhole
      ? {
          events: length,
          timeUs: result.simulatedUs,
          verdict: result.verdict,
          hash: result.hash,
        }
      : null,
  };
}

/** The plan of a walk is code, so it is left out. */
function storedSchedule({ schedule, operations }: Recording): Schedule {
  const { walk: _, ...stored } = withOperations(schedule, operations?.stored);
  return stored;
}

function keyframeAt(recording: Recording, position: number): TraceKeyframe {
  const { size, events } = recording;
  const hash = position === 0 ? new TraceHash().digest() : events[position - 1]!.hash;
  const servers = Array.from({ length: size }, (_, i) =>
    serverStateOf(recording.touchAt(i + 1, position)),
  );
  return { position, hash, servers };
}

function eventOf(recording: Recording, event: RunEvent): TraceEvent {
  const { number, timeUs, name, node, from, message, what, notes, hash } = event;
  return {
    number,
    timeUs,
    name,
    node,
    from,
    message,
    what: truncate(what),
    body: event.arrived === null ? null : event.arrived.message,
    note: discardReason(event),
    asides: notes.map((note) => truncate(encodeNote(note))),
    crashes: event.crashes.map(({ node: who, survival, cause }) => ({
      node: who,
      ...survivalOf(survival),
      cause,
    })),
    answers: event.answers.map(({ node: server, command }) => [server, command]),
    effects: event.effects.flatMap((effect) => effectOf(recording, effect)),
    sends: event.sent.map(sendOf),
    changes: event.touches.flatMap((touch) =>
      changesBetween(recording.touchAt(touch.node, number), touch),
    ),
    hash,
  };
}

function sendOf(sent: RunMessage): TraceSend {
  const { number, from, to, kind, nth, says, fate, message } = sent;
  return {
    message: number,
    from,
    to,
    kind,
    nth,
    says: truncate(says),
    fate,
    body: message,
  };
}

/** Text is truncated to this length, because readers reject very long strings. */
const MAX_TEXT = 1_500;

function truncate(text: string): string {
  return text.length <= MAX_TEXT ? text : `${text.slice(0, MAX_TEXT)}...`;
}

function effectOf({ peer }: Recording, effect: Effect): TraceEffect[] {
  switch (effect.type) {
    case 'saveHardState':
      return [[effect.type, effect.token, effect.term, effect.votedFor]];
    case 'appendEntries':
      return [[effect.type, effect.token, effect.after, effect.entries.length]];
    case 'saveSnapshot':
      return [[effect.type, effect.token, effect.snapshot.index, effect.snapshot.term]];
    case 'saveBlob': {
      const { token, key, data, append } = effect;
      return [[effect.type, token, truncate(key), sizeOf(data), append === true ? 1 : 0]];
    }
    case 'send': {
      const { to, requires, message } = effect;
      return requires === 0 ? [] : [[effect.type, to, requires, truncate(peer.describe(message))]];
    }
    case 'setTimer':
      return [[effect.type, effect.timer, effect.minUs, effect.maxUs]];
    case 'cancelTimer':
      return [[effect.type, effect.timer]];
    case 'apply':
      return [[effect.type, effect.first, effect.entries.length]];
    case 'applySnapshot':
      return [[effect.type, effect.snapshot.index, effect.snapshot.term]];
    case 'proposalAccepted':
      return [[effect.type, effect.index, effect.term]];
    case 'readReady':
      return [[effect.type, effect.index]];
    case 'requestDropped':
    case 'proposalForwarded':
      return [[effect.type, effect.leader]];
    case 'transferResult':
      return [[effect.type, effect.to, effect.succeeded ? 1 : 0]];
    case 'requestSnapshot':
    case 'stop':
      return [[effect.type]];
    case 'callReturned':
    case 'storeApplied':
      // These only report to the checks. A trace has the answers that clients received.
      return [];
    case 'log':
      // Log lines may differ between replays, and a trace has a digest.
      return [];
    default:
      // A peer that violates the contract can return any effect; the violation describes it.
      return [];
  }
}

function violationOf({ violation, violationAt }: Recording): TraceViolation | null {
  if (violation === null) return null;
  const { property, kind, statement, source, message, peer } = violation;
  const words = truncate(message);
  return { at: violationAt, property, kind, statement, source, message: words, node: peer };
}
