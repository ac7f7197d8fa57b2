/** The note of a failure that follows a short read in an application's `Restore`. */
import type { ReportNote } from '../lib/notes.ts';
import { ADDED_RULES } from './behaviours.ts';

export const AFTER_SHORT_READ: ReportNote = {
  code: 'short-read',
  text: `A Read in Restore has returned fewer bytes than were asked for and left, as io.Reader allows and a snapshot's file does. If Restore does not repeat such a Read, use io.ReadFull. To get whole reads, pass --without "${ADDED_RULES.shortReads}".`,
};
