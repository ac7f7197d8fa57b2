/** Lets `new RunEvent` take the fields of the first release, or a spread copy of an event. */

/** What the first release did not have. */
const DEFAULTS = { happened: { payload: null }, arrived: null, sent: [], about: '' };

export function isFormerEvent(given: object): boolean {
  return !('happened' in given && 'rolling' in given);
}

/** Puts the given fields in place of the getters of `event`, and returns its current fields. */
export function adoptFormerEvent<T extends object>(event: object, given: T): T {
  for (const [name, value] of Object.entries(given)) {
    Object.defineProperty(event, name, { value, enumerable: true, writable: true });
  }
  // A copy holds the two halves of its hash itself.
  return { ...DEFAULTS, rolling: given, ...given };
}
