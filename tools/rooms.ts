/** The rooms of the house, and who may enter which. Whoever needs a new door adds it here, where it can be seen. */
import type { Source } from './imports.ts';
import { folderCircles, folderOf, isProduct } from './imports.ts';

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
  'sim/chance': ['contract', 'lib'],
  'sim/guard': ['contract', 'lib', 'sim/chance', 'sim/node', 'deprecated/contract'],
  'sim/past': ['contract', 'lib', 'sim/chance', 'sim/guard', 'sim/node'],
  'sim/schedule': ['contract', 'lib', 'sim/chance'],
  'sim/schedule/file': [
    'contract',
    'lib',
    'sim/chance',
    'sim/judge',
    'sim/judge/invariants',
    'sim/schedule',
  ],
  'sim/node': ['contract', 'sim/chance', 'sim/schedule'],
  'sim/coverage': ['contract', 'lib', 'sim/judge', 'sim/node', 'sim/schedule'],
  'sim/judge': ['contract', 'lib', 'linearizability', 'sim/node', 'sim/schedule'],
  'sim/judge/invariants': [
    'contract',
    'lib',
    'linearizability',
    'sim/judge',
    'sim/node',
    'sim/schedule',
  ],
  'sim/network': ['contract', 'lib', 'sim/chance', 'sim/coverage', 'sim/node', 'sim/schedule'],
  // What clients, faults and orders may ask of the world, and of one another by way of it.
  'sim/world': [
    'contract',
    'sim/chance',
    'sim/coverage',
    'sim/guard',
    'sim/judge',
    'sim/network',
    'sim/node',
    'sim/schedule',
  ],
  'sim/clients': [
    'contract',
    'lib',
    'sim/chance',
    'sim/coverage',
    'sim/guard',
    'sim/node',
    'sim/world',
  ],
  'sim/order': ['contract', 'sim/node', 'sim/schedule', 'sim/world'],
  'sim/faults': [
    'contract',
    'lib',
    'sim/chance',
    'sim/coverage',
    'sim/judge',
    'sim/node',
    'sim/schedule',
    'sim/world',
  ],
  // The event loop, and what carries out what peers ask for.
  'sim/engine': [
    'contract',
    'lib',
    'sim/chance',
    'sim/clients',
    'sim/coverage',
    'sim/faults',
    'sim/guard',
    'sim/judge',
    'sim/judge/invariants',
    'sim/network',
    'sim/node',
    'sim/order',
    'sim/past',
    'sim/schedule',
    'sim/world',
    'deprecated/invariants',
    'deprecated/contract',
  ],
  // Orders that a simulation is given, by whoever starts it.
  'sim/order/decisions': [
    'contract',
    'lib',
    'sim/coverage',
    'sim/node',
    'sim/order',
    'sim/schedule',
    'sim/world',
  ],
  'sim/order/walk': [
    'contract',
    'lib',
    'sim/chance',
    'sim/node',
    'sim/order',
    'sim/schedule',
    'sim/world',
  ],
  // A run from its beginning to its end, and the door.
  sim: [
    'contract',
    'lib',
    'sim/chance',
    'sim/clients',
    'sim/coverage',
    'sim/engine',
    'sim/faults',
    'sim/guard',
    'sim/judge',
    'sim/judge/invariants',
    'sim/network',
    'sim/node',
    'sim/order/decisions',
    'sim/order/walk',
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
  campaign: [
    'contract',
    'lib',
    'raft',
    'sim/*',
    'record',
    'search',
    'debugger',
    'scenarios',
    'lab',
    'deprecated/scenarios',
  ],
  'explorer/data': ['contract', 'sim/schedule/file', 'record', 'debugger'],
  explorer: ['contract', 'lib', 'sim/*', 'record', 'campaign', 'host', 'explorer/data'],
  // What runs in a page's worker.
  'explorer/engine': [
    'contract',
    'lib',
    'sim/*',
    'record',
    'debugger',
    'scenarios',
    'campaign',
    'host',
    'explorer',
    'explorer/data',
  ],
  'explorer/app': ['lib', 'sim/node', 'record', 'explorer', 'explorer/data'],
  workbench: ['contract', 'lib', 'raft', 'sim/*', 'record', 'property'],
  // How far a peer is a Raft, by meanings alone.
  conformance: ['contract', 'lib', 'sim/*', 'property', 'workbench'],
  // Rafts as they are, in realms or processes of their own.
  host: ['contract', 'lib', 'sim/node'],
  property: ['contract', 'lib', 'sim/*', 'record', 'search', 'campaign'],
  cli: [
    'contract',
    'lib',
    'sim/*',
    'record',
    'search',
    'debugger',
    'scenarios',
    'lab',
    'campaign',
    'explorer',
    'explorer/data',
    'linearizability',
    'deprecated/scenarios',
  ],
  // Adapters for programs written against earlier releases, one folder for each layer.
  'deprecated/contract': ['contract', 'lib'],
  'deprecated/invariants': ['sim/judge', 'sim/node'],
  'deprecated/sim': ['contract', 'lib', 'sim/*', 'record', 'deprecated/contract'],
  'deprecated/debugger': ['contract', 'lib', 'sim/schedule', 'record'],
  'deprecated/scenarios': ['raft', 'sim/chance', 'scenarios'],
  // What a user of the package gets.
  '.': ['raft', 'sim/*', 'record', 'search', 'scenarios', 'campaign', 'deprecated/sim'],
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
    if (from === null) found.push(`${path} is in no room that tools/rooms.ts names`);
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
