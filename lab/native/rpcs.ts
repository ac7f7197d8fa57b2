/** Turns the recorded calls of the course's labrpc into a short list of the last exchanges. */
import type { RunEvent } from './types.ts';

/** The calls that are kept, and the lines that are printed. */
const [MAX_CALLS, MAX_LINES] = [4_000, 20];

interface Call {
  readonly timeNs: number;
  /** The name of the ClientEnd. */
  readonly end: string;
  readonly method: string;
  readonly args: string;
  /** Undefined while the call is open, and if it has failed. */
  reply?: string | undefined;
  returnedNs?: number;
  /** Whether a later call on the same end had its reply first. */
  isOvertaken?: boolean;
}

/** Consecutive calls of one method on one end, with the same request and reply or with no reply. */
interface Exchange {
  readonly from: string;
  readonly to: string;
  /** What its calls have in common. */
  readonly key: string;
  /** The latest of them, and its arguments. */
  readonly text: string;
  readonly args: string;
  /** Whether the others had other arguments. */
  readonly isMixed: boolean;
  readonly firstNs: number;
  readonly lastNs: number;
  /** The exchanges with the highest ranks are printed. */
  readonly rankNs: number;
  readonly count: number;
}

export const CLIENT = 'client';

export class RpcLog {
  private total = 0;
  /** The calls are keyed by the runtime's names for them, oldest first. */
  private readonly calls = new Map<string, Call>();
  /** The server that each end leads to, and the one that uses it. A client's end has no owner. */
  private readonly targets = new Map<string, string>();
  private readonly owners = new Map<string, string>();
  /** By end, the number of the newest call that has had a reply. */
  private readonly answered = new Map<string, number>();
  /** The ends that were connected since the last server was added. */
  private unowned: string[] = [];

  add({ kind, timeNs, fields: [name = '', ...rest] }: RunEvent): void {
    if (kind === 'connect') {
      this.targets.set(name, shortName(rest[0]!));
      this.unowned.push(name);
    } else if (kind === 'server') this.claimEnds(shortName(name));
    else if (kind === 'call') {
      const [end = '', method = '', args = ''] = rest;
      this.calls.set(name, { timeNs, end, method: method.replace(/^.*\./, ''), args });
      this.calls.delete(String(++this.total - MAX_CALLS));
    } else if (kind === 'reply') this.finish(name, timeNs, rest[0]);
  }

  /** The server that an end leads to. */
  to(end: string): string {
    return this.targets.get(end) ?? '?';
  }

  /** Calls are named by their numbers. `reply` is undefined if the call has failed. */
  private finish(name: string, timeNs: number, reply: string | undefined): void {
    const call = this.calls.get(name);
    if (call === undefined) return;
    Object.assign(call, { reply, returnedNs: timeNs });
    if (reply === undefined) return;
    const newest = this.answered.get(call.end) ?? 0;
    call.isOvertaken = newest > Number(name);
    this.answered.set(call.end, Math.max(newest, Number(name)));
  }

  /**
   * labrpc does not know who calls. Every tester makes one end to each peer just before it adds a
   * server, so that server owns the last ends, back to the first whose target is repeated or is in
   * another group.
   */
  private claimEnds(server: string): void {
    const reached = new Set<string>();
    for (const end of this.unowned.toReversed()) {
      const target = this.targets.get(end)!;
      if (reached.has(target) || groupOf(target) !== groupOf(server)) break;
      reached.add(target);
      this.owners.set(end, server);
    }
    this.unowned = [];
  }

  /** Returns a heading and a line for each of the last exchanges, or nothing if there was no call. */
  describe(): readonly string[] {
    if (this.total === 0) return [];
    // Servers share a line only if all that it says is true of each of them.
    const rows = new Map<string, { exchange: Exchange; to: readonly string[] }>();
    for (const exchange of this.exchanges().sort((a, b) => a.rankNs - b.rankNs)) {
      const key = describeExchange(exchange, '');
      const to = [...(rows.get(key)?.to ?? []), exchange.to];
      rows.delete(key);
      rows.set(key, { exchange, to });
    }
    const lines = [...rows.values()]
      .slice(-MAX_LINES)
      .sort((a, b) => startOf(a.exchange) - startOf(b.exchange))
      .map(({ exchange, to }) => describeExchange(exchange, to.toSorted().join()));
    return [`the last of ${this.total} before the failure; repeats share a line`, ...lines];
  }

  private exchanges(): Exchange[] {
    const ended: Exchange[] = [];
    const latest = new Map<string, Exchange>();
    for (const call of this.calls.values()) {
      const { timeNs, end, method, args, reply, returnedNs } = call;
      const from = this.owners.get(end) ?? CLIENT;
      const isOpen = returnedNs === undefined;
      const late = call.isOvertaken === true ? ', overtaken by a later call' : '';
      const text = `${method}${args} => ${reply ?? (isOpen ? 'still open' : 'no reply')}${late}`;
      // A server that is cut off would otherwise fill the list with its requests.
      const isFolded = reply === undefined && from !== CLIENT;
      const key = isFolded ? method : text;
      const previous = latest.get(`${end} ${method}`);
      const earlier = previous?.key === key ? previous : undefined;
      if (previous !== earlier) ended.push(previous!);
      latest.set(`${end} ${method}`, {
        from,
        to: this.to(end),
        key,
        text: isFolded ? `${method}${args} => no reply` : text,
        isMixed: earlier !== undefined && (earlier.isMixed || earlier.args !== args),
        args,
        firstNs: earlier?.firstNs ?? timeNs,
        lastNs: timeNs,
        // A client that still waits matters, however long ago it called.
        rankNs: isOpen && from === CLIENT ? Number.MAX_VALUE : (returnedNs ?? timeNs),
        count: (earlier?.count ?? 0) + 1,
      });
    }
    return [...ended, ...latest.values()];
  }
}

/** `S2` for server 2, and `S100.2` for that of group 100, in the names of any edition. */
export function shortName(server: string): string {
  return `S${server.replace(/^server-(?:0-)?/, '').replace('-', '.')}`;
}

function groupOf(name: string): string {
  return name.slice(0, name.indexOf('.') + 1);
}

/** The time of the call whose arguments are printed. */
function startOf({ isMixed, firstNs, lastNs }: Exchange): number {
  return isMixed ? lastNs : firstNs;
}

function describeExchange(exchange: Exchange, to: string): string {
  const { from, text, isMixed, firstNs, lastNs, count } = exchange;
  const same = count > 1 ? ` (${count} calls, until ${inSeconds(lastNs)})` : '';
  const repeats = isMixed ? ` (the last of ${count} such calls since ${inSeconds(firstNs)})` : same;
  return `${inSeconds(startOf(exchange))} ${from} to ${to}: ${text}${repeats}`;
}

export function inSeconds(ns: number): string {
  return `${(ns / 1e9).toFixed(3)}s`;
}
