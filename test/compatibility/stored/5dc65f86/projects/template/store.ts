/** A key/value store on the class in raft.ts. Like that class, it knows nothing of the simulator. */
import { Raft, type Options } from './raft.ts';

interface Write {
  readonly key: string;
  readonly value: string;
}

/** The server did nothing, and the client should ask another. */
export class NotLeader extends Error {}

export class Store {
  readonly raft: Raft;
  /** Is called after each write has been applied. */
  onApplied: (index: number, values: ReadonlyMap<string, string>) => void = () => {};
  private values = new Map<string, string>();

  constructor(options: Omit<Options, 'machine'>) {
    this.raft = new Raft({
      ...options,
      machine: {
        apply: (index, command) => this.apply(index, command as Write),
        snapshot: () => [...this.values],
        restore: (data) => void (this.values = new Map(data as [string, string][])),
      },
    });
  }

  async set(key: string, value: string): Promise<void> {
    if (!(await this.raft.propose({ key, value }))) throw new NotLeader();
  }

  async get(key: string): Promise<string | undefined> {
    if (!(await this.raft.read())) throw new NotLeader();
    return this.values.get(key);
  }

  private apply(index: number, { key, value }: Write): void {
    this.values.set(key, value);
    this.onApplied(index, this.values);
  }
}
