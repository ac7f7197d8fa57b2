/** A usage error that only a newer behaviour causes ends new runs, and leaves stored ones as they were. */
import { expect, test } from '@jest/globals';
import { BEHAVIOURS } from '../contract/named-rules.ts';
import { runSchedule } from '../sim/run.ts';
import { adding, hostVariant } from '../test/http/programs.ts';
import { temporaryFolder } from '../test/temporary-folder.ts';
import { ASYNC_CLASS, drawSeed, hostEdited } from './class/testing.ts';

function runAs(given, checksVersion, servers = 3) {
  const { peer, schedule } = drawSeed(given, 1, undefined, servers);
  const config = { ...schedule.config, checksVersion };
  const { verdict, hash, evaluations } = runSchedule(peer, { ...schedule, config });
  return { verdict, hash, evaluations };
}

const refusal = (path) => expect.objectContaining({ code: 'E_USAGE', path });
const hostClass = (code) =>
  hostEdited(temporaryFolder(), ASYNC_CLASS, [['    this.log = log;\n', `$&${code}\n`]]);

const BY_VERSION = new Map(Object.entries(BEHAVIOURS).map(([name, version]) => [version, name]));
const NEWEST = Math.max(...BY_VERSION.keys());

test.each([5, NEWEST])('a class that meets a gap from version %d on', async (version) => {
  const peer = await hostClass(
    `if (raftSim.hasBehaviour('${BY_VERSION.get(version)}')) new WeakRef(this);`,
  );
  for (const later of [version, undefined])
    expect(() => runAs(peer, later)).toThrow(refusal('WeakRef'));
  // An error outside a run must not reach the next one.
  expect(() => peer.init({ id: 1, peers: [1] }, {})).toThrow(refusal('WeakRef'));
  expect(runAs(peer, version - 1)).toEqual(runAs(await hostClass(''), version - 1));
});

test('a class that meets a gap in every version does not load', async () => {
  await expect(hostClass('new WeakRef(this);')).rejects.toEqual(refusal('WeakRef'));
});

test.each([3, 4])('a program that swallows a gap with %d servers or more', async (servers) => {
  const use = `if (peers.length + 1 >= ${servers}) try { new http.Agent().getName(); } catch {}`;
  const peer = await hostVariant({ server: [adding(use)] });
  expect(() => runAs(peer, undefined, servers)).toThrow(refusal('http.Agent.prototype.getName'));
  expect(runAs(peer, 7, servers)).toEqual(runAs(await hostVariant({}), 7, servers));
});

test('a run keeps its checks if the trial run succeeds only with its version', async () => {
  const has = (version) => `raftSim.hasBehaviour('${BY_VERSION.get(version)}')`;
  const peer = await hostClass(`if (${has(NEWEST)} || !${has(NEWEST - 1)}) throw new Error('no');`);
  expect(runAs(peer, NEWEST - 1)).toEqual(runAs(await hostClass(''), NEWEST - 1));
});
