/** Presents the timeline of a Go test as a run. It runs in browsers, so it must not use Node. */
import { countBelow } from '../lib/arrays.ts';
import { Clocks } from '../record/causality.ts';
import type { EventData, EventSource, RunData, ServerData } from './data/run-data.ts';
import type { TestRunData } from './data/test-run.ts';

/** The lines that are shown before and after that of an event. */
const CONTEXT = 12;

export function toRun(data: TestRunData): RunData {
  const { events, messages, test } = data;
  const { length } = events;
  const servers = test.names.length;
  const histories = Array.from({ length: servers + 1 }, (): number[] => []);
  for (const [number, { node }] of events.entries()) histories[node]!.push(number);
  const nodes = Uint8Array.from(events, ({ node }) => node);
  const [message] = test.failure;
  const failure = { property: data.scenario, kind: 'test', statement: '', source: '', drawing: [] };
  const causes = Int32Array.from(events, (event) => messages[event.message]?.sentIn ?? -1);
  let clocks: Clocks | undefined;
  return {
    ...data,
    servers,
    length,
    verdict: message === undefined ? 'pass' : 'violation',
    verdictText: 'pass',
    violation: message === undefined ? null : { ...failure, message, node: 0, at: length - 1 },
    conflict: null,
    timedFrom: 0,
    invariants: [],
    unwatched: [],
    story: [],
    stretches: [],
    joined: [],
    unseen: [],
    sources: sourcesOf(data),
    times: Float64Array.from(events, ({ timeUs }) => timeUs),
    nodes,
    histories,
    event: (number) => eventOf(data, number),
    serverAt(node, position) {
      const history = histories[node]!;
      return serverAfter(data, node, history, countBelow(history, position));
    },
    turningPoints: (node) => histories[node]!,
    changesIn: (number) =>
      events[number]!.changes.map(([path, before, after]) => ({
        node: nodes[number]!,
        path,
        before: before || null,
        after: after || null,
      })),
    isBefore(early, late) {
      clocks ??= new Clocks(nodes, causes, servers);
      return clocks.isBefore(early, late);
    },
  };
}

function eventOf({ events, messages, test }: TestRunData, number: number): EventData {
  const event = events[number];
  if (event === undefined) throw new RangeError(`event ${number} is outside the run`);
  const { node, name, what, message } = event;
  const from = messages[message]?.from ?? 0;
  const sender = from === 0 ? '' : ` ← ${test.names[from - 1]}`;
  const isLabelled = node > 0 && /^(?:send|crash|restart)$/.test(name);
  return {
    ...event,
    number,
    isTimed: true,
    from,
    who: `${test.names[node - 1] ?? 'test'}${event.isKilled ? ' (killed)' : ''}${sender}`,
    subject: messages[message]?.says ?? what,
    labels: isLabelled ? [{ node, text: what }] : [],
    outcome: [],
    logs: [],
    note: null,
    touches: [],
    endSent: events[number + 1]?.firstSent ?? messages.length,
  };
}

/** The server after the first `count` events of its `history`. Only the fields of its code are known. */
function serverAfter(
  { events, earlier }: TestRunData,
  id: number,
  history: readonly number[],
  count: number,
): ServerData {
  const { up = true, term = 0 } = events[history[count - 1] ?? -1] ?? {};
  const unknown = { incarnation: 1, votedFor: 0, leader: 0, commitIndex: 0, lastApplied: 0 };
  return {
    ...unknown,
    id,
    up,
    term,
    role: up ? 'follower' : 'down',
    configuration: null,
    progress: null,
    log: { snapshotIndex: 0, snapshotTerm: 0, entries: [] },
    get state(): string {
      const values = new Map(earlier[id - 1]!.map(([path, , after]) => [path, after]));
      for (const number of history.slice(0, count)) {
        const { makes, changes, isKilled } = events[number]!;
        if (makes !== undefined)
          for (const path of values.keys()) if (path.startsWith(makes)) values.delete(path);
        if (!isKilled) for (const [path, , after] of changes) values.set(path, after);
      }
      return [...values].flatMap(([path, text]) => (text ? `${path}: ${text}` : [])).join('\n');
    },
  };
}

function sourcesOf({ events, stacks, files }: TestRunData): EventSource[] | null {
  if (files === null) return null;
  const excerpts = stacks.map(([own, ...callers]) => {
    if (own === undefined) return null;
    const first = Math.max(1, own.line - CONTEXT);
    const lines = files[own.file]?.slice(first - 1, own.line + CONTEXT);
    const code = lines === undefined ? null : { first, lines };
    return { ...own, action: 'handle', callers, code } as const;
  });
  return events.flatMap(({ stack }, event) =>
    excerpts[stack] ? { ...excerpts[stack], event } : [],
  );
}
