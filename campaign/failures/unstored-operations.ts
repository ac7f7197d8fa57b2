/** Finds the files whose operations are still drawn from `request`, so that an edit of it would disarm them. */
import { basename, dirname } from 'node:path';
import type { Peer } from '../../contract/peer.ts';
import { printable } from '../../lib/errors.ts';
import { shellQuote } from '../../lib/node/shell.ts';
import { nameUnderTest } from '../../project/config/under-test.ts';
import { installedCommand } from '../../project/files/package-manager.ts';
import { recordRun } from '../../project/files/recorded-run.ts';
import { hasOwnRequest } from '../../sim/peer/key-value.ts';
import { unobserved } from '../../sim/peer/printing.ts';
import type { StoredRun } from './stored.ts';

/** Names the command that rewrites a failure's file with its operations. Returns null if it needs none. */
export function operationsWarning(
  peer: Peer,
  { schedule, expect, path }: StoredRun,
): string | null {
  const mayLack = expect?.property != null && schedule.config.operations === undefined;
  if (!mayLack || !hasOwnRequest(peer.service)) return null;
  if (!unobserved(() => recordRun(peer, schedule)).operations?.length) return null;
  const name = basename(path, '.json')
    .toLowerCase()
    .replaceAll(/[^a-z0-9]+/g, '-');
  const options = `--as ${name} --directory ${shellQuote(dirname(path))} --force`;
  const module = nameUnderTest();
  const tested = module === null ? '' : ` --peer ${shellQuote(module)}`;
  const command = `${installedCommand()} save ${shellQuote(path)} ${options}${tested}`;
  return printable(
    `${path} does not hold its operations, so it tests others once \`request\` changes. To store them, run: ${command}`,
  );
}
