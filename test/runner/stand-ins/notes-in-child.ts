/** Replaces host/optional-runs/notes-in-child.ts, so that the optional runs of a class need no process. */
export { findNotes as notesFromChild } from '../../../host/optional-runs/find-notes.ts';
