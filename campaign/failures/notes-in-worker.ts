/** Gives the optional runs of a class to the side thread, where a hang or a leak costs only their notes. */
import type { Peer } from '../../contract/index.ts';
import { isDebugged } from '../../lib/debugging.ts';
import { RaftSimError } from '../../lib/errors.ts';
import type { ReportNote } from '../../lib/notes.ts';
import { currentSetup } from '../../project/config/under-test.ts';
import { describeThrown } from '../../sim/peer/thrown.ts';
import { sideThread } from '../engine/side-thread.ts';
import type { Task } from '../engine/workers.ts';
import type { RunBounds } from '../watchdog/watchdog.ts';
import type { NotesJob } from './notes-job.ts';
import { describeRerunError } from './rerun.ts';

/** The runs limit their own steps. This bound is for a module that simulates as it loads. */
const BOUNDS: RunBounds = { steps: 1_000_000, runMs: Infinity, extraMs: 0, ownPatienceMs: 10_000 };

/** Makes the peer's optional runs, if it has any, so that asking for their notes starts no child process. */
export async function prepareNotes({ adapterTraits }: Peer): Promise<void> {
  // A debugger switches off the watchdog of this process, but not that of the child.
  if (!isDebugged())
    await adapterTraits?.prepareNotes?.((request) => notesFromWorker(request as NotesJob));
}

/** Returns the notes of the run, or one that says why it was omitted. Never rejects. */
export async function notesFromWorker(job: NotesJob): Promise<ReportNote[]> {
  const task: Task = { kind: 'notes', setup: currentSetup(), form: 'job', spec: null, job };
  try {
    return await sideThread<Task>().perform<ReportNote[]>(task, job.run, BOUNDS);
  } catch (error) {
    const { omission } = await import('../../host/find-notes.ts');
    return [
      omission(
        job,
        error instanceof RaftSimError ? describeRerunError(error) : describeThrown(error),
      ),
    ];
  }
}
