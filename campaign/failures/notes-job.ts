/** The worker side of notes-in-worker.ts. */
import { registerInlineMap } from '../../host/bundle.ts';
import { declaredFor, findNotes, type NotesRequest } from '../../host/find-notes.ts';
import type { ReportNote } from '../../lib/notes.ts';
import { loadModule } from '../../project/config/load-peer.ts';
import type { UserModule } from '../../project/config/transpile.ts';

export interface NotesJob extends NotesRequest {
  /** The modules that may create the peer, if the setup does not and the run needs the user's functions. */
  readonly modules?: readonly UserModule[];
}

export const notesJobs = {
  async run(_: null, request: NotesJob): Promise<ReportNote[]> {
    for (const module of request.modules ?? []) {
      // A module may load only under its test runner. A note then says what is missing.
      if (declaredFor(request) === undefined) await loadModule(module).catch(() => null);
    }
    for (const script of [request.scripts.runtime, request.scripts.guest])
      registerInlineMap(script);
    return findNotes(request);
  },
};
