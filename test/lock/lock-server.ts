/** The lock of examples/lock on the example class. The leader stamps each command with its own clock. */
import { Raft, type Options } from '../../examples/class/raft.ts';

const LEASE_MS = 200;

interface Command {
  readonly id: number;
  readonly f: string;
  readonly token?: number;
  readonly atMs: number;
}

interface State {
  counter: number;
  holder: number | null;
  untilMs: number;
}

export class LockServer {
  readonly raft: Raft;
  onApplied: (index: number, state: State) => void = () => {};
  private state: State = { counter: 0, holder: null, untilMs: 0 };
  private readonly answers = new Map<number, number | boolean>();
  private calls = 0;

  constructor(options: Omit<Options, 'machine'>) {
    this.raft = new Raft({
      ...options,
      machine: {
        apply: (index, command) => this.apply(index, command as Command),
        snapshot: () => this.save(),
        restore: (data) => this.load(data as State),
      },
    });
  }

  /** Resolves to null if this server does not lead. */
  async execute({ f, token = 0 }: Pick<Command, 'f' | 'token'>): Promise<number | boolean | null> {
    if (f === 'validate') return (await this.raft.read()) ? this.state.holder === token : null;
    const id = ++this.calls;
    const isApplied = await this.raft.propose({ id, f, token, atMs: Date.now() });
    return isApplied ? this.answers.get(id)! : null;
  }

  private apply(index: number, command: Command): void {
    if (command.f === 'acquire') this.answers.set(command.id, this.acquire(command));
    else if (command.f === 'renew') this.answers.set(command.id, this.renew(command));
    else this.answers.set(command.id, this.release(command));
    this.onApplied(index, this.state);
  }

  private acquire({ atMs }: Command): number | false {
    if (atMs < this.state.untilMs) return false;
    const token = ++this.state.counter;
    this.state.holder = token;
    this.state.untilMs = atMs + LEASE_MS;
    return token;
  }

  private renew({ token, atMs }: Command): boolean {
    if (token !== this.state.holder) return false;
    this.state.untilMs = Math.max(this.state.untilMs, atMs + LEASE_MS);
    return true;
  }

  private release({ token }: Command): boolean {
    if (this.state.holder !== token) return false;
    this.state.holder = null;
    this.state.untilMs = 0;
    return true;
  }

  private save(): State {
    return { ...this.state };
  }

  private load(state: State): void {
    this.state = { ...state };
  }
}
