import type { GuestScripts } from './realm.ts';

/** The guests bundled so far, by the file name of their adapter. An explorer page embeds them. */
export const loadedGuests = new Map<string, GuestScripts>();
