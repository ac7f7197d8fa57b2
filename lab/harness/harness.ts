/**
 * The harness of the Raft tests (Go: `raft/config.go`). It uses the course's method names and
 * virtual milliseconds. This file has the methods that wait for agreement; base-harness.ts has
 * those for servers, links and statistics.
 */
import type { LabCommand } from '../api/api.ts';
import type { LabCluster } from '../api/cluster.ts';
import { BaseHarness } from './base-harness.ts';
import { formatLabCommand, Services } from './services.ts';

const BUDGET_MS = 10_000;
/** How long to wait for an accepted command to commit before proposing it again. */
const COMMIT_MS = 2000;
const COMMIT_POLL_MS = 20;
const NO_LEADER_PAUSE_MS = 50;

const WAIT_POLLS = 30;
const WAIT_FIRST_PAUSE_MS = 10;
const WAIT_LONG_PAUSE_MS = 1000;

/** What was applied at an index, and by how many servers. */
export interface Committed {
  readonly count: number;
  readonly command: LabCommand | undefined;
}

/** The initial conditions of a test. */
export interface HarnessOptions {
  readonly reliable: boolean;
  /** Whether the services take snapshots. */
  readonly snapshots: boolean;
}

/**
 * Waits for agreement. An entry counts as committed when a service has applied it, whether or not
 * its server is connected. The peers' commit indexes are never read.
 */
export class Harness extends BaseHarness<Services> {
  constructor(cluster: LabCluster, options: HarnessOptions) {
    const { reliable, snapshots } = options;
    // Configure the network first, because servers send as soon as they start.
    cluster.setReliable(reliable);
    cluster.setLongDelays(true);
    super(cluster, new Services(cluster, snapshots));
  }

  /** Returns how many servers have ever applied `index`, and the command. Fails if they differ. */
  nCommitted(index: number): Committed {
    this.checkServices();
    let count = 0;
    let command: LabCommand | undefined;
    for (const records of this.services.applied) {
      const own = records.get(index);
      if (own === undefined) continue;
      if (command !== undefined && own !== command) {
        this.fail(
          `expected one command at index ${index}, found ${formatLabCommand(command)} and ${formatLabCommand(own)}`,
        );
      }
      command = own;
      count++;
    }
    return { count, command };
  }

  /**
   * Waits until `expected` servers have applied `index`, and returns the command. Returns null if a
   * server's term exceeds `startTerm` meanwhile, because the proposal may then have been lost. A
   * `startTerm` of -1 disables that check.
   */
  async wait(index: number, expected: number, startTerm: number): Promise<LabCommand | null> {
    let pause = WAIT_FIRST_PAUSE_MS;
    for (let poll = 0; poll < WAIT_POLLS; poll++) {
      if (this.nCommitted(index).count >= expected) break;
      await this.sleep(pause);
      if (pause < WAIT_LONG_PAUSE_MS) pause *= 2;
      if (startTerm >= 0 && this.hasTermAbove(startTerm)) return null;
    }
    const { count, command } = this.nCommitted(index);
    if (command === undefined || count < expected) {
      this.fail(`expected ${expected} servers to apply index ${index}, found ${count}`);
    }
    return command;
  }

  /** Whether any running server has a term above `term`. */
  private hasTermAbove(term: number): boolean {
    for (let i = 0; i < this.servers; i++) {
      if (this.isUp(i) && this.getState(i).term > term) return true;
    }
    return false;
  }

  /**
   * Proposes `command` to a leader, waits until at least `expected` servers have applied it, and
   * returns its index. With `retry`, it is proposed again if it does not commit, so it may appear
   * in the log twice.
   */
  async one(command: LabCommand, expected: number, retry: boolean): Promise<number> {
    const deadline = this.nowMs() + BUDGET_MS;
    let server = 0;
    while (this.nowMs() < deadline) {
      let index = -1;
      // Try each server once, continuing where the previous round stopped.
      for (let asked = 0; asked < this.servers && index === -1; asked++) {
        server = (server + 1) % this.servers;
        if (!this.isConnected(server) || !this.isUp(server)) continue;
        const offer = this.start(server, command);
        if (offer.isLeader) index = offer.index;
      }
      if (index === -1) {
        await this.sleep(NO_LEADER_PAUSE_MS);
        continue;
      }
      if (await this.commits(index, command, expected)) return index;
      if (!retry) {
        const { count, command: applied } = this.nCommitted(index);
        this.fail(
          `expected ${expected} servers to apply ${formatLabCommand(command)} at index ${index}, found ${formatLabCommand(applied)} on ${count}`,
        );
      }
    }
    return this.fail(
      `expected ${expected} servers to agree on ${formatLabCommand(command)}, found no agreement in ${BUDGET_MS / 1000} s`,
    );
  }

  /** Whether enough servers apply `command` at `index` in time. */
  private async commits(index: number, command: LabCommand, expected: number): Promise<boolean> {
    const deadline = this.nowMs() + COMMIT_MS;
    while (this.nowMs() < deadline) {
      const committed = this.nCommitted(index);
      if (committed.count >= Math.max(1, expected) && committed.command === command) return true;
      await this.sleep(COMMIT_POLL_MS);
    }
    return false;
  }
}
