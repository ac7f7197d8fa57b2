/** What classes have applied is judged even while their inferred logs are in doubt. */
import { expect, test } from '@jest/globals';
import { Cluster } from '../../api/cluster/index.ts';
import { commandOf } from '../../sim/node/clients.ts';
import { runSchedule } from '../../sim/run.ts';
import { hostClass } from '../../test/generated-classes/choices.ts';
import { COMPACTS_QUEUED } from '../../test/generated-classes/withheld.ts';
import { temporaryFolder } from '../../test/temporary-folder.ts';
import { outcomeOf } from './testing.ts';

function unlessWithheld(action) {
  try {
    return action();
  } catch (error) {
    if (error.limit?.code !== 'inferred-log') throw error;
    return null;
  }
}

/** It goes on where a violation is withheld, as a campaign does. */
class Persistent extends Cluster {
  execute(decision) {
    unlessWithheld(() => super.execute(decision));
  }

  propose(server, command) {
    return unlessWithheld(() => super.propose(server, command));
  }
}

/** Plays `script`, and returns the outcome of its replay. */
async function play(choices, script) {
  const all = { ...COMPACTS_QUEUED, queue: 'chain', noop: 'on-demand', ...choices };
  const peer = await hostClass(temporaryFolder(), all, false);
  const cluster = new Persistent(peer);
  let count = 0;
  const write = (server) => {
    const value = ++count;
    const operation = { f: 'write', key: value, value };
    cluster.propose(server, all.api === 'execute' ? operation : commandOf(1, value));
  };
  try {
    script(cluster, write);
  } catch (error) {
    if (error.violation === undefined) throw error;
  }
  const result = runSchedule(peer, cluster.schedule());
  return result.limit?.code ?? outcomeOf([result]);
}

test('two leaders that commit alone apply different commands at one index', async () => {
  const outcome = await play({ bug: 'minority-commits', snapshotEvery: 0 }, (cluster, write) => {
    cluster.elect(1);
    cluster.isolate(1);
    for (let i = 0; i < 3; i++) write(1);
    cluster.settle();
    cluster.elect(2);
    cluster.stall(3);
    for (let i = 0; i < 3; i++) write(2);
    cluster.settle();
  });
  expect(outcome).toBe('State Machine Safety: applied-another');
});

/** n3 applies and compacts entries that wait behind a stalled write. */
function applyBehindStalledDisk(cluster, write) {
  cluster.elect(1);
  cluster.stall(3);
  for (let i = 0; i < 5; i++) {
    write(1);
    cluster.settle();
    cluster.heartbeat(1);
  }
  cluster.stall();
  cluster.settle();
  // It skips nothing by going on from its snapshot.
  cluster.crash(3);
  cluster.restart(3);
  write(1);
  cluster.settle();
  cluster.heartbeat(1, 2);
}

test.each([
  ['propose', undefined, 'inferred-log'],
  ['propose', 'apply-skipped', 'Apply Order: left-out'],
  ['propose', 'apply-repeated', 'Apply Order: applied-again'],
  ['execute', 'apply-skipped', 'Replica Agreement: other-state'],
])('with `%s` and the bug %s, the outcome is %s', async (api, bug, expected) => {
  expect(await play({ api, bug, onlyCompacts: 3 }, applyBehindStalledDisk)).toBe(expected);
});
