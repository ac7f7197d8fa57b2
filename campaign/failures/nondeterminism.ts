/** Finds where two runs of the same schedule diverge, and reports it. */
import type { Peer } from '../../contract/peer.ts';
import { RaftSimError } from '../../lib/errors.ts';
import { noteOnChangedState } from '../../sim/clients/changed-states.ts';
import { OutputLog, compareOutputLogs, type RunDivergence } from '../../record/divergence.ts';
import type { Schedule } from '../../sim/schedule/schedule.ts';
import { simulate } from '../../sim/simulate.ts';
import type { Divergence } from '../engine/kind.ts';

const HINT =
  'The run depends on more than its schedule: a clock, randomness, or state kept between runs.';

/** Runs `schedule` twice more. */
export function findDivergence(peer: Peer, schedule: Schedule): Divergence {
  const parting = compareOutputLogs(recordOutputs(peer, schedule), recordOutputs(peer, schedule));
  return { parting, note: noteOnChangedState(peer.service) };
}

function recordOutputs(peer: Peer, schedule: Schedule): OutputLog {
  const log = new OutputLog();
  const simulation = simulate({ peer, ...schedule, strict: true, observer: log });
  log.attach(simulation);
  simulation.run();
  return log;
}

/** Two runs that differ. */
export interface DifferingRuns extends Divergence {
  readonly source: string;
  /** The outcome of each run: its hash, and optionally its number of events. */
  readonly first: string;
  readonly second: string;
  readonly hint?: string;
}

/** Builds E_NONDETERMINISM, naming the first output that differs if it is known. */
export function nondeterminismError({
  source,
  first,
  second,
  parting,
  note,
  hint = HINT,
}: DifferingRuns): RaftSimError {
  const [was, is] = parting === null ? [first, second] : [parting.first, parting.second];
  return new RaftSimError('E_NONDETERMINISM', {
    source,
    ...(parting === null ? {} : { path: describeDivergence(parting) }),
    found: `${is ?? 'nothing'} in a second run`,
    expected: `${was ?? 'nothing'}, as in the first run`,
    hint: note === undefined ? hint : `${note.text} ${hint}`,
  });
}

/** `event 186, n3 with 'timer', setTimer.minUs`. */
export function describeDivergence({ event, server, input, field }: RunDivergence): string {
  return `event ${event}, n${server} with '${input}', ${field}`;
}
