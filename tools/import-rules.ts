/** The rooms of the house, and who may enter which. Whoever needs a new door adds it here, where it can be seen. */
import { folderCircles, folderOf, isProduct, type Source } from './imports.ts';

/**
 * What the files of each room may import, besides files of the same room. A room is a folder with all below it that has
 * no line of its own; `sim/*` are all rooms of the simulator. Lower rooms come first.
 */
export const ROOMS: Readonly<Record<string, readonly string[]>> = {
  lib: [],
  contract: [],
  raft: ['contract', 'lib', 'deprecated/contract'],
  // Whether clients of any system were told the truth.
  linearizability: ['contract', 'lib'],

  // The simulator. It knows of Raft what the contract says.
  'sim/random': ['contract', 'lib'],
  'sim/peer': ['contract', 'lib', 'sim/random', 'sim/node', 'deprecated/contract'],
  'sim/peer/mutable': ['contract', 'lib', 'sim/random', 'sim/peer', 'sim/node'],
  'sim/schedule': ['contract', 'lib', 'sim/random'],
  'sim/schedule/file': [
    'contract',
    'lib',
    'sim/random',
    'sim/check',
    'sim/check/invariants',
    'sim/schedule',
  ],
  'sim/node': ['contract', 'sim/random', 'sim/schedule'],
  'sim/coverage': ['contract', 'lib', 'sim/check', 'sim/node', 'sim/schedule'],
  'sim/check': ['contract', 'lib', 'linearizability', 'sim/node', 'sim/schedule'],
  'sim/check/invariants': [
    'contract',
    'lib',
    'linearizability',
    'sim/check',
    'sim/node',
    'sim/schedule',
  ],
  'sim/network': ['contract', 'lib', 'sim/random', 'sim/coverage', 'sim/node', 'sim/schedule'],
  // What clients, faults and orders may ask of the world, and of one another by way of it.
  'sim/world': [
    'contract',
    'sim/random',
    'sim/coverage',
    'sim/peer',
    'sim/check',
    'sim/network',
    'sim/node',
    'sim/schedule',
  ],
  'sim/clients': [
    'contract',
    'lib',
    'sim/random',
    'sim/coverage',
    'sim/peer',
    'sim/node',
    'sim/world',
  ],
  'sim/scheduler': ['contract', 'sim/node', 'sim/schedule', 'sim/world'],
  'sim/faults': [
    'contract',
    'lib',
    'sim/random',
    'sim/coverage',
    'sim/check',
    'sim/node',
    'sim/schedule',
    'sim/world',
  ],
  // The event loop, and what carries out what peers ask for.
  'sim/engine': [
    'contract',
    'lib',
    'sim/random',
    'sim/clients',
    'sim/coverage',
    'sim/faults',
    'sim/peer',
    'sim/check',
    'sim/check/invariants',
    'sim/network',
    'sim/node',
    'sim/scheduler',
    'sim/peer/mutable',
    'sim/schedule',
    'sim/world',
    'deprecated/invariants',
    'deprecated/contract',
  ],
  // Orders that a simulation is given, by whoever starts it.
  'sim/scheduler/decisions': [
    'contract',
    'lib',
    'sim/coverage',
    'sim/node',
    'sim/scheduler',
    'sim/schedule',
    'sim/world',
  ],
  'sim/scheduler/walk': [
    'contract',
    'lib',
    'sim/random',
    'sim/node',
    'sim/scheduler',
    'sim/schedule',
    'sim/world',
  ],
  // A run from its beginning to its end, and the door.
  sim: [
    'contract',
    'lib',
    'sim/random',
    'sim/clients',
    'sim/coverage',
    'sim/engine',
    'sim/faults',
    'sim/peer',
    'sim/check',
    'sim/check/invariants',
    'sim/network',
    'sim/node',
    'sim/scheduler/decisions',
    'sim/scheduler/walk',
    'sim/schedule',
    'sim/world',
  ],

  // Whoever reads runs, and whoever looks for them.
  record: ['contract', 'lib', 'linearizability', 'sim/*'],
  search: ['contract', 'lib', 'sim/*', 'record'],
  debugger: ['contract', 'lib', 'sim/*', 'record', 'deprecated/debugger'],

  // Whose code runs.
  lab: ['contract', 'lib', 'linearizability', 'sim/*', 'record', 'deprecated/sim'],
  scenarios: [
    'contract',
    'lib',
    'linearizability',
    'raft',
    'sim/*',
    'search',
    'deprecated/scenarios',
  ],

  // What has files, processes and a clock.
  project: ['contract', 'lib', 'raft', 'sim/*', 'record', 'search', 'scenarios', 'lab'],
  campaign: [
    'project',
    'contract',
    'lib',
    'sim/*',
    'record',
    'search',
    'debugger',
    'scenarios',
    'lab',
    'deprecated/scenarios',
  ],
  'explorer/data': ['contract', 'sim/schedule/file', 'record', 'debugger'],
  explorer: ['contract', 'lib', 'sim/*', 'record', 'project', 'host', 'explorer/data'],
  // What runs in a page's worker.
  'explorer/engine': [
    'contract',
    'lib',
    'sim/*',
    'record',
    'debugger',
    'scenarios',
    'project',
    'host',
    'explorer',
    'explorer/data',
  ],
  'explorer/app': ['lib', 'sim/node', 'record', 'explorer', 'explorer/data'],
  'testkit/cluster': ['contract', 'lib', 'raft', 'sim/*', 'record', 'testkit/property'],
  // How far a peer is a Raft, by meanings alone.
  'testkit/conformance': ['contract', 'lib', 'sim/*', 'testkit/property', 'testkit/cluster'],
  // Rafts as they are, in realms or processes of their own.
  host: ['contract', 'lib', 'sim/node'],
  'testkit/property': ['contract', 'lib', 'sim/*', 'record', 'search', 'project'],
  cli: [
    'campaign',
    'contract',
    'lib',
    'sim/*',
    'record',
    'search',
    'debugger',
    'scenarios',
    'lab',
    'project',
    'explorer',
    'explorer/data',
    'linearizability',
    'deprecated/scenarios',
  ],
  // Adapters for programs written against earlier releases, one folder for each layer.
  'deprecated/contract': ['contract', 'lib'],
  'deprecated/invariants': ['sim/check', 'sim/node'],
  'deprecated/sim': ['contract', 'lib', 'sim/*', 'record', 'deprecated/contract'],
  'deprecated/debugger': ['contract', 'lib', 'sim/schedule', 'record'],
  'deprecated/scenarios': ['raft', 'sim/random', 'scenarios'],
  // What a user of the package gets.
  '.': ['raft', 'sim/*', 'record', 'search', 'scenarios', 'project', 'deprecated/sim'],
};

/** Who looks at the house from outside may enter every room, and nobody imports it. */
const OUTSIDE = ['bench', 'examples', 'test', 'tools'];

/** The room that a file belongs to; null: no room that anybody has named. */
export function roomOf(path: string): string | null {
  for (let folder = folderOf(path); ; folder = folderOf(folder)) {
    if (folder in ROOMS || OUTSIDE.includes(folder)) return folder;
    if (!folder.includes('/')) return null;
  }
}

/** What is wrong with who imports whom, a sentence each; tests and their helpers may import what they like. */
export function complaints(all: readonly Source[]): readonly string[] {
  const sources = all.filter(({ path }) => isProduct(path));
  const found: string[] = [];
  for (const { path, imports } of sources) {
    const from = roomOf(path);
    if (from === null) found.push(`${path} is in no room that tools/import-rules.ts names`);
    if (from === null || OUTSIDE.includes(from)) continue;
    for (const target of imports) {
      const to = roomOf(target);
      if (to !== from && !allows(ROOMS[from]!, to)) {
        found.push(`${path} imports ${target}: ${from} may not enter ${to ?? folderOf(target)}`);
      }
    }
  }
  for (const circle of folderCircles(sources)) {
    found.push(`these folders import each other in a circle: ${circle.join(', ')}`);
  }
  return found;
}

function allows(rooms: readonly string[], to: string | null): boolean {
  if (to === null) return false;
  return rooms.includes(to) || (rooms.includes('sim/*') && /^sim(?:\/|$)/.test(to));
}

/** Lines of the table that nobody needs: what a room may enter, and does not. */
export function unused(all: readonly Source[]): readonly string[] {
  const needed = new Set(
    all
      .filter(({ path }) => isProduct(path))
      .flatMap(({ path, imports }) => imports.map((to) => `${roomOf(path)} > ${roomOf(to)}`)),
  );
  return Object.entries(ROOMS)
    .flatMap(([from, rooms]) => rooms.map((to) => `${from} > ${to}`))
    .filter((line) => !line.endsWith('*') && !needed.has(line));
}
