/** Generates the faults of the disk of a hosted class. Half of the runs have none. */
import type { DiskFault } from '../../contract/disk-faults.ts';
import type { AdapterTraits } from '../../contract/index.ts';
import { Sequence, type Seed } from '../random/choose.ts';
import type { Fault } from './fault.ts';
import type { GeneratedSchedule } from './schedule.ts';

interface Picker {
  pick<T>(items: readonly T[]): T;
}

// One item of each list is drawn uniformly, so repeats are weights. Changing a list changes the runs of seeds.
const IS_DAMAGE = [true, false, false, false];
const IS_AT_START = [true, false, false];
const CALLS_BEFORE_FAILURE = [0, 0, 0, 1, 1, 2, 3, 4, 7];
const FAILURES_IN_A_ROW = [1, 1, 1, 2, 20];
const KEPT_PERCENT = { write: [0, 0, 10, 50, 99], other: [0, 0, 0, 50] };
const RATE_FACTORS = [0, 0, 1, 4];
const WHILE_RUNNING = ['write', 'write', 'write', 'sync', 'sync', 'sync', 'name', 'read'] as const;
const AT_START = ['read', 'read', 'name', 'name', 'sync', 'write'] as const;
const BYTE_VALUES = Array.from({ length: 256 }, (_, value) => value);
const MS = 1_000;
const BASE_RATE_PPM = 6_000;
const MAX_PAUSE_US = 3_000 * MS;

/** Returns a fault that the class has asked for, and whether it is meant for a start. */
export function drawDiskFault(
  draw: Picker,
  { diskFaults, files }: AdapterTraits,
): { readonly fault: DiskFault; readonly isAtStart: boolean } {
  const { errors, damage } = diskFaults!;
  if (damage && (!errors || draw.pick(IS_DAMAGE))) {
    const bit = [0, 8, 16].reduce((sum, shift) => sum + (draw.pick(BYTE_VALUES) << shift), 0);
    return { fault: { kind: 'damage', bit }, isAtStart: true };
  }
  const isAtStart = draw.pick(IS_AT_START);
  const drawn = draw.pick(isAtStart ? AT_START : WHILE_RUNNING);
  const kind = files !== undefined || drawn === 'read' ? drawn : 'write';
  const fault: DiskFault = {
    kind,
    code: kind === 'read' ? 'EIO' : draw.pick(['EIO', 'ENOSPC'] as const),
    after: draw.pick(CALLS_BEFORE_FAILURE),
    count: draw.pick(FAILURES_IN_A_ROW),
    keptPercent: draw.pick(kind === 'write' ? KEPT_PERCENT.write : KEPT_PERCENT.other),
  };
  return { fault, isAtStart };
}

/** Adds faults to a timed run. Each ends with a crash, after which the server shows what it has kept. */
export function withDiskFaults(
  traits: AdapterTraits,
  seed: Seed,
  run: GeneratedSchedule,
): GeneratedSchedule {
  const draw = new Sequence(seed, 'disk faults');
  const strength = draw.pick(RATE_FACTORS);
  const { config, walk } = run;
  if (strength === 0) return run;
  if (walk !== undefined)
    return { ...run, walk: { ...walk, refusedWritePpm: BASE_RATE_PPM * strength } };
  const faults: Fault[] = [...run.faults];
  const pauseUs = (): number => draw.int(MS, MAX_PAUSE_US / strength);
  for (
    let atUs = pauseUs();
    atUs < Math.min(config.healAtUs, config.durationUs);
    atUs += pauseUs()
  ) {
    const { fault, isAtStart } = drawDiskFault(draw, traits);
    const node = draw.int(1, config.peers);
    const forUs = draw.int(20 * MS, draw.pick([200 * MS, 1_000 * MS]));
    const reason = 'code' in fault && fault.code === 'ENOSPC' ? 'full' : 'io-error';
    if (isAtStart) faults.push({ kind: 'crash', node, atUs: atUs - 1, forUs: MS });
    faults.push({ kind: 'disk-error', node, atUs, forUs, reason, fault });
    faults.push({ kind: 'crash', node, atUs: atUs + forUs - 1, forUs: MS });
  }
  return { ...run, faults: faults.sort((a, b) => a.atUs - b.atUs) };
}
