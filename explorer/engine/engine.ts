/** Answers the page's questions with the `Session` that the stepper has, so a branch is the same run in both. */
import { expectationOf, recordRun } from '../../project/files/checkpointed-run.ts';
import type { Peer } from '../../contract/peer.ts';
import { Session } from '../../debugger/session.ts';
import { printScheduleFile } from '../../sim/schedule/file/schedule-file.ts';
import type { Cargo } from '../data/cargo.ts';
import {
  BRANCH_FILE,
  type Branched,
  type Choices,
  type Departure,
  type EngineApi,
} from '../data/protocol.ts';
import { packRun } from '../payload.ts';
import { storyOf } from '../run-story.ts';
import { twinOf } from '../../record/compare/twin.ts';
import { besideParent } from './beside-parent.ts';

/** To rehearse a run of more events would keep the reader waiting. */
const MOST_REHEARSED = 10_000;

export class Engine implements EngineApi {
  private readonly peer: Peer;
  private readonly cargo: Cargo;
  /** Made when it is needed: it keeps every state of the run, and most readers never branch. */
  private session: Session | null = null;

  constructor(peer: Peer, cargo: Cargo) {
    this.peer = peer;
    this.cargo = cargo;
  }

  replay(): ReturnType<EngineApi['replay']> {
    const { hash, violation } = recordRun(this.peer, this.cargo.schedule).result;
    return { hash, property: violation?.property ?? null };
  }

  choices(line: number, position: number): Choices {
    const session = this.at(line, position);
    // All its branches need that.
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
    const commands = this.cargo.commands.map(({ label, text }) => ({
      label,
      text: text.replace('{hash}', recording.result.hash),
    }));
    return {
      line: number,
      text: origin!.text,
      bytes: packRun(recording, { story: storyOf(recording), commands }),
      position: Math.min(recording.length, origin!.here + 1),
      skipped: origin!.inapplicable.length,
      alignment: besideParent(left, recording),
    };
  }

  save(line: number): ReturnType<EngineApi['save']> {
    const { engine, peer } = this.cargo;
    const { schedule } = this.at(line, 0).recording;
    const expect = expectationOf(recordRun(this.peer, schedule));
    const text = printScheduleFile({ engine, peer, schedule, expect });
    return { name: BRANCH_FILE.replace('{hash}', expect.hash), text };
  }

  /**
   * Runs a branch that nobody sees. Much of the time of a first branch goes to the browser's compiler, which can do that work
   * while the reader is still choosing.
   */
  rehearse(): void {
    const { recording } = this.at(0, 0);
    if (recording.length > MOST_REHEARSED) return;
    const session = new Session(this.peer, recording.schedule, recording);
    session.seek(recording.length);
    const branch = session.inject({ kind: 'cut' }).recording;
    packRun(branch, { story: [], commands: [] });
    besideParent(recording, branch);
  }

  private at(line: number, position: number): Session {
    this.session ??= new Session(this.peer, this.cargo.schedule);
    this.session.switchTo(line);
    this.session.seek(position);
    return this.session;
  }
}
