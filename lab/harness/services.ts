/** The services that the harness runs on top of the peers. */
import { plainIn } from '../acts/brief.ts';
import type { ApplyMsg, LabCommand } from '../api/api.ts';
import type { LabCluster } from '../api/cluster.ts';
import type { SnapshotFormat } from '../api/guest.ts';

/**
 * The base class of services. Errors arise inside simulator events, so they are stored until the
 * test's next check instead of being thrown.
 */
export abstract class ServiceLayer {
  /** The highest index that any server applied. */
  maxIndex = 0;
  /** The first error and its virtual time. */
  error: { readonly what: string; readonly atMs: number } | null = null;
  protected readonly cluster: LabCluster;

  constructor(cluster: LabCluster) {
    this.cluster = cluster;
  }

  /** Called before server `i` starts. The service must load the persisted snapshot itself. */
  abstract starting(i: number): void;

  /** Receives an apply message from server `i`. */
  abstract apply(i: number, message: ApplyMsg): void;

  /** Returns the snapshot in `message`, or null if the service must not install it. */
  protected snapshotFor(i: number, message: ApplyMsg): Uint8Array | null {
    const { snapshotTerm, snapshotIndex, snapshot } = message;
    if (snapshot === undefined) {
      this.fail(`expected server ${i} to hand up a snapshot, found a message without data`);
      return null;
    }
    const isNew = this.cluster.condInstallSnapshot(i, snapshotTerm!, snapshotIndex!, snapshot);
    return isNew ? snapshot : null;
  }

  protected fail(what: string): void {
    this.error ??= { what, atMs: this.cluster.nowMs() };
  }
}

/** A service takes a snapshot at the index before each multiple of this. */
export const SNAPSHOT_INTERVAL = 10;

/** The snapshots of services in TypeScript. */
export const JSON_SNAPSHOTS: SnapshotFormat = {
  encode: (index, commands) => new TextEncoder().encode(JSON.stringify({ index, commands })),
  decode(data) {
    const { index, commands } = (plainIn(data) ?? {}) as Record<string, unknown>;
    return typeof index === 'number' && Array.isArray(commands) ? [index, commands] : null;
  },
};

/**
 * The services of the Raft tests. They record what each server applies and compare it with the
 * other servers. In the snapshot tests they also take a snapshot at every tenth index.
 */
export class Services extends ServiceLayer {
  /** What each server applied, by index. Kept across crashes: a replay must give the same. */
  readonly applied: readonly Map<number, LabCommand>[];
  private readonly snapshots: boolean;
  private readonly lastApplied: number[];
  private readonly format: SnapshotFormat;
  /** See `Edition.isLenient`. */
  private readonly isLenient: boolean;

  constructor(cluster: LabCluster, snapshots: boolean) {
    super(cluster);
    this.snapshots = snapshots;
    this.format = cluster.solution?.snapshots ?? JSON_SNAPSHOTS;
    this.isLenient = cluster.solution?.edition.isLenient === true;
    this.applied = Array.from({ length: cluster.size }, () => new Map<number, LabCommand>());
    this.lastApplied = Array.from({ length: cluster.size }, () => 0);
  }

  override starting(i: number): void {
    if (!this.snapshots) return;
    this.lastApplied[i] = 0;
    const stored = this.isLenient ? null : this.cluster.storedSnapshot(i);
    if (stored !== null && stored.length > 0) this.install(i, stored, null);
  }

  override apply(i: number, message: ApplyMsg): void {
    if (this.snapshots) this.applyOrInstall(i, message);
    else if (message.commandValid) this.record(i, message.commandIndex!, message.command!);
  }

  private applyOrInstall(i: number, message: ApplyMsg): void {
    if (message.snapshotValid) {
      const snapshot = this.snapshotFor(i, message);
      if (snapshot !== null) this.install(i, snapshot, message.snapshotIndex!);
    } else if (message.commandValid) {
      const index = message.commandIndex!;
      const expected = this.lastApplied[i]! + 1;
      if (this.isLenient && index < expected) return;
      if (!this.isLenient && index !== expected) {
        this.fail(`expected server ${i} to apply index ${expected}, found ${index}`);
        return;
      }
      this.record(i, index, message.command!);
      this.lastApplied[i] = index;
      if ((index + 1) % SNAPSHOT_INTERVAL === 0) this.capture(i, index);
    }
  }

  private record(i: number, index: number, command: LabCommand): void {
    for (const [other, records] of this.applied.entries()) {
      const known = records.get(index);
      if (known === undefined || known === command) continue;
      this.fail(
        `expected ${formatLabCommand(known)} at index ${index} as on server ${other}, found that server ${i} applies ${formatLabCommand(command)}`,
      );
    }
    const own = this.applied[i]!;
    if (index > 1 && !own.has(index - 1)) {
      this.fail(`expected server ${i} to apply index ${index - 1} first, found ${index}`);
    }
    own.set(index, command);
    this.maxIndex = Math.max(this.maxIndex, index);
  }

  /** Called while the peer is applying `index`. A peer must accept a snapshot at that point. */
  private capture(i: number, index: number): void {
    const commands: (LabCommand | null)[] = [];
    for (let at = 0; at <= index; at++) commands.push(this.applied[i]!.get(at) ?? null);
    const { format } = this;
    // The commands of the snapshot tests are numbers.
    const data = this.isLenient
      ? format.encode(Number(commands[index]))
      : format.encode(index, commands);
    this.cluster.snapshot(i, index, data);
  }

  /** Restores the service from a snapshot. `announced` is null if it comes from the persister. */
  private install(i: number, data: Uint8Array, announced: number | null): void {
    const content = this.format.decode(data);
    if (content === null) {
      this.fail(`expected a snapshot that its service wrote, found other bytes at server ${i}`);
      return;
    }
    const own = this.applied[i]!;
    const [first, commands] = content;
    if (this.isLenient) {
      own.clear();
      own.set(announced!, first);
      this.lastApplied[i] = announced!;
      return;
    }
    if (announced !== null && announced !== first) {
      this.fail(
        `expected the snapshot at server ${i} to end at index ${announced}, found ${first}`,
      );
      return;
    }
    own.clear();
    for (const [index, command] of commands.entries()) {
      if (command !== null) own.set(index, command);
    }
    this.lastApplied[i] = first;
  }
}

/** Formats a command for a message, truncating long ones. */
export function formatLabCommand(command: LabCommand | undefined): string {
  if (command === undefined) return 'nothing';
  const text = JSON.stringify(command);
  return text.length <= 24 ? text : `${text.slice(0, 20)}..."`;
}
