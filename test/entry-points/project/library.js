/** Prints the outcome of each library entry point for the peer of one row, as JSON. */
import { fuzz, run } from 'raft-sim';
import { testConformance } from 'raft-sim/conformance';
import { expectSafe, schedulesFrom, simulate } from 'raft-sim/property';
import { safetyMatchers } from 'raft-sim/property/jest';
import { replayRegression } from 'raft-sim/regression';
import * as peers from './peers.js';

const [name, seed, file] = process.argv.slice(2);
const peer = Reflect.get(peers, name);
const [schedule] = schedulesFrom(file);
const quiet = { failures: null };

const calls = {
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
  'testConformance()': () => (conformanceTests().some(fails) ? 'fails' : 'pass'),
};

function conformanceTests() {
  const bodies = [];
  const register = (_title, body) => bodies.push(body);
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

const outcomes = Object.entries(calls).map(([column, call]) => [column, outcomeOf(call)]);
console.log(JSON.stringify(Object.fromEntries(outcomes)));
