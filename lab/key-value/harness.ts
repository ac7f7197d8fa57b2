/** The harness of the key/value tests (Go: `kvraft/config.go`): servers, clerks and history. */
import { drawLanes } from '../../linearizability/lanes.ts';
import type { LabCluster, OwnKeyValue } from '../api/cluster.ts';
import type { LabClerk } from '../api/api.ts';
import { BaseHarness } from '../harness/base-harness.ts';
import { Clerk, UserClerk, type ClerkWorld } from './clerks.ts';
import {
  KeyValueServers,
  UserServers,
  type Reply,
  type KeyValueService,
  type Request,
} from './servers.ts';

/** The delays and loss rate that labrpc applies to client calls. */
const UNREACHABLE_MS = 100;
const DELAY_MS = 27;
const LOST_PER_MILLE = 100;

export interface KeyValueOptions {
  readonly reliable: boolean;
  /** The size of Raft state in bytes above which a server takes a snapshot; -1 for never. */
  readonly maxRaftState: number;
}

/** A client and the servers that it can reach. */
export interface ConnectedClerk extends LabClerk {
  /** Starts at 1. */
  readonly number: number;
  to: readonly number[];
}

/** The service under test: the user's if there is one, and otherwise the built-in one. */
type Serving =
  | { readonly own: OwnKeyValue; readonly services: KeyValueService }
  | { readonly own: null; readonly services: KeyValueServers };

export class KeyValueHarness extends BaseHarness<KeyValueService> implements ClerkWorld {
  readonly maxRaftState: number;
  private readonly reliable: boolean;
  private readonly serving: Serving;
  private clerks = 0;
  private calls = 0;
  private answers = 0;

  constructor(cluster: LabCluster, { reliable, maxRaftState }: KeyValueOptions) {
    cluster.setReliable(reliable);
    cluster.setLongDelays(false);
    const own = cluster.serveKeyValue(maxRaftState);
    const serving: Serving =
      own === null
        ? { own, services: new KeyValueServers(cluster, maxRaftState) }
        : { own, services: new UserServers(cluster) };
    super(cluster, serving.services);
    this.serving = serving;
    this.reliable = reliable;
    this.maxRaftState = maxRaftState;
  }

  get all(): readonly number[] {
    return Array.from({ length: this.servers }, (_, i) => i);
  }

  /** Creates a clerk that can reach the servers in `to` (Go: `makeClient`). */
  clerk(to = this.all): ConnectedClerk {
    const number = ++this.clerks;
    const { own } = this.serving;
    if (own === null) {
      return new Clerk(number, to, this.servers, this, this.stream(`clerk ${number}`));
    }
    return new UserClerk(number, to, this, (clerk) => {
      const ends = this.all.map((i) => ({
        call: async <T>(method: string, args: unknown): Promise<T | null> => {
          clerk.checkTimeout();
          const reply = await this.reach(clerk, i, () => own.call(i, method, args));
          // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- the caller knows the type
          return (reply ?? null) as T | null;
        },
      }));
      return own.makeClerk(ends, own.env(`clerk ${number}`));
    });
  }

  /** Partitions the servers, so that only those in the same group can communicate. */
  partition(...groups: readonly (readonly number[])[]): void {
    const groupOf = (i: number): number => groups.findIndex((group) => group.includes(i));
    for (const i of this.all) {
      for (const j of this.all) this.cluster.enable(i, j, groupOf(i) === groupOf(j));
    }
  }

  /** Heals all partitions. */
  connectAll(): void {
    this.partition(this.all);
  }

  restartAll(): void {
    for (const i of this.all) this.start1(i);
    this.connectAll();
  }

  shutDownAll(): void {
    for (const i of this.all) this.crash1(i);
  }

  call(clerk: Clerk, i: number, request: Request): Promise<Reply | undefined> {
    const { own, services } = this.serving;
    if (own !== null) throw new Error('the servers are not those of the lab');
    return this.reach(clerk, i, () => services.ask(i, request));
  }

  /** Applies labrpc's delays and losses to a client call. Undefined means no reply. */
  private async reach<T>(
    clerk: Pick<ConnectedClerk, 'number' | 'to'>,
    i: number,
    ask: () => Promise<T | undefined>,
  ): Promise<T | undefined> {
    this.checkServices();
    this.calls++;
    const random = this.stream(`calls of clerk ${clerk.number}`);
    if (!clerk.to.includes(i) || !this.isUp(i)) {
      await this.sleep(random.int(UNREACHABLE_MS));
      return undefined;
    }
    if (!this.reliable) {
      await this.sleep(random.int(DELAY_MS));
      if (random.int(1000) < LOST_PER_MILLE || !this.isUp(i)) return undefined;
    }
    const reply = await ask();
    return !this.reliable && random.int(1000) < LOST_PER_MILLE ? undefined : reply;
  }

  asks(request: Request): void {
    this.services.begin(request);
  }

  isTold(request: Request, output: unknown): void {
    this.answers++;
    this.services.end(request, output);
  }

  /** Includes the clerks' calls, as in the course. */
  override rpcTotal(): number {
    return super.rpcTotal() + this.calls;
  }

  protected override commandTotal(): number {
    return this.answers;
  }

  override end(): void {
    super.end();
    this.checkLog();
    const snapshot = this.snapshotSize();
    if (this.maxRaftState < 0 && snapshot > 0) {
      this.fail(`expected no snapshot, found one of ${snapshot} bytes`);
    }
    const operations = this.services.history.unexplained();
    if (operations === null) return;
    const lanes = drawLanes(this.services.history.service, operations).join('; ');
    this.fail(`expected answers that one server could have given, found ${lanes}`);
  }

  /** Allows eight times `maxRaftState`, because servers check the size only occasionally. */
  checkLog(): void {
    const most = 8 * this.maxRaftState;
    const size = this.logSize();
    if (most > 0 && size > most) {
      this.fail(`expected at most ${most} bytes of log, found ${size}`);
    }
  }

  /** The size of the largest persisted snapshot, in bytes. */
  snapshotSize(): number {
    return Math.max(...this.all.map((i) => this.cluster.storedSnapshot(i)?.length ?? 0));
  }
}
