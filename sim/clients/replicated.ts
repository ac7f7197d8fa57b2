/** A service as the servers run it: what the commands in the log ask for, and what comes of them. */
import type {
  Command,
  Replica,
  RequestId,
  Service,
  StateMachine,
  ClientRequest,
  ClientTurn,
} from '../../contract/index.ts';
import { withMembers } from '../../lib/with-members.ts';
import { ownerOf, sequenceOf } from '../node/clients.ts';
import { enterService, leaveService } from '../peer/purity-guard.ts';
import { ShapeError } from '../peer/shapes.ts';
import { hashName, mix32 } from '../random/mix.ts';
import { withSessions } from './sessions.ts';

/** Tells these draws from all others that begin with a command. */
const SALT = 0x73657276;

/** What a client asks the service for with a command, or with a read of that name. */
export function inputOf(service: Service, asked: number | RequestId): unknown {
  if (typeof asked === 'string') {
    return service.request({ client: 0, sequence: 0, word: hashName(asked), reads: true });
  }
  const client = ownerOf(asked) + 1;
  const sequence = sequenceOf(asked);
  const word = mix32(mix32(SALT, client), sequence);
  return service.request({ client, sequence, word, reads: false });
}

/** So many commands of a run are worked out once for all servers. Memory stays flat behind them. */
const MOST_SHARED = 4_096;

/** What a command made of a state. */
interface Transition {
  readonly from: unknown;
  readonly outcome: readonly [state: unknown, reply: unknown];
}

export class Replicated implements StateMachine {
  readonly initial: unknown;
  private readonly service: Service;
  readonly lazy: boolean;
  private readonly replica: Replica;
  /**
   * By command. The states of a lazy service depend on the entries alone, so servers may share them. It is no state of the
   * world: what it holds stays true when a run goes back.
   */
  readonly #shared = new Map<unknown, Transition>();

  constructor(service: Service) {
    this.service = service;
    this.lazy = service.lazy === true;
    this.replica = service.replica ?? withSessions(service);
    this.initial = this.replica.initial;
  }

  apply(state: unknown, { command }: { readonly command?: Command }): readonly [unknown, unknown] {
    const client = ownerOf(command) + 1;
    // Not a client's: an empty entry, a configuration, or something that whoever debugs the run has proposed.
    if (client === 0) return [state, undefined];
    const shared = this.#shared;
    const known = shared.get(command);
    if (known !== undefined && known.from === state) return known.outcome;
    const input = inputOf(this.service, command as number);
    const outcome = this.replica.apply(state, {
      client,
      sequence: sequenceOf(command as number),
      input,
    });
    if (this.lazy && known === undefined && outcome[0] !== state && shared.size < MOST_SHARED) {
      shared.set(command, { from: state, outcome });
    }
    return outcome;
  }

  /** The answer to a read, from the state of one server. */
  read(state: unknown, id: RequestId): unknown {
    return this.replica.read(state, inputOf(this.service, id));
  }

  capture(state: unknown): unknown {
    return this.replica.capture?.(state) ?? state;
  }
}

/** A user's service, whose code is held to the same rules as that of a peer: what it throws is told as its own. */

type Pair = readonly [state: unknown, output: unknown];

const known = new WeakMap<Service, Service>();

/** Returns the same object for the same service: each run asks for it. */
export function guardService(service: Service): Service {
  let guarded = known.get(service);
  if (guarded === undefined) {
    guarded = guard(service);
    known.set(service, guarded);
  }
  return guarded;
}

function guard(service: Service): Service {
  const { replica } = service;
  return withMembers(service, {
    apply(state, input) {
      enterService('service');
      const pair = checkPair(service.apply(state, input));
      leaveService();
      return pair;
    },
    request(turn: ClientTurn) {
      enterService('request');
      const input = service.request(turn);
      leaveService();
      return input;
    },
    ...(replica === undefined ? {} : { replica: guardReplica(replica) }),
  });
}

function guardReplica(replica: Replica): Replica {
  return {
    initial: replica.initial,
    apply(state: unknown, request: ClientRequest) {
      enterService('service');
      const pair = checkPair(replica.apply(state, request));
      leaveService();
      return pair;
    },
    read(state: unknown, input: unknown) {
      enterService('service');
      const output = replica.read(state, input);
      leaveService();
      return output;
    },
    capture(state: unknown) {
      enterService('service');
      const captured = replica.capture?.(state) ?? state;
      leaveService();
      return captured;
    },
  };
}

function checkPair(pair: Pair): Pair {
  if (Array.isArray(pair) && pair.length === 2) return pair;
  throw new ShapeError('service, apply', pair, 'a list of two: the next state, and the answer');
}
