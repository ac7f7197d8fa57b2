/** Sample recordings of each kind of run, for tests of the export formats. */
import { scenarioNamed } from '../scenarios/index.ts';
import type { Schedule } from '../sim/schedule/schedule.ts';
import { toDecisions } from '../sim/to-decisions.ts';
import { Recording } from '../record/recording.ts';
import type { AnyRecording } from '../record/exports/format/options.ts';
import { leading } from './tier.ts';

export type Sample = readonly [scenario: string, seed: number, peers: number];

/** Timed runs and walks of correct and buggy peers, with all kinds of faults and 3 to 7 servers. */
export const SAMPLES: readonly Sample[] = [
  ...leading<Sample>(
    [
      ['canary', 2, 5],
      ['chaos', 1, 3],
      ['snapshots', 7, 5],
      ['crashes', 3, 5],
      ['partitions', 4, 5],
      ['lossy', 6, 3],
      ['chaos', 2, 5],
      ['chaos', 5, 7],
      ['bug-commit-by-counting', 21, 5],
      ['calm', 8, 3],
    ],
    2,
    3,
  ),
  ...leading(walks('portfolio', 24, 5), 3, 5),
  ...leading(walks('canary@macros', 6, 3), 2, 2),
];

/** Seeds of a scenario, with `sizes` different cluster sizes from 3 on. */
function walks(scenario: string, count: number, sizes: number): readonly Sample[] {
  return Array.from({ length: count }, (_, i) => [scenario, i + 1, 3 + (i % sizes)]);
}

export function scheduleOf([name, low, peers]: Sample): Schedule {
  const seed = { high: 0, low };
  return { scenario: name, seed, ...scenarioNamed(name)!.draw(seed, peers) };
}

/** Cuts the fault phase of a timed run to a fifth, so that a test can afford many runs. */
function shortened(schedule: Schedule): Schedule {
  const { config, faults } = schedule;
  if (schedule.walk !== undefined || schedule.decisions !== undefined) return schedule;
  const healAtUs = Math.floor(config.healAtUs / 5);
  return {
    ...schedule,
    config: { ...config, healAtUs, durationUs: healAtUs + config.durationUs - config.healAtUs },
    faults: faults.filter(({ atUs }) => atUs < healAtUs),
  };
}

const kept = new Map<string, AnyRecording>();

/** Records a sample. The result is cached. */
export function recordingOf(sample: Sample): AnyRecording {
  const known = kept.get(sample.join());
  if (known !== undefined) return known;
  const [name] = sample;
  const recording = new Recording(scenarioNamed(name)!.peer, shortened(scheduleOf(sample)));
  kept.set(sample.join(), recording);
  return recording;
}

/** Records a sample after converting it to decisions. */
export function decidedRecordingOf(sample: Sample): AnyRecording {
  const { peer } = scenarioNamed(sample[0])!;
  return new Recording(peer, toDecisions(peer, shortened(scheduleOf(sample))).schedule);
}
