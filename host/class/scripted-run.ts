/** A run without delays in which a script sends the requests of clients, and restarts servers. */
import type { Effect, PeerId, PeerView } from '../../contract/index.ts';
import { serviceInput } from '../../sim/clients/operations.ts';
import { commandOf, requestOf } from '../../sim/node/clients.ts';
import { FileServer } from './file-server.ts';
import { LearningRun } from './learning-run.ts';

/** A client's request, and what has become of it so far. */
export interface Request {
  /** The command, or the operation for a class with `execute`. */
  readonly operation: unknown;
  outcome: 'no answer' | 'acknowledged' | 'refused' | 'failed';
  output?: unknown;
  /** The message of the error with which it has failed. */
  reason?: string | undefined;
}

/** A class may queue its work, so an expected state gets this many of the leader's heartbeats to appear. */
const MAX_ROUNDS = 8;

export class ScriptedRun extends LearningRun {
  private readonly requests = new Map<string, Request>();

  view(id: PeerId): PeerView {
    return this.servers[id]!.view();
  }

  /** Delivers everything, until `isDone` or for a few heartbeats. */
  settle(isDone: () => boolean): void {
    for (let round = 0; round < MAX_ROUNDS && !isDone(); round++) this.awaitLeader();
  }

  write(server: PeerId): Request {
    const { executes, service } = this.conventions;
    const command = commandOf(1, this.requests.size + 1);
    const operation = executes ? serviceInput(service, command) : command;
    return this.request(server, { type: 'propose', id: requestOf(command), command }, operation);
  }

  /** `key` is only for a class with `execute`. */
  read(server: PeerId, key: unknown): Request {
    return this.request(server, { type: 'read', id: `r${this.requests.size}` }, { f: 'read', key });
  }

  private request(
    server: PeerId,
    input: { readonly id: string } & (
      | { readonly type: 'read' }
      | { readonly type: 'propose'; readonly command: number }
    ),
    operation: unknown,
  ): Request {
    const number = this.requests.size;
    const call = {
      number,
      operation,
      name: input.id,
      session: { client: number + 1, sequence: 1 },
    };
    const request: Request = { operation, outcome: 'no answer' };
    this.requests.set(input.id, request);
    this.act(server, this.conventions.executes ? { ...input, call } : input, null);
    return request;
  }

  /** Starts a server again, with all that it has written. */
  restart(id: PeerId): void {
    const server = this.servers[id]!;
    const files = server instanceof FileServer && { files: server.files.journal };
    this.boot(id, {
      ...server.storage.durable,
      ...files,
      process: { incarnation: 2, fault: null },
    });
  }

  protected override note(effect: Effect): void {
    const request = 'id' in effect ? this.requests.get(effect.id) : undefined;
    if (request === undefined) return;
    if (effect.type === 'readReady') request.outcome = 'acknowledged';
    else if (effect.type === 'requestDropped') request.outcome = 'failed';
    else if (effect.type === 'callReturned') {
      const { outcome, output, isInferred } = effect;
      request.outcome = outcome === 'unknown' || isInferred === true ? 'failed' : outcome;
      request.output = output;
      request.reason = effect.reason;
    }
  }
}
