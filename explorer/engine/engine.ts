/** Serves the page's requests with the stepper's `Session`, so both produce identical branches. */
import type { Peer } from '../../contract/peer.ts';
import { Session } from '../../debugger/session.ts';
import { expectationOf, recordRun } from '../../project/files/checkpointed-run.ts';
import { align, twinOf, type Alignment } from '../../record/align.ts';
import { describeConsequences } from '../../record/format/events.ts';
import type { Recording } from '../../record/recording.ts';
import { withOperations } from '../../sim/schedule/operation.ts';
import { printScheduleFile } from '../../sim/schedule/file/schedule-file.ts';
import { counterexampleLines } from '../counterexample.ts';
import {
  BRANCH_FILE,
  type EngineInput,
  type Branched,
  type Choices,
  type Departure,
  type EngineApi,
} from '../data/protocol.ts';
import { packRun } from '../payload.ts';

/** Warming up on a longer run than this would keep the user waiting. */
const MAX_WARM_UP_EVENTS = 10_000;

export class Engine implements EngineApi {
  private readonly peer: Peer;
  private readonly input: EngineInput;
  /** Created lazily, because it keeps every state of the run and most users never branch. */
  private session: Session | null = null;

  constructor(peer: Peer, input: EngineInput) {
    this.peer = peer;
    this.input = input;
  }

  replay(): ReturnType<EngineApi['replay']> {
    const { hash, violation } = recordRun(this.peer, this.input.schedule).result;
    return { hash, property: violation?.property ?? null };
  }

  choices(line: number, position: number): Choices {
    const session = this.at(line, position);
    // Every branch needs the twin, so compute it while the user is choosing.
    twinOf(session.recording);
    const pending = session.enabled();
    return {
      pending: pending.map(({ text, message, happensIn }) => ({ text, message, happensIn })),
      canReconfigure: this.peer.inputs?.includes('reconfigure') ?? false,
    };
  }

  /** Throws as {@link Session.inject}. */
  branch(parent: number, departure: Departure): Branched {
    const session = this.at(parent, departure.position);
    const left = session.recording;
    const { number, recording, origin } =
      'pick' in departure ? session.choose(departure.pick) : session.inject(departure.turn);
    const isAdded = 'turn' in departure && ['crash', 'restart'].includes(departure.turn.kind);
    const commands = this.input.commands.map(({ label, text }) => ({
      label,
      text: text.replace('{hash}', recording.result.hash),
    }));
    return {
      line: number,
      text: origin!.text,
      bytes: packRun(recording, { story: counterexampleLines(recording), commands }),
      position: Math.min(recording.length, origin!.here + 1),
      skipped: origin!.inapplicable.length,
      alignment: alignWithParent(left, recording, isAdded ? origin!.here : -1),
    };
  }

  save(line: number): ReturnType<EngineApi['save']> {
    const { engine, peer } = this.input;
    const { schedule } = this.at(line, 0).recording;
    const run = recordRun(this.peer, schedule);
    const expect = expectationOf(run);
    const whole = withOperations(schedule, run.operations);
    const text = printScheduleFile({ engine, peer, schedule: whole, expect });
    return { name: BRANCH_FILE.replace('{hash}', expect.hash), text };
  }

  /**
   * Runs a throwaway branch. JIT compilation dominates the time of the first branch, and can happen
   * while the user is still choosing.
   */
  warmUp(): void {
    const { recording } = this.at(0, 0);
    if (recording.length > MAX_WARM_UP_EVENTS) return;
    const session = new Session(this.peer, recording.schedule, recording);
    session.seek(recording.length);
    const branch = session.inject({ kind: 'cut' }).recording;
    packRun(branch, { story: [], commands: [] });
    alignWithParent(recording, branch);
  }

  private at(line: number, position: number): Session {
    this.session ??= new Session(this.peer, this.input.schedule);
    this.session.switchTo(line);
    this.session.seek(position);
    return this.session;
  }
}

/** Aligns a branch with its parent, whose events are `a`. See {@link align}. */
export function alignWithParent(parent: Recording, branch: Recording, added = -1): Alignment {
  return align(parent, branch, (a, x, b, y) => rowText(a, x) === rowText(b, y), added);
}

/**
 * Returns the text of an event's row. Both runs use the same code, so a finer and slower comparison
 * is unnecessary.
 */
function rowText(recording: Recording, number: number): string {
  const { arrived, sent } = recording.events[number]!;
  return [
    arrived?.says,
    ...describeConsequences(recording, number),
    ...sent.map(({ to, says }) => `${to} ${says}`),
  ].join('\n');
}
