/** The mailbox through which the inspector hands over the values of a paused function. */

/** Its name among the globals of this realm, and of each realm that hosts a server. */
export const HELD_GLOBAL = 'raftSimHeld';

export const held: { values: readonly unknown[] } = { values: [] };
