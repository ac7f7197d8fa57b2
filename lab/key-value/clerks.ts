/** The clients of the key/value tests: the built-in clerk, and a wrapper for the user's clerk. */
import type { RegisterInput } from '../../linearizability/model/register.ts';
import { describeThrown } from '../../sim/peer/thrown.ts';
import type { LabClerk } from '../api/api.ts';
import type { LabRandom } from '../api/cluster.ts';
import { LabFailure } from '../harness/base-harness.ts';
import type { Reply, Request } from './servers.ts';

/** How long a clerk waits after it has tried every server without finding a leader. */
const PAUSE_MS = 50;

/** The test fails if an operation gets no reply for this long. */
const OPERATION_TIMEOUT_MS = 30_000;

/** What a clerk needs of the test. */
export interface ClerkWorld {
  /** Sends a request over the simulated network. Resolves to undefined if there is no reply. */
  call(clerk: Clerk, server: number, request: Request): Promise<Reply | undefined>;
  /** `asks` and `isTold` record an operation's invocation and result in the history. */
  asks(request: Request): void;
  isTold(request: Request, output: unknown): void;
  sleep(ms: number): Promise<void>;
  nowMs(): number;
  /** Fails the test. */
  fail(what: string): never;
}

/** Fails the test if client `number`, which has been waiting since `sinceMs`, has timed out. */
function checkOperationTimeout(
  world: Pick<ClerkWorld, 'nowMs' | 'fail'>,
  number: number,
  sinceMs: number,
): void {
  if (world.nowMs() - sinceMs <= OPERATION_TIMEOUT_MS) return;
  world.fail(
    `expected an answer to client ${number}, found none in ${OPERATION_TIMEOUT_MS / 1000} s`,
  );
}

/** The built-in clerk (Go: `kvraft.Clerk`). It tries the servers in turn until one replies. */
export class Clerk implements LabClerk {
  /** Starts at 1. */
  readonly number: number;
  /** The servers that this clerk can reach. */
  to: readonly number[];
  private readonly world: ClerkWorld;
  /** The order in which this clerk tries the servers. */
  private readonly order: readonly number[];
  private sequence = 0;
  /** An index into `order`. */
  private leader = 0;

  constructor(
    number: number,
    to: readonly number[],
    servers: number,
    world: ClerkWorld,
    random: LabRandom,
  ) {
    this.number = number;
    this.to = to;
    this.world = world;
    this.order = shuffled(servers, random);
  }

  /** Returns the value, or an empty string if the key is absent. */
  async get(key: string): Promise<string> {
    const value = await this.do({ f: 'read', key });
    return typeof value === 'string' ? value : '';
  }

  async put(key: string, value: string): Promise<void> {
    await this.do({ f: 'write', key, value });
  }

  async append(key: string, value: string): Promise<void> {
    await this.do({ f: 'append', key, value });
  }

  private async do(input: RegisterInput): Promise<unknown> {
    const request = { client: this.number, sequence: ++this.sequence, input };
    this.world.asks(request);
    const sinceMs = this.world.nowMs();
    for (let asked = 1; ; asked++) {
      const reply = await this.world.call(this, this.order[this.leader]!, request);
      if (reply !== undefined && reply !== null) {
        this.world.isTold(request, reply.output);
        return reply.output;
      }
      checkOperationTimeout(this.world, this.number, sinceMs);
      this.leader = (this.leader + 1) % this.order.length;
      if (asked % this.order.length === 0) await this.world.sleep(PAUSE_MS);
    }
  }
}

function shuffled(servers: number, random: LabRandom): readonly number[] {
  const order = Array.from({ length: servers }, (_, i) => i);
  for (let i = servers - 1; i > 0; i--) {
    const j = random.int(i + 1);
    [order[i], order[j]] = [order[j]!, order[i]!];
  }
  return order;
}

type UserClerkWorld = Omit<ClerkWorld, 'call' | 'sleep'>;

/** Wraps a user-written clerk and records its operations and results in the history. */
export class UserClerk implements LabClerk {
  readonly number: number;
  /** The servers that this clerk can reach. */
  to: readonly number[];
  private readonly world: UserClerkWorld;
  private readonly clerk: LabClerk;
  private sequence = 0;
  private sinceMs = 0;

  /** `make` creates the user's clerk. Its calls must reach only the servers in `to`. */
  constructor(
    number: number,
    to: readonly number[],
    world: UserClerkWorld,
    make: (clerk: UserClerk) => LabClerk,
  ) {
    this.number = number;
    this.to = to;
    this.world = world;
    this.clerk = make(this);
  }

  async get(key: string): Promise<string> {
    const value = await this.do({ f: 'read', key }, () => this.clerk.get(key));
    if (typeof value === 'string') return value;
    return this.world.fail(`expected get to return a text, found ${String(value)}`);
  }

  async put(key: string, value: string): Promise<void> {
    await this.do({ f: 'write', key, value }, () => this.clerk.put(key, value));
  }

  async append(key: string, value: string): Promise<void> {
    await this.do({ f: 'append', key, value }, () => this.clerk.append(key, value));
  }

  /** Fails the test if the current operation has timed out. Called before each RPC. */
  checkTimeout(): void {
    checkOperationTimeout(this.world, this.number, this.sinceMs);
  }

  private async do(input: RegisterInput, ask: () => Promise<unknown>): Promise<unknown> {
    const request = { client: this.number, sequence: ++this.sequence, input };
    this.world.asks(request);
    this.sinceMs = this.world.nowMs();
    let output: unknown;
    try {
      output = await ask();
    } catch (error) {
      if (error instanceof LabFailure) throw error;
      this.world.fail(`expected an answer from the clerk, found ${describeThrown(error)}`);
    }
    this.world.isTold(request, input.f === 'read' ? output : null);
    return output;
  }
}
