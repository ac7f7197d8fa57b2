/** Calls each entry point of the library for the peer of one row. */
import { fuzz, run } from 'raft-sim';
import { testConformance } from 'raft-sim/conformance';
import { expectSafe, schedulesFrom, simulate } from 'raft-sim/property';
import { safetyMatchers } from 'raft-sim/property/jest';
import { replayRegression } from 'raft-sim/regression';
import * as peers from './peers.js';

const quiet = { failures: null };

const callsOf = (peer, seed, file, [schedule] = schedulesFrom(file)) => ({
  'run()': () => run(peer, { seed }).verdict,
  'fuzz()': () => fuzz(peer, { seeds: [seed], shrink: false }).verdict,
  'simulate()': () => simulate(peer, schedule, quiet).verdict,
  'expectSafe()': () => expectSafe(simulate(peer, schedule, quiet)) ?? 'pass',
  'toBeSafe()': () => {
    const { pass } = safetyMatchers.toBeSafe.call({}, simulate(peer, schedule, quiet));
    return pass ? 'pass' : 'fails';
  },
  'replayRegression()': () => replayRegression(file, peer).verdict,
  'replayRegression(config)': () => replayRegression(file, { peer }).verdict,
  // This stops at the first case that fails, because explaining each takes about a second.
  'testConformance()': () => (conformanceTests(peer).some(fails) ? 'fails' : 'pass'),
});

/** These cases are cheap, and most of the peers fail one of them. */
const FIRST = /^a candidate follows the leader|^a leader that was cut off answers no read/;

function conformanceTests(peer) {
  const bodies = [];
  const register = (title, body) => (FIRST.test(title) ? bodies.unshift(body) : bodies.push(body));
  testConformance(Object.assign(register, { skip() {} }), peer);
  return bodies;
}

function fails(body) {
  try {
    body();
    return false;
  } catch {
    return true;
  }
}

function outcomeOf(call) {
  try {
    return call();
  } catch (error) {
    return error.code ?? error.name;
  }
}

export function outcomesOf(name, seed, file) {
  const calls = Object.entries(callsOf(Reflect.get(peers, name), seed, file));
  return Object.fromEntries(calls.map(([column, call]) => [column, outcomeOf(call)]));
}
