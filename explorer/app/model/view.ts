/**
 * The view state of the page, and its encoding in a link.
 *
 * The code works with positions. At position k, events 0 to k - 1 have been executed and event k -
 * 1 is selected; at position 0 none is. The user sees only event numbers.
 */
import type { RunData } from '../../data/run-data.ts';

/** The name of position 0, which has no event number. */
export const START = 'start';

export const TABS = [
  'state',
  'message',
  'source',
  'log',
  'invariants',
  'causes',
  'what-if',
] as const;
export type Tab = (typeof TABS)[number];

/** A Go test has no peer, and so no logs, invariants or branches. */
export function tabsOf({ test }: RunData): readonly Tab[] {
  return test === undefined ? TABS : ['state', 'message', 'source', 'causes'];
}

/** An inclusive range of events. */
export type Range = readonly [first: number, last: number];

export interface View {
  /** The position, from 0 to the length of the run. */
  readonly at: number;
  /** The server that stepping and the panels follow, or 0 for that of the selected event. */
  readonly server: number;
  /** The followed message, as an index into `RunData.messages`, or -1. */
  readonly message: number;
  readonly filter: string;
  readonly tab: Tab;
  /** Whether the causal past and future of the selected event are highlighted. */
  readonly causes: boolean;
  /** The log index that the Logs panel scrolls to, or 0 for the end. */
  readonly index: number;
  readonly range: Range | null;
  /** The departures that lead to the branch, as JSON. Empty for the original run. */
  readonly branch: string;
}

/** Returns the default view: at the violation or its cause, or else at the start. */
export function openingView(run: RunData): View {
  const index = run.conflict?.index ?? 0;
  const at = (run.opensAt === 'cause' ? causePosition(run) : violationPosition(run)) ?? 0;
  const hasSource =
    run.sources?.some(({ event }) => event === at - 1) === true ||
    (at > 0 && (run.executed?.events[at - 1]?.calls.length ?? 0) > 0);
  return {
    at,
    server: 0,
    message: -1,
    filter: '',
    tab: hasSource ? 'source' : index > 0 ? 'log' : 'state',
    causes: false,
    index,
    range: null,
    branch: '',
  };
}

/** Returns the position after the event that caused the violation, or null if there is none. */
export function causePosition({ conflict, length, test }: RunData): number | null {
  if (test !== undefined) return (test.suspects[0] ?? length - 1) + 1;
  return conflict === null ? null : Math.min(length, conflict.cause + 1);
}

/** Returns the position after the event in which the violation was detected, or null. */
export function violationPosition(run: RunData): number | null {
  return run.violation === null ? null : Math.min(run.length, run.violation.at + 1);
}

/** Clamps the numbers of a view to the run. */
export function clampView(view: View, run: RunData): View {
  return {
    ...view,
    at: clamp(view.at, 0, run.length),
    tab: tabsOf(run).includes(view.tab) ? view.tab : 'state',
    server: view.server > run.servers ? 0 : view.server,
    message: view.message < run.messages.length ? view.message : -1,
    range: view.range !== null && view.range[1] < run.length ? view.range : null,
  };
}

/** Returns the server that the panels describe, or 0. */
export function serverInFocus(run: RunData, { at, server }: View): number {
  if (server > 0 || at === 0) return server;
  const { node, touches } = run.event(at - 1);
  return node > 0 ? node : (touches[0] ?? 0);
}

export function clamp(value: number, low: number, high: number): number {
  return Math.max(low, Math.min(high, value));
}

/**
 * Formats a view as a URL fragment: `#event=811&sel=n2&f=type:AppendEntries&tab=log&causes=1`. The
 * event is always included, and other fields only if they differ from their defaults.
 */
export function printHash(view: View): string {
  const { at, server, message, filter, tab, causes, index, range, branch } = view;
  const parts = [`event=${at === 0 ? START : at - 1}`];
  if (server > 0) parts.push(`sel=n${server}`);
  if (message >= 0) parts.push(`msg=${message}`);
  if (filter !== '') parts.push(`f=${encodeURIComponent(filter).replaceAll('%3A', ':')}`);
  if (tab !== 'state') parts.push(`tab=${tab}`);
  if (causes) parts.push('causes=1');
  if (index > 0) parts.push(`index=${index}`);
  if (range !== null) parts.push(`range=${range.join('-')}`);
  if (branch !== '') parts.push(`br=${encodeURIComponent(branch)}`);
  return `#${parts.join('&')}`;
}

/** Parses a URL fragment. Invalid fields are ignored, because users edit links. */
export function parseHash(hash: string): Partial<View> {
  const view: { -readonly [K in keyof View]?: View[K] } = {};
  // In a filter, a plus sign is not a space.
  for (const [key, value] of new URLSearchParams(hash.replace(/^#/, '').replaceAll('+', '%2B'))) {
    const number = /^n?\d{1,9}$/.test(value) ? Number(value.replace('n', '')) : null;
    if (key === 'event' && value === START) view.at = 0;
    else if (key === 'event' && number !== null) view.at = number + 1;
    else if (key === 'sel' && number !== null) view.server = number;
    else if (key === 'msg' && number !== null) view.message = number;
    else if (key === 'f') view.filter = value;
    else if (key === 'tab' && isTab(value)) view.tab = value;
    else if (key === 'causes') view.causes = value === '1';
    else if (key === 'index' && number !== null) view.index = number;
    else if (key === 'range') view.range = rangeIn(value);
    else if (key === 'br') view.branch = value;
  }
  return view;
}

function rangeIn(value: string): View['range'] {
  const [, first, last] = /^(\d{1,9})-(\d{1,9})$/.exec(value) ?? [];
  return Number(first) <= Number(last) ? [Number(first), Number(last)] : null;
}

function isTab(value: string): value is Tab {
  return (TABS as readonly string[]).includes(value);
}
