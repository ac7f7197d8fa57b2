/** Notices a test of the example Raft from `init`, which the user has yet to replace. */
import { readFileSync } from 'node:fs';
import { relative, resolve } from 'node:path';
import type { Peer } from '../../contract/peer.ts';
import { hostedCode, hostedKeys } from '../../lib/hosted-code.ts';
import { isBuiltInPeer } from '../../scenarios/resolve-subject.ts';
import { completePeer } from '../../sim/peer/complete-peer.ts';
import { unobserved } from '../../sim/peer/printing.ts';
import { currentSetup } from '../config/under-test.ts';
import { packagePath } from '../../lib/node/package-version.ts';
import { filesOf } from './peer-modules.ts';

/** The Rafts that `init` copies and that can pass a campaign, by their paths in the package. */
const TEMPLATE_RAFTS = [
  'examples/class/raft.ts',
  'examples/python/raft.py',
  'cli/templates/pure/raft.ts',
  'cli/templates/wasm/raft.wasm',
];

/** Returns the path of a tested file that is a copy of a template's Raft, if there is one. */
export function findTemplateRaft(peer: Peer): string | undefined {
  const originals = TEMPLATE_RAFTS.map((path) => packagePath(path));
  const copy = testedFiles(peer).find((file) => {
    const text = originals.includes(file) ? null : unformatted(file);
    return text !== null && originals.some((each) => unformatted(each) === text);
  });
  return copy && relative('.', copy);
}

function testedFiles(peer: Peer): readonly string[] {
  const code = hostedCode.get(hostedKeys.get(peer.adapterTraits ?? peer.name) ?? '');
  if (code !== undefined) {
    return 'files' in code
      ? code.files()
      : code.command.map((word) => resolve(code.directory, word));
  }
  if (peer.adapterTraits !== undefined || isBuiltInPeer(peer)) return [];
  // A command runs a bundle, whose frames do not name the user's files.
  const { peer: exported, config } = currentSetup();
  return (exported?.module ?? config)?.sources ?? unobserved(() => filesOf(completePeer(peer)));
}

/** A property asks after each of its runs, so each file is read once. */
const texts = new Map<string, string | null>();

function unformatted(path: string): string | null {
  return texts.getOrInsertComputed(path, readUnformatted);
}

/** Returns a file without the characters that a formatter changes, or null if it cannot be read. */
function readUnformatted(path: string): string | null {
  try {
    const text = readFileSync(path, 'latin1');
    return /\.m?ts$/.test(path) ? text.replaceAll(/[\s'";,]/g, '') : text.replaceAll('\r\n', '\n');
  } catch {
    return null;
  }
}
