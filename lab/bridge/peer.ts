/** Presents a lab-style solution as a peer, for `fuzz`, `shrink` and the debuggers. */
import type { Peer } from '../../contract/index.ts';
import type { Solution } from '../api/guest.ts';
import { calibrate } from './calibration.ts';
import { callDigest, describeCall, KINDS, type CallMessage } from './messages.ts';
import { BridgedServer } from './server.ts';

/**
 * Runs the solution briefly, to find the fields that invariants may read. Throws RaftSimError
 * E_SCHEMA if the user has named a wrong one.
 */
export function bridgedPeer(solution: Solution): Peer<BridgedServer, CallMessage> {
  const layout = calibrate(solution);
  return {
    name: solution.name,
    states: 'mutable',
    storage: layout.log === '' ? 'hidden' : 'blobs',
    needs: ['chance'],
    kinds: KINDS,
    init(config, durable) {
      const state = new BridgedServer(solution, layout, config, durable);
      return { state, effects: state.boot() };
    },
    step: (config, state, input) => ({ state, effects: state.step(config, input) }),
    view: (state) => state.view,
    claims: (message) => message.claims,
    digest: callDigest,
    describe: (message) => describeCall(solution, message),
  };
}
