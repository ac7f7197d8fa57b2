/**
 * Encodes a recorded run as the page's payload: columns (see columns/pack.ts) that decode.ts reads.
 * It must not use Node, because the page's engine encodes branches with it.
 */
import { conflictOf } from '../record/cause/conflict.ts';
import type { Conflict } from '../record/cause/conflict-type.ts';
import { findFileCrashes } from '../record/cause/file-crashes.ts';
import { joinEvents } from '../record/format/grouping.ts';
import {
  describeConsequences,
  describeLogLine,
  discardReason,
  eventSubject,
  changeLabel,
  describeChanges,
} from '../record/format/events.ts';
import { changesOf, type Change } from '../record/changes.ts';
import { downtimesOf, faultsOf } from '../record/fault-intervals.ts';
import { describeStretch } from '../record/format/notes.ts';
import { fatesOf } from '../record/message-fate.ts';
import { describeVerdict } from '../record/format/verdict.ts';
import type { Recording } from '../record/recording.ts';
import { untracedHistory } from '../record/history/history.ts';
import { unseenIn } from '../record/format/unseen.ts';
import type { PeerMessage } from '../contract/peer.ts';
import { formatSeed } from '../sim/random/choose.ts';
import { allInvariants } from '../sim/check/invariants/index.ts';
import { ownInvariantsOf } from '../sim/check/invariants/own.ts';
import { EntryPool } from './servers/log-track.ts';
import { Packer } from './columns/pack.ts';
import {
  PAYLOAD_VERSION,
  type RunHeader,
  type InvariantData,
  type LabelData,
  type RunData,
  type StretchData,
  type ViolationData,
} from './data/run-data.ts';
import { trackServers } from './servers/tracks.ts';
import { shorten } from './data/shorten.ts';
import { tokenOf } from '../sim/random/seed-token.ts';
import { showIndented } from '../record/shown/values.ts';

/** What the page displays in addition to the recording. */
export type RunAnnotations = Pick<RunData, 'story' | 'commands'> &
  Partial<Pick<RunData, 'opensAt' | 'sources' | 'executed'>> & {
    readonly findings?: Partial<Conflict>;
  };

const SAYS_LENGTH = 1_000;
const BODY_LENGTH = 4_000;

/** The payload before gzip. */
export function packRun<S, M extends PeerMessage>(
  recording: Recording<S, M>,
  annotations: RunAnnotations,
): Uint8Array {
  const packer = new Packer();
  packer.json({ version: PAYLOAD_VERSION, ...buildHeader(recording, annotations) });
  packEvents(packer, recording);
  packMessages(packer, recording);
  const pool = new EntryPool();
  const servers = trackServers(recording, pool);
  pool.pack(packer);
  for (const server of servers) server.pack(packer);
  return packer.finish();
}

/**
 * As in a report, the history of a stall or one that names functions replaces the suspects, and a file call
 * that a crash has undone comes first.
 */
function conflictOnPage(
  recording: Recording,
  findings: RunAnnotations['findings'],
): Conflict | null {
  const plain = conflictOf(recording);
  if (plain === null) return null;
  const history = findings === undefined ? untracedHistory(recording) : findings.history;
  const lastWrite = findFileCrashes(recording, plain.misstep)?.culprit?.side;
  const conflict = {
    ...plain,
    ...findings,
    ...(history && { history }),
    ...(lastWrite && { lastWrite }),
  };
  if (conflict.misstep !== null) return conflict;
  if (conflict.stall !== undefined) return { ...conflict, suspects: [] };
  const last = history?.isTraced
    ? history.rows.findLast(({ stack }) => stack.length > 0)
    : undefined;
  return {
    ...conflict,
    ...(last && { suspects: [] }),
    cause: (lastWrite ?? last)?.event ?? conflict.cause,
  };
}

function buildHeader<S, M extends PeerMessage>(
  recording: Recording<S, M>,
  { story, commands, opensAt = 'cause', sources = null, executed, findings }: RunAnnotations,
): RunHeader {
  const { schedule, peer, size, length, result } = recording;
  return {
    scenario: schedule.scenario,
    seed: formatSeed(schedule.seed),
    seedToken: recording.canResume ? tokenOf(schedule) : undefined,
    isDerived: schedule.decisions !== undefined,
    peer: peer.name,
    servers: size,
    length,
    hash: result.hash,
    verdict: result.verdict,
    verdictText: describeVerdict(result),
    violation: violationData(recording),
    conflict: conflictOnPage(recording, findings),
    opensAt,
    timedFrom: timedFrom(recording),
    invariants: invariantData(recording),
    unwatched: result.unwatched,
    story,
    sources,
    executed,
    commands,
    stretches: stretchData(recording),
    unseen: [...unseenIn(recording).events],
  };
}

/** Returns the first timed event. Decision lists and walks are untimed until their heal phase. */
export function timedFrom<S, M extends PeerMessage>({
  schedule,
  length,
  healAt,
}: Recording<S, M>): number {
  if (schedule.decisions === undefined && schedule.walk === undefined) return 0;
  return Math.min(length, healAt + 1);
}

function violationData<S, M extends PeerMessage>({
  violation,
  violationAt,
}: Recording<S, M>): ViolationData | null {
  if (violation === null) return null;
  const { property, kind, statement, source, message, notes = [], drawing = [], peer } = violation;
  return {
    property,
    kind,
    statement,
    source,
    message,
    notes,
    drawing,
    node: peer,
    at: violationAt,
  };
}

/** Returns the invariants that the run was checked against. */
function invariantData<S, M extends PeerMessage>({
  result,
  peer,
}: Recording<S, M>): InvariantData[] {
  return [...allInvariants, ...ownInvariantsOf(peer)]
    .filter(({ name }) => Object.hasOwn(result.evaluations, name))
    .map(({ name, kind, statement, source }) => ({
      name,
      kind,
      statement,
      source,
      evaluations: result.evaluations[name]!,
      violated: result.violation?.property === name,
    }));
}

function stretchData<S, M extends PeerMessage>(recording: Recording<S, M>): StretchData[] {
  return [...faultsOf(recording), ...downtimesOf(recording)].map(({ from, to, node, fault }) => ({
    from,
    to,
    node,
    text: describeStretch({ node, fault }),
    kind: fault === null ? 'down' : 'fault',
  }));
}

function packEvents<S, M extends PeerMessage>(packer: Packer, recording: Recording<S, M>): void {
  const { events, messages } = recording;
  const unseen = unseenIn(recording);
  packer.numbers(events.map(({ timeUs }) => timeUs));
  packer.texts(events.map(({ name }) => name));
  packer.numbers(events.map(({ node }) => node));
  packer.texts(events.map(discardReason));
  const deliveries = events.filter(({ message }) => message >= 0);
  packer.numbers(deliveries.map(({ number }) => number));
  packer.numbers(deliveries.map(({ message }) => message));
  packer.numbers([
    messages.filter(({ sentIn }) => sentIn < 0).length,
    ...events.map(({ number, sent }) =>
      unseen.events.has(number) ? 0 : (unseen.sent.get(number) ?? sent).length,
    ),
  ]);
  const { words, joined } = joinEvents(events);
  packer.texts(
    // A delivery takes its description from the message.
    events.map((event) =>
      event.message >= 0
        ? null
        : shorten(words.get(event.number) ?? eventSubject(event), SAYS_LENGTH),
    ),
  );
  packer.numbers([...joined, ...unseen.events].sort((a, b) => a - b));
  const outcomes = events.map(({ number }) =>
    (unseen.sent.has(number) ? describeChanges : describeConsequences)(recording, number),
  );
  packer.numbers(outcomes.map(({ length }) => length));
  packer.texts(outcomes.flat().map((text) => shorten(text, SAYS_LENGTH)));
  const logs = events.map((event) => event.logs.map(describeLogLine));
  packer.numbers(logs.map(({ length }) => length));
  packer.texts(logs.flat().map((text) => shorten(text, SAYS_LENGTH)));
  packer.numbers(events.map(({ ticks }) => ticks));
  const labels = events.map(({ number }) => changesOf(recording, number).flatMap(labelData));
  packer.numbers(labels.map(({ length }) => length));
  packer.numbers(labels.flat().map(({ node }) => node));
  packer.texts(labels.flat().map(({ text }) => text));
  packer.numbers(events.map(({ touches }) => touches.length));
  packer.numbers(events.flatMap(({ touches }) => touches.map(({ node }) => node)));
}

function labelData(change: Change): LabelData[] {
  const text = changeLabel(change);
  return text === null ? [] : [{ node: change.node, text }];
}

function packMessages<S, M extends PeerMessage>(packer: Packer, recording: Recording<S, M>): void {
  const { messages, peer } = recording;
  const replies = new Set(peer.messageKinds.filter((_, i) => peer.meanings[i]?.endsWith(' reply')));
  const fates = fatesOf(recording);
  packer.numbers(messages.map(({ from }) => from));
  packer.numbers(messages.map(({ to }) => to));
  packer.texts(messages.map(({ kind }) => kind));
  packer.numbers(
    messages.map(({ term, message }) => peer.adapterTraits?.termOf?.(message) ?? term),
  );
  packer.texts(messages.map(({ says }) => shorten(says, SAYS_LENGTH)));
  packer.texts(messages.map(({ fate }) => fate));
  packer.texts(fates.map(({ outcome }) => outcome));
  packer.numbers(fates.map(({ overtaken }) => (overtaken ? 1 : 0)));
  packer.numbers(messages.map(({ kind }) => (replies.has(kind) ? 1 : 0)));
  // Many messages carry the same entries, which are printed only once.
  const texts = new WeakMap<object, string>();
  packer.texts(messages.map(({ message }) => showIndented(message, BODY_LENGTH, { texts })));
}
