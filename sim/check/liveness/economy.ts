/**
 * Economy After Heal: a cluster that has recovered does little more than its heartbeats and its commands take. Liveness alone
 * accepts a Raft that floods its network or its disks.
 *
 * The bounds are generous: they find waste that grows with time or with the log, not a message too many. Only the live members
 * count, since nobody can know what a silent server needs.
 */
import type { PeerId, Us } from '../../../contract/index.ts';
import type { Envelope } from '../../node/envelope.ts';
import type { NodeFacts } from '../../node/node-facts.ts';
import { peerName } from '../explain.ts';
import { breach } from '../finding.ts';
import { membersOf } from '../quorum.ts';
import { violationOf, type Property, type Violation } from '../violation.ts';
import { leaderOf, longestRoundUs, type RecoveringWorld } from './liveness.ts';

/** What a server may spend on each heartbeat and on each entry. A leader may send that much to each follower. */
const ALLOWED = {
  messages: { heartbeat: 2, entry: 4 },
  bytes: { heartbeat: 256, entry: 1_024 },
  snapshots: { heartbeat: 0, entry: 1 },
  writes: { heartbeat: 0, entry: 3 },
} as const;

type Resource = keyof typeof ALLOWED;
type Spent = Record<Resource, number>;

const RESOURCES = Object.keys(ALLOWED) as readonly Resource[];

const wasteOf = (resource: Resource) =>
  breach<{ server: PeerId; spent: number; most: number; forMs: number; entries: number }>({
    words: ({ server, spent, most, forMs, entries }) =>
      `the cluster had recovered, but ${peerName(server)} ${resource === 'writes' ? 'made' : 'sent'} ${spent} ${resource} in ${forMs} ms, while the log grew by ${entries}; expected at most ${most}`,
  });

export const economyAfterHeal: Property = {
  name: 'Economy After Heal',
  kind: 'liveness',
  statement:
    'Once a cluster has recovered, its messages, bytes and writes are in proportion to its heartbeats and commands.',
  source: 'Raft §9.3',
  breaches: Object.fromEntries(RESOURCES.map((each) => [`too-many-${each}`, wasteOf(each)])),
  bookkeeping: true,
};

interface MeteredWorld extends RecoveringWorld {
  readonly nodes: readonly (RecoveringWorld['nodes'][number] & {
    readonly disk: { readonly writes: number };
  })[];
}

/** How things stood when the meter started. */
interface Start {
  readonly atUs: Us;
  readonly leader: PeerId;
  readonly term: number;
  readonly lastIndex: number;
}

/** Counts what the members spend under one leader. */
export class Meter {
  private readonly start: Start;
  /** By peer id; null: no live member. Disks count their own writes, so `writes` is that count at the start. */
  private readonly accounts: readonly (Spent | null)[];

  private constructor(start: Start, accounts: readonly (Spent | null)[]) {
    this.start = start;
    this.accounts = accounts;
  }

  /** One that starts now; null unless every live member has applied all of the leader's log. */
  static start(world: MeteredWorld): Meter | null {
    const { nodes, nowUs: atUs } = world;
    const leader = leaderOf(world);
    if (leader === 0) return null;
    const { configuration, view } = nodes[leader]!;
    const { lastIndex } = view.log;
    const members = new Set(membersOf(configuration));
    const counts = ({ id, up }: NodeFacts): boolean => up && members.has(id);
    if (nodes.some((node) => counts(node) && node.service.appliedIndex < lastIndex)) return null;
    const accounts = nodes.map((node) =>
      counts(node) ? { messages: 0, bytes: 0, snapshots: 0, writes: node.disk.writes } : null,
    );
    return new Meter({ atUs, leader, term: view.term, lastIndex }, accounts);
  }

  /** A message leaves. The size of a snapshot is up to the service, so snapshots are counted, not weighed. */
  count({ from, to, message }: Envelope, isSnapshot: boolean): void {
    const account = this.accounts[from];
    if (account == null || this.accounts[to] == null) return;
    account.messages++;
    if (isSnapshot) account.snapshots++;
    else account.bytes += bytesOf(message);
  }

  /** The first bound that a server has exceeded; null: none, or an election has disturbed the measurement. */
  waste({ nodes, nowUs, config }: MeteredWorld): Violation | null {
    const { atUs, leader, term, lastIndex } = this.start;
    const { view } = nodes[leader]!;
    if (view.role !== 'leader' || view.term !== term) return null;
    const entries = view.log.lastIndex - lastIndex;
    const heartbeats = Math.ceil((nowUs - atUs) / config.raft.heartbeatUs);
    // What is not answered yet may be sent again with each heartbeat.
    const copies = 1 + Math.floor(longestRoundUs(config) / config.raft.heartbeatUs);
    const followers = this.accounts.filter((each, id) => each !== null && id !== leader).length;
    for (const [server, account] of this.accounts.entries()) {
      if (account === null) continue;
      const all = { ...account, writes: nodes[server]!.disk.writes - account.writes };
      for (const resource of RESOURCES) {
        const { heartbeat, entry } = ALLOWED[resource];
        const shares = server === leader && resource !== 'writes' ? followers : 1;
        // One of each may have been under way at the start.
        const most = shares * (heartbeat * (heartbeats + 1) + entry * (entries + 1) * copies);
        if (all[resource] <= most) continue;
        const forMs = Math.round((nowUs - atUs) / 1_000);
        const facts = { server, spent: all[resource], most, forMs, entries };
        return violationOf(economyAfterHeal, server, { code: `too-many-${resource}`, facts });
      }
    }
    return null;
  }

  clone(): Meter {
    return new Meter(
      this.start,
      this.accounts.map((account) => account && { ...account }),
    );
  }
}

/** The size of plain data on a wire that carries no field names: texts and bytes by their length, and 8 for any other value. */
function bytesOf(value: unknown): number {
  if (typeof value === 'string') return value.length;
  if (typeof value !== 'object' || value === null) return 8;
  if (ArrayBuffer.isView(value)) return value.byteLength;
  let bytes = 0;
  for (const field of Object.values(value)) bytes += bytesOf(field);
  return bytes;
}
