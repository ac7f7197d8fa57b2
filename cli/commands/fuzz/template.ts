/** Notices a campaign that tests the example Raft from `init`, which the user has yet to replace. */
import { readFileSync } from 'node:fs';
import { relative, resolve } from 'node:path';
import type { MeasuredCode } from '../../../campaign/coverage/code.ts';
import type { Peer } from '../../../contract/peer.ts';
import { hostedCode } from '../../../lib/hosted-code.ts';
import { fileOfPeer } from '../../../project/config/under-test.ts';
import { packagePath } from '../../../project/files/package-version.ts';

/** The Rafts that `init` copies and that can pass a campaign, by their paths in the package. */
const TEMPLATE_RAFTS = [
  'examples/class/raft.ts',
  'examples/python/raft.py',
  'cli/templates/pure/raft.ts',
  'cli/templates/wasm/raft.wasm',
];

/** Returns the path of a tested file that is a copy of a template's Raft, if there is one. */
export function findTemplateRaft(peer: Pick<Peer, 'name'>, code: MeasuredCode): string | undefined {
  if (fileOfPeer(peer) === undefined) return undefined;
  const originals = TEMPLATE_RAFTS.map((path) => packagePath(path));
  const texts = new Set(originals.flatMap((path) => unformatted(path) ?? []));
  const copy = testedFiles(code).find(
    (file) => !originals.includes(file) && texts.has(unformatted(file) ?? ''),
  );
  return copy && relative('.', copy);
}

function testedFiles({ files }: MeasuredCode): readonly string[] {
  if (files.length > 0) {
    return files
      .filter(({ blocks }) => blocks.some(({ hasRun }) => hasRun))
      .map(({ file }) => resolve(file));
  }
  // With several hosted programs, nothing tells which of them is the peer's.
  const [only, ...others] = hostedCode.values();
  if (only === undefined || others.length > 0) return [];
  return 'files' in only ? only.files() : only.command.map((word) => resolve(only.directory, word));
}

/** Returns a file without the characters that a formatter changes, or null if it cannot be read. */
function unformatted(path: string): string | null {
  try {
    const text = readFileSync(path, 'latin1');
    return /\.m?ts$/.test(path) ? text.replaceAll(/[\s'";,]/g, '') : text.replaceAll('\r\n', '\n');
  } catch {
    return null;
  }
}
