// Gives each configuration in the arguments to a property and to fuzz(), in one process, and prints what they say.
import * as fc from 'fast-check';
import { fuzz } from 'raft-sim';
import { expectSafe, runs } from 'raft-sim/property';

/** Returns the error of the predicate, if the property fails. */
const errorOf = (property) =>
  fc.assert(property, { numRuns: 2, seed: 1 }).catch((error) => error.cause);

let warnings = [];
process.emitWarning = (text) => void warnings.push(text);

const accounts = {};
for (const name of process.argv.slice(2)) {
  const { default: config } = await import(`./${name}.config.mjs`);
  const seeds = [];
  const property = fc.property(runs(config, { servers: 3, failures: null }), (run) => {
    seeds.push(run.schedule.seed.low);
    expectSafe(run);
  });
  warnings = [];
  const error = await errorOf(property);
  // A property warns once a promise has settled.
  await Promise.resolve();
  const told = { warnings, error: error?.message };
  warnings = [];
  const { summary, untested } = fuzz(config, { servers: 3, seeds, shrink: false });
  warnings = [];
  // A copy of the configuration is a new test, which has not been warned yet.
  const accepting = runs({ ...config }, { servers: 3, failures: null, untested });
  const failed = (await errorOf(fc.property(accepting, expectSafe))) !== undefined;
  await Promise.resolve();
  accounts[name] = { seeds, summary, property: told, accepting: { failed, warnings } };
}
console.log(JSON.stringify(accounts));
