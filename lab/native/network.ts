/**
 * Follows the course's network: which servers its ends join, and what the tester does to them.
 *
 * labrpc does not identify callers, so each sender is inferred from the order in which the tester connects
 * its servers. An unknown one is shown as `client`.
 */
import type { RunEvent } from './types.ts';

export const CLIENT = 'client';

/** One action of the tester takes many calls of labrpc. A pause of this length separates two. */
const PAUSE_NS = 1e6;

export interface TesterAction {
  readonly firstNs: number;
  lastNs: number;
  /** What the tester did to each server, in order, such as `disconnects`. */
  readonly verbs: Map<string, string[]>;
  /** Which servers could call each other afterwards. */
  links: string;
}

export class Network {
  readonly actions: TesterAction[] = [];
  /** The server that each end leads to, and the one that uses it. A client's end has no owner. */
  private readonly targets = new Map<string, string>();
  private readonly owners = new Map<string, string>();
  /** The ends that were connected since the last server was added. */
  private unowned: string[] = [];
  /** The ends of each server that is running, or null for one that has crashed. */
  private readonly ends = new Map<string, readonly string[] | null>();
  private readonly enabled = new Set<string>();

  /** Ignores the events of other kinds. */
  add({ kind, timeNs, fields: [name = '', value = ''] }: RunEvent): void {
    if (kind === 'connect') {
      this.targets.set(name, shortName(value));
      this.unowned.push(name);
    } else if (kind === 'enable') this.enable(timeNs, name, value === 'true');
    else if (kind === 'server') {
      const server = shortName(name);
      const verb = this.ends.has(server) ? 'restarts' : 'starts';
      this.ends.set(server, this.claimEnds(server));
      this.note(timeNs, server, verb);
    } else if (kind === 'delete' && this.ends.get(shortName(name))) {
      this.ends.set(shortName(name), null);
      this.note(timeNs, shortName(name), 'crashes');
    }
  }

  from(end: string): string {
    return this.owners.get(end) ?? CLIENT;
  }

  to(end: string): string {
    return this.targets.get(end) ?? '?';
  }

  /** Whether the server that used `end` has crashed or been replaced since. */
  isAbandoned(end: string): boolean {
    return this.owners.has(end) && this.ends.get(this.from(end))?.includes(end) !== true;
  }

  hasCrashed(server: string): boolean {
    return this.ends.get(server) === null;
  }

  /**
   * labrpc does not know who calls. Every tester makes one end to each peer just before it adds a
   * server, so that server owns the last ends, back to the first whose target is repeated or is in
   * another group.
   */
  private claimEnds(server: string): readonly string[] {
    const reached = new Map<string, string>();
    for (const end of this.unowned.toReversed()) {
      const target = this.to(end);
      if (reached.has(target) || groupOf(target) !== groupOf(server)) break;
      reached.set(target, end);
      this.owners.set(end, server);
    }
    this.unowned = [];
    return [...reached.values()];
  }

  /** A tester enables the end from a connected server to itself, even if all others are disconnected. */
  private enable(timeNs: number, end: string, isEnabled: boolean): void {
    if (this.enabled.has(end) === isEnabled) return;
    const server = this.from(end);
    const wasConnected = this.reachOf(server).length > 0;
    this.enabled[isEnabled ? 'add' : 'delete'](end);
    if (server === CLIENT || this.isAbandoned(end)) return;
    const isSame = wasConnected === this.reachOf(server).length > 0;
    this.note(timeNs, server, isSame ? null : isEnabled ? 'connects' : 'disconnects');
  }

  /** The running servers that `server` can call. */
  private reachOf(server: string): readonly string[] {
    return (this.ends.get(server) ?? [])
      .filter((end) => this.enabled.has(end) && this.ends.get(this.to(end)))
      .map((end) => this.to(end))
      .toSorted();
  }

  private note(timeNs: number, server: string, verb: string | null): void {
    if (timeNs - (this.actions.at(-1)?.lastNs ?? -Infinity) > PAUSE_NS)
      this.actions.push({ firstNs: timeNs, lastNs: timeNs, verbs: new Map(), links: '' });
    const action = this.actions.at(-1)!;
    if (verb !== null) action.verbs.set(server, [...(action.verbs.get(server) ?? []), verb]);
    action.lastNs = timeNs;
    const servers = [...this.ends.keys()].toSorted();
    action.links = [...Map.groupBy(servers, (each) => this.reachOf(each).join())]
      .filter(([reach]) => reach !== '')
      .map(([reach, from]) => (from.join() === reach ? reach : `${from.join()} to ${reach}`))
      .join(' | ');
  }
}

/** `disconnects S1; connected: S0,S2`. A bar separates the sides of a partition. */
export function describeAction({ verbs, links }: TesterAction): string {
  const groups = Map.groupBy([...verbs.keys()].toSorted(), (server) =>
    verbs.get(server)!.join(', '),
  );
  const done = [...groups].map(([words, servers]) => `${words} ${servers.join()}`);
  return `${done.join('; ') || 'changes links'}; connected: ${links || 'none'}`;
}

/** `S2` for server 2, and `S100.2` for that of group 100, in the names of any edition. */
export function shortName(server: string): string {
  return `S${server.replace(/^server-(?:0-)?/, '').replace('-', '.')}`;
}

function groupOf(name: string): string {
  return name.slice(0, name.indexOf('.') + 1);
}
