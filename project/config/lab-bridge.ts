/** Gives lab-style servers the peer contract. It is loaded only for them. */
import { isMainThread } from 'node:worker_threads';
import type { Peer } from '../../contract/index.ts';
import type { MakeRaft } from '../../lab/api/api.ts';
import { solutionOf, type Solution } from '../../lab/api/guest.ts';
import { calibrate } from '../../lab/bridge/calibration.ts';
import { classSolution } from '../../lab/bridge/class-solution.ts';
import { bridgedPeer } from '../../lab/bridge/peer.ts';
import { describeLeniency } from '../../lab/bridge/service.ts';
import { printable } from '../../lib/errors.ts';
import { type Config, type LabServers, toFactory } from './config.ts';
import { loadModule, type Export } from './load-peer.ts';
import { transpile, type UserModule } from './transpile.ts';

export { labScenario } from '../../scenarios/lab.ts';

/** The modules from which the servers were loaded. */
interface Source {
  readonly config: UserModule | null;
  readonly peer: Export | null;
  readonly stepped?: UserModule | undefined;
}

/**
 * Returns the peer for lab-style servers. A class is loaded a second time, from `stepped`, which is
 * returned for the workers. Throws RaftSimError as `loadPeer` and `calibrate` do.
 */
export async function bridge(
  servers: LabServers,
  source: Source,
): Promise<{ readonly peer: Peer; readonly stepped?: UserModule }> {
  const solution = solutionOf(toFactory(servers));
  if (solution !== null) return { peer: toPeer(solution) };
  const { config, peer } = source;
  const stepped = source.stepped ?? (await transpile((peer?.module ?? config!).path, true));
  const exports = await loadModule(stepped);
  const exported = peer === null ? (exports['default'] as Config).peer : exports[peer.name];
  return { peer: toPeer(classSolution(toFactory(exported as MakeRaft))), stepped };
}

/** Says on standard error what the trial run has noticed, and which checks cannot read the solution. */
function toPeer(solution: Solution): Peer {
  const calibration = calibrate(solution);
  const { edition } = solution;
  const unseen = (edition.variables ?? [])
    .filter((name) => process.env[name] !== undefined)
    .map(
      (name) =>
        `your solution sees no environment variable here, so ${name} has no effect; set its value in the code`,
    );
  if (isMainThread)
    for (const each of [...describeLeniency(edition), ...calibration.warnings, ...unseen])
      process.stderr.write(`warning: ${printable(each)}\n`);
  return bridgedPeer(solution, calibration);
}
