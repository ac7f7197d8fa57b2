/** The log line with which a host says where a timer was set. Traces store it as text. */

const PREFIX = 'timer set at ';

export function timerOriginLine(place: string): string {
  return PREFIX + place;
}

/** Returns the place that such a line names, or undefined for a line of the peer's own. */
export function timerOriginIn(line: string): string | undefined {
  return line.startsWith(PREFIX) ? line.slice(PREFIX.length) : undefined;
}
