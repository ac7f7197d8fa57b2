/** Rafts that survive kills, but no power loss. */
import type { Peer } from '../../contract/index.ts';
import type { HostOptions } from '../../host/class/host-options.ts';
import { hostVariant, STORING, type Edit } from '../http/programs.ts';
import { hostWal, NEVER_SYNCED } from './files/mistakes.ts';

export const unsyncedProgram = (
  options: Partial<HostOptions> = {},
  ...edits: Edit[]
): Promise<Peer> =>
  hostVariant({ server: [...STORING, ...edits], options: { restarts: true, ...options } });

export const unsyncedClass = (options: Partial<HostOptions> = {}): Promise<Peer> =>
  hostWal([NEVER_SYNCED], options);
