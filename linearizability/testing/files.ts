/** History files for tests. */

export type Event = readonly [
  process: number,
  type: string,
  f: string,
  value?: unknown,
  key?: unknown,
];

/** Both events of an operation that succeeds. */
export function succeeds(process: number, f: string, value: unknown, key?: unknown): Event[] {
  return [
    [process, 'invoke', f, f === 'read' ? null : value, key],
    [process, 'ok', f, value, key],
  ];
}

export function jsonLines(events: readonly Event[]): string {
  return events
    .map(
      ([process, type, f, value, key]) => `${JSON.stringify({ process, type, f, key, value })}\n`,
    )
    .join('');
}

/** Expands lines such as `0 invoke write [1 2]` to EDN maps. What follows the value is kept. */
export function ednLines(...lines: readonly string[]): string {
  return lines
    .map((line) =>
      line.replace(/^(\S+) (\S+) (\S+) (.*)$/s, '{:process $1, :type :$2, :f :$3, :value $4}'),
    )
    .join('\n');
}

/** An EDN history in which one client writes these values in turn, and another then reads `read`. */
export function writesThenRead(written: readonly string[], read: string): string {
  const writes = written.flatMap((value) => [`0 invoke write ${value}`, `0 ok write ${value}`]);
  return ednLines(...writes, '1 invoke read nil', `1 ok read ${read}`);
}

const times = (count: number, events: (i: number) => readonly Event[]): Event[] =>
  Array.from({ length: count }, (_, i) => events(i)).flat();

/** Histories of any size whose verdicts are known by construction. */
export const SHAPES = {
  /** Not linearizable: after `count` writes, a read returns the last but one. */
  stale: (count: number): Event[] => [
    ...times(count, (i) => [...succeeds(0, 'write', i), ...succeeds(1, 'read', i)]),
    ...succeeds(2, 'read', count - 2),
  ],
  /** Not linearizable, and every CAS is needed to show it. */
  chain: (count: number): Event[] => [
    ...succeeds(0, 'write', 0),
    ...times(count, (i) => succeeds(i % 5, 'cas', [i, i + 1])),
    ...succeeds(5, 'read', count - 1),
  ],
  /** Linearizable. Each key needs a search. */
  keys: (count: number): Event[] =>
    times(count, (key) => [...succeeds(0, 'write', 1, key), ...succeeds(0, 'cas', [1, 2], key)]),
  /** Linearizable: `count` writes time out and never take effect. */
  timeouts: (count: number): Event[] => [
    ...succeeds(0, 'write', 0),
    ...times(count, (i) => [
      [i + 1, 'invoke', 'write', 100 + i],
      [i + 1, 'info', 'write', 100 + i],
    ]),
    ...succeeds(0, 'cas', [0, 1]),
    ...succeeds(0, 'read', 1),
  ],
  /** Linearizable: one CAS spans `count` writes. */
  longCas: (count: number): Event[] => [
    [9, 'invoke', 'cas', [-1, -2]],
    ...times(count, (i) => succeeds(0, 'write', i % 5)),
    ...succeeds(0, 'write', -1),
    [9, 'ok', 'cas', [-1, -2]],
  ],
  /** Not linearizable, but the search is exponential: `count` writes overlap. */
  crowd: (count: number): Event[] => [
    ...times(count, (i) => [[i, 'invoke', 'write', i % 25]]),
    ...times(count, (i) => [[i, 'ok', 'write', i % 25]]),
    ...succeeds(0, 'read', 0),
    ...succeeds(0, 'read', 1),
  ],
};
