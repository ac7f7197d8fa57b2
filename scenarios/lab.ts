/**
 * The scenario of lab-style servers: the adaptive runs, under the conditions that the course's solutions are
 * written for. It exists only while such servers are under test.
 */
import { COURSE_TIMINGS } from '../contract/course-timing.ts';
import { LAB_ELECTION_US } from '../lab/api/guest.ts';
import { drawAdaptive } from './adaptive/generator.ts';
import { peerUnderTest, scenarioOfSubject } from './subject.ts';
import { Sequence, type Seed } from '../sim/random/choose.ts';
import type { GeneratedSchedule } from '../sim/schedule/schedule.ts';
import { LAB_SCENARIO } from './adaptive.ts';

/** The course's tests allow ten seconds for an agreement. Liveness needs 20 election timeouts. */
const HEAL_PHASE_US = 21 * LAB_ELECTION_US;

/**
 * A solution stores its whole log in each call of `Start` and `Snapshot`, so a longer log would take minutes and
 * look like a hang. The course's longest test builds about a thousand entries.
 */
const MAX_COMMANDS = 1_100;

/** In this share of the walks, servers also crash between two saves. Such a crash may end a script early. */
const TORN_PPM = 300_000;

export const labScenario = scenarioOfSubject({
  name: LAB_SCENARIO,
  description:
    'adaptive-5 for the lab, with a late service, long pauses and calls that fail slowly',
  faults: ['crash'],
  // The course never runs fewer than three servers, and many solutions cannot.
  sizeWeights: [0, 0, 4, 0, 1],
  draw: (seed, peers) =>
    underLabConditions(drawAdaptive(peerUnderTest(), seed, peers, MAX_COMMANDS), seed),
});

function underLabConditions(
  { config, faults, walk }: GeneratedSchedule,
  seed: Seed,
): GeneratedSchedule {
  const tearsSteps = new Sequence(seed, 'torn steps').chance(TORN_PPM);
  const { healAtUs, durationUs, raft } = config;
  return {
    config: {
      ...config,
      durationUs: healAtUs < durationUs ? healAtUs + HEAL_PHASE_US : durationUs,
      raft: {
        ...raft,
        electionTimeoutMinUs: LAB_ELECTION_US / 2,
        electionTimeoutMaxUs: LAB_ELECTION_US,
        heartbeatUs: 100_000,
      },
      disk: { writeMinUs: 1, writeMaxUs: 1, onCrash: 'keep' },
      courseTiming: COURSE_TIMINGS,
    },
    faults,
    ...(walk && { walk: { ...walk, writesAtOnce: true, tearsSteps } }),
  };
}
