import type { GuestScripts } from './realm.ts';

/** The guests bundled so far, by the file name of their adapter. An explorer page embeds them. */
export const loadedGuests = new Map<string, GuestScripts>();

/** Says of each missing name that a guest has read whether its page needs a function in that place. */
export const standIns = new WeakMap<GuestScripts, Map<string, boolean>>();
