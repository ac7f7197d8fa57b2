/** The kinds of run that the default scenario draws from. Their weights are in mix.ts. */
import type { Peer } from '../../contract/peer.ts';
import { macros } from '../../search/strategies/macros.ts';
import { portfolio } from '../../search/strategies/portfolio.ts';
import type { Strategy } from '../../search/strategies/strategy.ts';
import type { Direction } from '../../search/strategies/traffic/director.ts';
import { MIN_VOTERS } from '../../search/strategies/traffic/returning-entries.ts';
import { withHealPhase } from '../../search/strategies/world.ts';
import { mayBeginSmall, withMembersOf } from '../../sim/faults/adapt-to-peer.ts';
import { drawMembers } from '../../sim/faults/swarm.ts';
import { Sequence, type Seed } from '../../sim/random/choose.ts';
import type { GeneratedSchedule, WalkPlan } from '../../sim/schedule/schedule.ts';
import { LARGE, type KindName } from './mix.ts';
import {
  drawBriefChaos,
  drawBriefIsolations,
  drawBusyFiles,
  drawDeposedLeaders,
  drawQuietFiles,
  drawRepairedFiles,
} from './timed-runs.ts';
import {
  calmValues,
  drawCalm,
  drawLongLog,
  drawRandom,
  drawScripted,
  drawTraffic,
  mayHealLongLog,
  mayWalk,
  withLostVoter,
} from './walks.ts';

type OfRun<T> = (peer: Peer, seed: Seed, peers: number) => T;

export interface Kind {
  readonly suits: OfRun<boolean>;
  readonly draw: OfRun<GeneratedSchedule>;
}

/** A script needs servers that can replace a leader. */
export const mayFollowScript: OfRun<boolean> = (peer, _, peers) => mayWalk(peer) && peers >= 3;

const needsClock: OfRun<boolean> = (peer) => !mayWalk(peer);

/** A class with files needs crashes in its compactions, repairs and restarts, which few walks reach. */
const restartsFromFiles: OfRun<boolean> = ({ adapterTraits }) =>
  adapterTraits?.files !== undefined && adapterTraits.restarts !== false;

function random(suits: Kind['suits'], draw: Strategy['draw']): Kind {
  return { suits, draw: (peer, seed, peers) => drawRandom(peer, seed, draw(seed, peers)) };
}

/** A traffic walk that follows a script now and then, where it can. */
function directed(small: Direction, large: Direction): Kind {
  return {
    suits: mayWalk,
    draw: (peer, seed, peers) => drawTraffic(peer, seed, peers, peers < LARGE ? small : large),
  };
}

/** A walk of up to `maxEvents` that exists for a script, which may need a slow disk or a slow service. */
function scripted(direction: Direction, maxEvents: number, pace: Partial<WalkPlan> = {}): Kind {
  return {
    suits: mayFollowScript,
    draw(peer, seed, peers) {
      const run = drawScripted(peer, seed, peers, direction, maxEvents);
      return { ...run, walk: { ...run.walk!, ...pace } };
    },
  };
}

function onlyIf(suits: Kind['suits'], kind: Kind): Kind {
  return { ...kind, suits: (...run) => kind.suits(...run) && suits(...run) };
}

/** If the peer allows it, the cluster begins with a random membership, as it does in a third of the other random walks. */
function withFewMembers(kind: Kind): Kind {
  return {
    suits: kind.suits,
    draw(peer, seed, peers) {
      const run = kind.draw(peer, seed, peers);
      if (!mayBeginSmall(peer)) return run;
      const members = drawMembers(new Sequence(seed, 'few members'), peers);
      return { ...run, config: withMembersOf(peer, run.config, members) };
    },
  };
}

const TRAFFIC: Kind = { suits: mayWalk, draw: drawTraffic };
const MACROS = random(mayWalk, (seed, peers) => withHealPhase(macros.draw(seed, peers), seed, 300));
const LONE_CANDIDATE = scripted({ scripts: ['lone candidate'], sparesInstallers: true }, 500);
const SLOW = { writesAtOnce: false, appliesAtOnce: false };

/** The numbers of commands that a follower misses when it is left behind. */
const BACKLOGS = [140, 300, 600];

export const KINDS: Readonly<Record<KindName, Kind>> = {
  traffic: TRAFFIC,
  'traffic with few members': withFewMembers(TRAFFIC),
  macros: MACROS,
  'macros with few members': withFewMembers(MACROS),
  portfolio: random(mayWalk, (seed, peers) => portfolio.draw(seed, peers)),

  // Small clusters find most bugs with random actions, and so keep most of their events for those.
  'traffic with absences': directed(
    { scripts: ['absence'], maxPause: 400 },
    { scripts: ['comeback', 'absence'], maxPause: 200 },
  ),
  'traffic with comebacks': directed(
    { scripts: ['comeback'], maxPause: 800 },
    { scripts: ['comeback'], maxPause: 40 },
  ),

  // With a long tail, the leader often returns with a shorter log than it had.
  comeback: scripted({ scripts: ['comeback'], hasLongTail: true }, 800),
  'returning entries': onlyIf(
    (_peer, _seed, peers) => peers >= MIN_VOTERS,
    scripted({ scripts: [], returnsEntries: true }, 120),
  ),
  overtaking: scripted({ scripts: ['overtaking'], sparesInstallers: true }, 1_200, SLOW),
  'overtaken snapshot': scripted(
    { scripts: ['overtaken snapshot'], sparesInstallers: true },
    1_200,
    SLOW,
  ),
  'leaderless write': scripted(
    { scripts: ['leaderless write'], sparesInstallers: true },
    500,
    SLOW,
  ),
  'late snapshot': scripted({ scripts: ['late snapshot'], sparesInstallers: true }, 500, {
    writesAtOnce: true,
    appliesAtOnce: false,
  }),
  'returning reader': onlyIf(
    ({ inputs = [] }) => inputs.includes('read'),
    scripted({ scripts: ['returning reader'] }, 500),
  ),
  'lone candidate': {
    suits: mayFollowScript,
    draw(peer, seed, peers) {
      const run = LONE_CANDIDATE.draw(peer, seed, peers);
      return new Sequence(seed, 'lone candidate').chance(750_000) ? withLostVoter(peer, run) : run;
    },
  },
  // The recovery must repair the follower with entries alone.
  'left behind': onlyIf(mayHealLongLog, {
    suits: mayFollowScript,
    draw(peer, seed, peers) {
      const commands = new Sequence(seed, 'left behind').pick(BACKLOGS);
      const run = drawLongLog(peer, seed, peers, { scripts: [], commands, staysAway: true });
      const { config } = run;
      const service = { ...config.service, snapshotEvery: 0 };
      return { ...run, config: { ...config, service, idle: config.idle && 'plain' } };
    },
  }),
  chaos: random(mayWalk, drawBriefChaos),

  calm: {
    suits: ({ design = [], options = {} }) =>
      design.includes('fault-free-progress') &&
      Object.values(options).every((spec) => calmValues(spec).length > 0),
    draw: drawCalm,
  },
  // Code that awaits its writes must check its state again after each, which a pure peer need not.
  'overtaken awaits': onlyIf(
    ({ adapterTraits }) => adapterTraits?.hasAdapter === true,
    scripted(
      { scripts: ['overtaking', 'overtaking', 'overtaken snapshot'], sparesInstallers: true },
      1_200,
      SLOW,
    ),
  ),
  // A goroutine may store a vote in several writes, and outlive the leadership that it served.
  'interrupted vote': onlyIf(
    ({ adapterTraits }) => adapterTraits?.isBlocking === true,
    directed(
      { scripts: ['interrupted vote'], maxPause: 400 },
      { scripts: ['interrupted vote'], maxPause: 400, hasStraggler: true },
    ),
  ),
  'busy files': random(restartsFromFiles, drawBusyFiles),
  'repaired files': random(restartsFromFiles, drawRepairedFiles),
  'quiet files': random(restartsFromFiles, drawQuietFiles),
  'chaos with clocks': random(needsClock, drawBriefChaos),
  'deposed leaders': random(needsClock, drawDeposedLeaders),
  isolations: random(needsClock, drawBriefIsolations),
};
