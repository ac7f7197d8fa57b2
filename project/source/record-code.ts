/**
 * Repeats a run with value probes. Only the page and the stepper ask for this, because it is slow.
 *
 * Only the code that handles an event is recorded. That leaves out the initialisers of
 * fields, a state machine that is separate from the peer, and the functions `view` and `show`. If one event
 * merges several ticks, only the last is listed.
 */
import type { ExecutedCode } from '../../lib/executed-code.ts';
import { moduleProbes, type ProbeChannel } from '../../lib/probes.ts';
import type { Recording } from '../../record/recording.ts';
import { noteUntraced } from '../../record/untraced.ts';
import type { CompletePeer } from '../../sim/peer/complete-peer.ts';
import type { Schedule } from '../../sim/schedule/schedule.ts';
import { simulate } from '../../sim/simulate.ts';
import { CodeRecorder } from './code-recorder.ts';
import { modulesOf } from './peer-modules.ts';
import { RepeatedRun, type WantedEvent, type StepTracer } from './repeat-run.ts';
import { codeInChild, type TraceRequest } from './trace-in-child.ts';

/**
 * Records the first start and `events`, which must be in order. Returns the fingerprint of the run, or null
 * if its hash differs in one of these events.
 */
function repeatWith(
  recorder: CodeRecorder,
  peer: CompletePeer,
  schedule: Schedule,
  events: readonly WantedEvent[],
): string | null {
  const probes: ProbeChannel = { isConnected: false, listener: null, hasValues: true };
  let listener: CodeRecorder | null = recorder;
  // A tick timer may fire many times in one event, and only the calls of the last tick are listed.
  let ticksLeft = 0;
  const record: StepTracer = ({ node, take }) => {
    listener?.beginStep(node, --ticksLeft <= 0);
    probes.listener = moduleProbes.listener = listener;
    try {
      return take({ probes });
    } finally {
      probes.listener = moduleProbes.listener = null;
    }
  };
  const run = new RepeatedRun(peer, record, []);
  // A recording freezes the states too, and a change of one may be its failure.
  const simulation = simulate({ peer: run, ...schedule, strict: true });
  recorder.endEvent();
  for (const { number, ticks, hash } of events) {
    listener = null;
    simulation.runTo(number);
    [listener, ticksLeft] = [recorder, ticks];
    recorder.beginEvent(number);
    simulation.runTo(number + 1);
    recorder.endEvent();
    if (simulation.hash.digest() !== hash) return null;
  }
  return run.fingerprint();
}

/** The child process calls this for a peer from `script`. Returns undefined if it gives another run. */
export function codeOfCopy(
  peer: CompletePeer,
  script: string,
  { schedule, events, fingerprint, codeLimit }: TraceRequest,
): ExecutedCode | undefined {
  const recorder = new CodeRecorder(codeLimit!, script);
  const isSame = repeatWith(recorder, peer, schedule, events) === fingerprint;
  // A module may only export a peer whose code is outside its bundle.
  return isSame && recorder.code.files.length > 0 ? recorder.code : undefined;
}

/**
 * Returns what the peer's code did at the first start and in the wanted events. `limit` is that of
 * {@link CodeRecorder}. Returns null if the peer is not in JavaScript, or no copy with probes repeats the run.
 */
export function recordCode(
  recording: Recording,
  isWanted: (event: number) => boolean,
  limit: number,
): ExecutedCode | null {
  const { peer, schedule, canResume } = recording;
  if (!canResume) return null;
  const modules = modulesOf(peer);
  const start = new CodeRecorder(0);
  repeatWith(start, peer, schedule, []);
  // A class gets its probes in this process.
  const isHosted = start.code.files.length > 0;
  if (!isHosted && modules === null) return null;
  const events = recording.events.flatMap(({ node, ticks, hash }, number) =>
    isWanted(number) ? { number, node, ticks, hash } : [],
  );
  const recorder = new CodeRecorder(limit);
  const fingerprint = repeatWith(recorder, peer, schedule, events);
  if (fingerprint === null) {
    noteUntraced(recording, 'the run that records values differed from the real one');
    return null;
  }
  if (isHosted) return recorder.code;
  return codeInChild(recording, { modules: modules!, events, fingerprint, codeLimit: limit });
}
