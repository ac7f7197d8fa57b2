/**
 * What the Raft and key/value harnesses share: control of servers and links, checks of leaders and
 * terms, and a test's time limit and statistics.
 */
import type { LabCommand, StartResult, StateResult } from '../api/api.ts';
import type { LabCluster, LabRandom } from '../api/cluster.ts';
import type { ServiceLayer } from './services.ts';

const LEADER_ROUNDS = 10;

/** The tests' election timeout. A cluster that can elect a leader usually has by then. */
export const ELECTION_TIMEOUT_MS = 1000;

/** The virtual time limit of a test. */
const TEST_LIMIT_MS = 120_000;

/** The statistics of a test, counted from `begin`. */
export interface LabFigures {
  /** Virtual seconds. */
  readonly seconds: number;
  readonly peers: number;
  readonly rpcs: number;
  readonly bytes: number;
  /** The increase of the highest applied index. */
  readonly commands: number;
}

/**
 * Controls the servers and their links. The connected servers always form one clique. A
 * disconnected server keeps running in isolation.
 */
export class BaseHarness<T extends ServiceLayer = ServiceLayer> {
  readonly servers: number;
  /** Anomalies that do not fail the test. */
  readonly warnings: string[] = [];
  protected readonly cluster: LabCluster;
  protected readonly services: T;
  private readonly random: LabRandom;
  private readonly connected: boolean[];
  private readonly madeMs: number;
  private before: LabFigures = { seconds: 0, peers: 0, rpcs: 0, bytes: 0, commands: 0 };

  /** Starts all servers, then connects them one by one. */
  constructor(cluster: LabCluster, services: T) {
    this.cluster = cluster;
    this.servers = cluster.size;
    this.services = services;
    this.random = cluster.random('harness');
    this.connected = Array.from({ length: cluster.size }, () => false);
    cluster.onApply = (i, message) => this.services.apply(i, message);
    for (let i = 0; i < this.servers; i++) this.start1(i);
    for (let i = 0; i < this.servers; i++) this.connect(i);
    this.madeMs = this.nowMs();
  }

  nowMs(): number {
    return this.cluster.nowMs();
  }

  sleep(ms: number): Promise<void> {
    return this.cluster.sleep(ms);
  }

  /** Returns a random integer in 0..n-1. */
  int(n: number): number {
    return this.random.int(n);
  }

  /** Returns true with a probability of `perMille` / 1000. */
  chance(perMille: number): boolean {
    return this.random.int(1000) < perMille;
  }

  /** A random number to replicate. */
  command(): number {
    return randomCommand(this.random);
  }

  /** Returns a named random stream, so that concurrent tasks do not affect each other's draws. */
  stream(name: string): LabRandom {
    return this.cluster.random(name);
  }

  /** Fails the test. */
  fail(what: string): never {
    throw new LabFailure(what, this.nowMs());
  }

  /** Starts `i` from its persisted state, crashing it first if it is up. Does not connect it. */
  start1(i: number): void {
    this.crash1(i);
    this.services.starting(i);
    this.cluster.boot(i);
  }

  /** Disconnects and kills `i`. Its persisted state survives, but later writes are lost. */
  crash1(i: number): void {
    this.disconnect(i);
    if (this.cluster.isUp(i)) this.cluster.crash(i);
  }

  /** Connects `i` to all connected servers, in both directions. */
  connect(i: number): void {
    this.connected[i] = true;
    for (let j = 0; j < this.servers; j++) {
      if (this.connected[j]) this.setLink(i, j, true);
    }
  }

  /** Isolates `i`. It keeps running, but its calls fail. */
  disconnect(i: number): void {
    this.connected[i] = false;
    for (let j = 0; j < this.servers; j++) this.setLink(i, j, false);
  }

  private setLink(i: number, j: number, enabled: boolean): void {
    this.cluster.enable(i, j, enabled);
    if (j !== i) this.cluster.enable(j, i, enabled);
  }

  isConnected(i: number): boolean {
    return this.connected[i]!;
  }

  isUp(i: number): boolean {
    return this.cluster.isUp(i);
  }

  setUnreliable(unreliable: boolean): void {
    this.cluster.setReliable(!unreliable);
  }

  setLongReordering(reorder: boolean): void {
    this.cluster.setLongReordering(reorder);
  }

  /** Proposes a command to server `i`, which must be up. Does not wait. */
  start(i: number, command: LabCommand): StartResult {
    return this.cluster.start(i, command);
  }

  getState(i: number): StateResult {
    return this.cluster.getState(i);
  }

  /** Waits for a leader among the connected servers. Returns the one with the highest term. */
  async checkOneLeader(): Promise<number> {
    for (let round = 0; round < LEADER_ROUNDS; round++) {
      // Randomise the pause, so that the rounds do not run in lockstep with the elections.
      await this.sleep(450 + this.int(100));
      this.checkServices();
      // A stale leader of an older term is allowed. Two leaders in one term are not.
      const byTerm = new Map<number, number>();
      for (let i = 0; i < this.servers; i++) {
        if (!this.connected[i]) continue;
        const { term, isLeader } = this.getState(i);
        if (!isLeader) continue;
        const other = byTerm.get(term);
        if (other !== undefined) {
          this.fail(`expected at most one leader in term ${term}, found servers ${other} and ${i}`);
        }
        byTerm.set(term, i);
      }
      const leader = byTerm.get(Math.max(...byTerm.keys()));
      if (leader !== undefined) return leader;
    }
    return this.fail(`expected a leader, found none in ${LEADER_ROUNDS} rounds`);
  }

  /** Returns the term of the connected servers, or -1 if there are none. Fails if they differ. */
  checkTerms(): number {
    this.checkServices();
    let common = -1;
    for (let i = 0; i < this.servers; i++) {
      if (!this.connected[i]) continue;
      const { term } = this.getState(i);
      if (common !== -1 && term !== common) {
        this.fail(`expected all servers in term ${common}, found server ${i} in ${term}`);
      }
      common = term;
    }
    return common;
  }

  /** Fails if a connected server believes it is the leader. */
  checkNoLeader(): void {
    this.checkServices();
    for (let i = 0; i < this.servers; i++) {
      if (this.connected[i] && this.getState(i).isLeader) {
        this.fail(`expected no leader, found server ${i} leading`);
      }
    }
  }

  /** Fails the test if a service has recorded an error, with the time of that error. */
  protected checkServices(): void {
    const { error } = this.services;
    if (error !== null) throw new LabFailure(error.what, error.atMs);
  }

  /** Requests that reached server `i` since it last started. */
  rpcCount(i: number): number {
    return this.cluster.rpcCount(i);
  }

  /** All requests, including undelivered ones. */
  rpcTotal(): number {
    return this.cluster.totalRpcs();
  }

  bytesTotal(): number {
    return this.cluster.totalBytes();
  }

  /** The largest persisted Raft state of any server, in bytes, excluding snapshots. */
  logSize(): number {
    let most = 0;
    for (let i = 0; i < this.servers; i++) most = Math.max(most, this.cluster.raftStateSize(i));
    return most;
  }

  /** Starts counting the statistics. */
  begin(): void {
    this.before = this.totals();
  }

  /** Runs the final checks, which report any error that the test has not noticed yet. */
  end(): void {
    this.checkServices();
    this.checkTimeout();
  }

  /** Called last. The course kills its servers here; ours are discarded with the cluster. */
  cleanup(): void {
    this.checkTimeout();
  }

  /** Returns the statistics so far. */
  figures(): LabFigures {
    const { before } = this;
    const now = this.totals();
    return {
      seconds: now.seconds - before.seconds,
      peers: now.peers,
      rpcs: now.rpcs - before.rpcs,
      bytes: now.bytes - before.bytes,
      commands: now.commands - before.commands,
    };
  }

  private totals(): LabFigures {
    return {
      seconds: this.nowMs() / 1000,
      peers: this.servers,
      rpcs: this.rpcTotal(),
      bytes: this.bytesTotal(),
      commands: this.commandTotal(),
    };
  }

  /** The number that the report shows as commands. */
  protected commandTotal(): number {
    return this.services.maxIndex;
  }

  private checkTimeout(): void {
    const elapsedMs = this.nowMs() - this.madeMs;
    if (elapsedMs > TEST_LIMIT_MS) {
      this.fail(
        `expected the test to take at most ${TEST_LIMIT_MS / 1000} s, found ${(elapsedMs / 1000).toFixed(1)} s`,
      );
    }
  }
}

/**
 * A failed expectation of a lab test. Any other exception during a test is a programming error and
 * is propagated.
 */
export class LabFailure extends Error {
  override readonly name = 'LabFailure';
  /** Virtual time of the failure. */
  readonly atMs: number;

  constructor(what: string, atMs: number) {
    super(`${what} (at ${(atMs / 1000).toFixed(3)} s)`);
    this.atMs = atMs;
  }
}

// Random commands. Their content is irrelevant as long as they differ.

const ALPHABET = 'ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_';

/** Returns a 31-bit number. Collisions among a test's few thousand commands are rare. */
export function randomCommand(random: LabRandom): number {
  return random.int(2 ** 31);
}

/** Returns `length` single-byte characters. */
export function randomString(random: LabRandom, length: number): string {
  let text = '';
  for (let i = 0; i < length; i++) text += ALPHABET.charAt(random.int(ALPHABET.length));
  return text;
}
