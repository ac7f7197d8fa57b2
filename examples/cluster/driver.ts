/** The driver takes the simulator's place: it gives a peer its inputs, and performs its effects. */
import { randomInt, randomUUID } from 'node:crypto';
import type {
  Effect,
  Input,
  LogEntry,
  Peer,
  PeerConfig,
  PeerMessage,
  StepResult,
} from 'raft-sim/raft';
import type { Disk, Write } from './disk.ts';

export type Operation = { f: 'read'; key: string } | { f: 'write'; key: string; value: string };

/** After `fail` the operation has had no effect, and after `info` it may still take effect. */
export type Answer =
  | { type: 'ok'; value: string | null }
  | { type: 'fail'; leader: number }
  | { type: 'info' };

type Send = (to: number, message: PeerMessage) => void;

const REQUEST_TIMEOUT_MS = 2000;

/** These designs ask nothing of a driver. Any other may change the meaning of an effect. */
const DESIGNS = new Set([
  'applied-configurations',
  'unstable-log',
  'pre-candidates',
  'fault-free-progress',
  'unique-ids',
]);

/** Throws if the peer declares anything that this driver does not supply. */
export function requireSupported({
  name,
  needs = [],
  design = [],
  inputs = [],
  storage,
  service,
}: Peer): void {
  const missing = [
    ...needs,
    ...design.filter((choice) => !DESIGNS.has(choice)),
    ...inputs.filter((input) => input === 'sendFailed'),
    ...(storage === undefined ? [] : ['storage']),
    ...(service === undefined ? [] : ['service']),
  ];
  if (missing.length > 0)
    throw new Error(`${name} declares what this driver lacks: ${missing.join(', ')}`);
}

export class Driver {
  private readonly peer: Peer;
  private readonly config: PeerConfig;
  private readonly disk: Disk;
  private readonly send: Send;
  private state: unknown;
  private readonly timers = new Map<string, NodeJS.Timeout>();
  private readonly queuedWrites: Write[] = [];
  private isWriting = false;
  private durableToken = 0;
  private heldMessages: Extract<Effect, { type: 'send' }>[] = [];
  private readonly store = new Map<string, string>();
  private readonly clients = new Map<string, (answer: Answer) => void>();

  /** Starts server `id` of those numbered 1 to `servers`. */
  constructor(peer: Peer, id: number, servers: number, disk: Disk, send: Send) {
    const peers = Array.from({ length: servers }, (_, i) => i + 1);
    const options = Object.entries(peer.options ?? {}).map(([name, spec]) => [name, spec.default]);
    this.peer = peer;
    this.disk = disk;
    this.send = send;
    this.config = {
      id,
      peers,
      bootstrap: { voters: peers, outgoing: [], learners: [] },
      electionTimeoutMinUs: 300_000,
      electionTimeoutMaxUs: 600_000,
      heartbeatUs: 50_000,
      noopOnElection: true,
      maxEntriesPerMessage: 64,
      maxInflight: 8,
      clockDriftPpm: 1000,
      options: Object.fromEntries(options),
    };
    this.adopt(peer.init(this.config, disk.durable));
  }

  step(input: Input): void {
    this.adopt(this.peer.step(this.config, this.state, input));
  }

  /** Reads go through the log too, so a deposed leader cannot answer with an old value. */
  execute(operation: Operation): Promise<Answer> {
    const id = randomUUID();
    const answer = new Promise<Answer>((resolve) => this.clients.set(id, resolve));
    setTimeout(() => this.answer(id, { type: 'info' }), REQUEST_TIMEOUT_MS);
    this.step({ type: 'propose', id, command: { ...operation, id } });
    return answer;
  }

  private adopt({ state, effects }: StepResult<unknown>): void {
    this.state = state;
    for (const effect of effects) this.perform(effect);
    const ready = this.heldMessages.filter(({ requires }) => requires <= this.durableToken);
    this.heldMessages = this.heldMessages.filter(({ requires }) => requires > this.durableToken);
    for (const { to, message } of ready) this.send(to, message);
    // A failed write ends the process as an unhandled rejection, because a sync cannot be retried.
    if (!this.isWriting && this.queuedWrites.length > 0) void this.write();
  }

  private perform(effect: Effect): void {
    switch (effect.type) {
      case 'saveHardState':
      case 'appendEntries':
        this.queuedWrites.push(effect);
        break;
      case 'send':
        this.heldMessages.push(effect);
        break;
      case 'setTimer': {
        const { timer, minUs, maxUs } = effect;
        const fire = (): void => this.step({ type: 'timer', timer });
        clearTimeout(this.timers.get(timer));
        this.timers.set(timer, setTimeout(fire, randomInt(minUs, maxUs + 1) / 1000));
        break;
      }
      case 'cancelTimer':
        clearTimeout(this.timers.get(effect.timer));
        break;
      case 'apply': {
        for (const entry of effect.entries) this.apply(entry);
        // The next step must wait for the remaining effects of this one.
        const index = effect.first + effect.entries.length - 1;
        queueMicrotask(() => this.step({ type: 'applied', index }));
        break;
      }
      case 'requestDropped':
        this.answer(effect.id, { type: 'fail', leader: effect.leader });
        break;
      case 'log':
        console.error(effect.text);
        break;
      case 'proposalAccepted':
      case 'callReturned':
        // The client gets its answer when its command is applied.
        break;
      default:
        throw new Error(`this driver cannot perform the effect ${effect.type}`);
    }
  }

  /** One sync covers all the writes that were queued during the previous one. */
  private async write(): Promise<void> {
    const batch = this.queuedWrites.splice(0);
    this.isWriting = true;
    await this.disk.append(batch);
    this.isWriting = false;
    this.durableToken = batch.at(-1)!.token;
    this.step({ type: 'persisted', token: this.durableToken });
  }

  private apply(entry: LogEntry): void {
    if (entry.command === undefined) return;
    const command = entry.command as Operation & { id: string };
    if (command.f === 'write') this.store.set(command.key, command.value);
    this.answer(command.id, { type: 'ok', value: this.store.get(command.key) ?? null });
  }

  private answer(id: string, answer: Answer): void {
    this.clients.get(id)?.(answer);
    this.clients.delete(id);
  }
}
