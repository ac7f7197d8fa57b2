/** A user's service, whose code is held to the same rules as that of a peer: what it throws is told as its own. */
import type { ClientRequest, ClientTurn, Replica, Service } from '../../contract/index.ts';
import { withMembers } from '../../lib/with-members.ts';
import { enterService, leaveService } from '../peer/purity-guard.ts';
import { ShapeError } from '../peer/shapes.ts';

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
