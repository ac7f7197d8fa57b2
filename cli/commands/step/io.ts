/** What the stepper needs from outside, wherever it is typed at. */
import { writeArtefactTo } from '../../../project/files/artefact.ts';
import { saveRun } from '../../../project/files/recorded-run.ts';
import { allExports } from '../../../record/exports/index.ts';
import { exportText, parseFormat } from '../export/format.ts';
import type { Session } from '../../../debugger/session.ts';
import type { StepperIo } from '../../../debugger/stepper/command.ts';
import { Stepper } from '../../../debugger/stepper/stepper.ts';
import type { PeerMessage } from '../../../contract/peer.ts';
import type { Recording } from '../../../record/recording.ts';
import { usage } from '../../options/parse.ts';
import { printConflict } from '../../../debugger/stepper/printing.ts';

/** How its commands write files. */
export function stepperFiles(): Omit<StepperIo, 'out' | 'width'> {
  return {
    save(recording: Recording, path): string {
      if (recording.canResume) return saveRun(recording.peer, recording.schedule, path);
      throw usage('save', 'a run that a script drove', 'the run of a schedule');
    },
    export: (recording: Recording, name, path) => {
      const format = parseFormat(name);
      const file = path ?? `run-${format.name}.${format.extension}`;
      writeArtefactTo(file, exportText(recording, format), 'export');
      return file;
    },
    exportFormats: allExports().map(({ name }) => name),
  };
}

/** A stepper for programs: it returns what a command prints. The lines are not yet safe for a terminal. */
export class QuietStepper extends Stepper<unknown, PeerMessage> {
  private readonly lines: string[];

  constructor(session: Session) {
    const lines: string[] = [];
    super(session, { ...stepperFiles(), width: Infinity, out: (line) => void lines.push(line) });
    this.lines = lines;
  }

  /** Throws as {@link execute} does. */
  answer(command: string): string[] {
    this.lines.length = 0;
    this.execute(command);
    return this.lines.slice();
  }

  /** The verdict, the conflict and its cause. */
  summary(): string[] {
    this.answer('info');
    printConflict(this);
    return this.lines.slice();
  }
}
