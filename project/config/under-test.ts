/** What this thread tests: our own Raft, or what the user has named. The main thread tells its workers. */
import type { Peer } from '../../contract/index.ts';
import { RaftSimError } from '../../lib/errors.ts';
import { EMPTY_PROJECT, useProject } from '../../scenarios/project.ts';
import { peerUnderTest, withClients } from '../../scenarios/subject.ts';
import type { PeerOrigin } from '../../sim/schedule/file/schedule-file.ts';
import { checkConfig, registerAll, withDefaults, projectOf, type Config } from './config.ts';
import { pureSubject, type LabSubject } from './lab-subject.ts';
import { resolveExport, loadModule, loadPeer, subjectOf, type Export } from './load-peer.ts';
import type { UserModule } from './transpile.ts';

/** What the user has named. Plain data: it crosses to the workers. */
export interface Setup {
  /** The configuration file, or null. */
  readonly config: UserModule | null;
  /** Whether the command line names that file. Otherwise it is found without. */
  readonly isConfigNamed: boolean;
  /** The peer of the command line, or null. */
  readonly peer: Export | null;
}

const NOTHING: Setup = { config: null, isConfigNamed: false, peer: null };

let current = NOTHING;
let config: Config = {};
let subject: LabSubject | null = null;

export function currentSetup(): Setup {
  return current;
}

/** What the configuration file says; empty if there is none. */
export function configUnderTest(): Config {
  return config;
}

/**
 * Puts under test what the user has named. Throws RaftSimError: E_SYNTAX if a module does not load, E_SCHEMA if it exports
 * something else, E_USAGE if it takes a name that is taken.
 */
export async function useSetup(next: Setup = NOTHING): Promise<void> {
  if (keyOf(next) === keyOf(current)) return;
  try {
    await load(next);
  } catch (error) {
    useProject(EMPTY_PROJECT);
    throw error;
  }
}

async function load(next: Setup): Promise<void> {
  // The user's modules must not see the previous project.
  [current, config, subject] = [NOTHING, {}, null];
  useProject(EMPTY_PROJECT);
  const loaded = next.config === null ? {} : await loadConfig(next.config);
  // The module of --peer may look up what the configuration adds.
  useProject(projectOf(loaded, undefined));
  const peer = next.peer && (await resolveExport(next.peer));
  const named =
    peer !== null
      ? await loadPeer(peer)
      : loaded.peer === undefined
        ? null
        : subjectOf(loaded.peer, next.config!.path, 'peer');
  useProject(projectOf(loaded, named?.peer ?? undefined));
  [current, config, subject] = [{ ...next, peer }, loaded, named];
}

/** A second peer, set up as the one under test is. Throws RaftSimError as `loadPeer` does, and E_USAGE if it is not pure. */
export async function loadRival(exported: Export): Promise<Peer> {
  const { peer, name: found } = await loadPeer(exported);
  if (peer !== null) return withClients(withDefaults(peer, config.options));
  const source = exported.module.path;
  throw new RaftSimError('E_USAGE', { source, found, expected: A_PURE_PEER });
}

const A_PURE_PEER = 'a pure peer: servers in the style of the lab run in the lab only';

const known = new WeakSet<Config>();

/** The pure peer that `given` puts under test, for code that imports a configuration. Makes known what it adds. Throws RaftSimError. */
export function peerOfConfig(given: Config): Peer {
  if (!known.has(given)) registerAll(given);
  known.add(given);
  if (given.peer === undefined) return peerUnderTest();
  const { peer, name } = subjectOf(given.peer, 'the configuration', 'peer');
  if (peer !== null) return withDefaults(peer, given.options);
  throw new RaftSimError('E_USAGE', {
    source: 'the configuration',
    path: 'peer',
    found: name,
    expected: A_PURE_PEER,
  });
}

/** The user's export with the peer under test, or with the configuration; null: nothing is the user's. */
export function exportUnderTest(): Export | null {
  const { config: module, peer } = current;
  return peer ?? (module === null ? null : { module, name: 'default' });
}

function keyOf({ config: file, peer }: Setup): string {
  return JSON.stringify([file?.url, peer?.module.url, peer?.name]);
}

async function loadConfig(module: UserModule): Promise<Config> {
  return checkConfig((await loadModule(module))['default'], module.path);
}

/** The peer as the command line names it, `peer.ts#mine`; null: it does not. */
export function nameUnderTest(): string | null {
  if (current.peer === null) return null;
  const { module, name } = current.peer;
  return name === 'default' ? module.path : `${module.path}#${name}`;
}

/** What files say of `peer`. */
export function originOf({ name }: Pick<Peer, 'name'>): PeerOrigin {
  const module = current.peer?.module ?? current.config;
  if (module === null || subject === null || subject.name !== name) return { name };
  return { name, file: nameUnderTest() ?? module.path, code: module.code };
}

/** What the lab runs on. */
export function subjectUnderTest(): LabSubject {
  return subject ?? pureSubject(peerUnderTest());
}
