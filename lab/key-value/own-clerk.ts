/** A clerk that the author of the peers has written: what it is asked for and returns goes into the history. */
import type { RegisterInput } from '../../linearizability/model/register.ts';
import { describeThrown } from '../../sim/peer/thrown.ts';
import type { LabClerk } from '../api/key-value.ts';
import { LabFailure } from '../harness/failure.ts';
import { checkPatience, type ClerkWorld } from './clerk.ts';

/** What it needs of the test. */
type OwnClerkWorld = Omit<ClerkWorld, 'call' | 'sleep'>;

export class OwnClerk implements LabClerk {
  readonly number: number;
  /** The servers that the network connects it to. */
  to: readonly number[];
  private readonly world: OwnClerkWorld;
  private readonly clerk: LabClerk;
  private sequence = 0;
  private sinceMs = 0;

  /** `make` makes it, whose calls go where `to` says. */
  constructor(
    number: number,
    to: readonly number[],
    world: OwnClerkWorld,
    make: (clerk: OwnClerk) => LabClerk,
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

  /** To be called whenever it asks a server. Fails the test if it has asked for too long. */
  checkPatience(): void {
    checkPatience(this.world, this.number, this.sinceMs);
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
