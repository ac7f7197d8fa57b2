/** The stepper's input and output, shared by the terminal, DAP and MCP. */
import type { PeerMessage } from '../../../contract/peer.ts';
import type { Session } from '../../../debugger/session.ts';
import type { StepperIo } from '../../../debugger/stepper/command.ts';
import { printConflict } from '../../../debugger/stepper/inspecting.ts';
import { Stepper } from '../../../debugger/stepper/stepper.ts';
import { writeArtefactTo } from '../../../project/files/artefact.ts';
import { saveRun } from '../../../project/files/save-run.ts';
import { locateEvents } from '../../../project/source/locate.ts';
import { recordCode } from '../../../project/source/record-code.ts';
import { allExports } from '../../../record/exports/index.ts';
import type { Recording } from '../../../record/recording.ts';
import { usageError } from '../../options/parse.ts';
import { exportText, parseFormat } from '../export/format.ts';

/** The file operations behind the stepper's `save`, `export`, `cause` and `code` commands. */
export function stepperFiles(): Omit<StepperIo, 'out' | 'width'> {
  return {
    save(recording: Recording, path): string {
      if (recording.canResume) return saveRun(recording.peer, recording.schedule, path);
      throw usageError('a lab run cannot be saved as a schedule');
    },
    export: (recording: Recording, name, path) => {
      const format = parseFormat(name);
      const file = path ?? `run-${format.name}.${format.extension}`;
      // The stepper prints the result, so warnings follow the path.
      const said = [file];
      const warn = (sentence: string): void => void said.push(sentence);
      writeArtefactTo(file, exportText(recording, format, { warn }), 'export');
      return said.join('. ');
    },
    locate: locateEvents,
    recordCode,
    exportFormats: allExports().map(({ name }) => name),
  };
}

/** A stepper that returns each command's output. The caller must make the lines printable. */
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
