/** Runs mutants through the fuzzer's scenarios, starting at seed 1, each with a share of events. */
import type { Peer } from '../../contract/index.ts';
import type { RaftPeer } from '../../raft/peer.ts';
import { audited } from '../../scenarios/audit/audited.ts';
import { scenarioNamed } from '../../scenarios/index.ts';
import { upgrading } from '../../scenarios/modern.ts';
import { withUnevenLeases } from '../../scenarios/recipes/uneven-leases.ts';
import { withClients } from '../../scenarios/subject.ts';
import type { Schedule } from '../../sim/schedule/schedule.ts';
import { simulate } from '../../sim/simulate.ts';
import type { Mutant } from './mutants.ts';
import type { Rafts, Switchboard } from './switchboard.ts';
import { Tape } from './tape.ts';

/** Percentages of the events. */
const SHARES = {
  modern: 35,
  portfolio: 10,
  'modern-chaos': 30,
  chaos: 5,
  'lease-guard': 14,
  'rolling-upgrade': 3,
  partial: 3,
};

type ScenarioName = keyof typeof SHARES;

/** Cluster sizes, indexed by seed. */
const SIZES = [3, 3, 5, 4, 3, 5, 2, 3, 5, 4, 7, 1];

/** As in a campaign, one run in this many detects a peer that mutates values it has returned. */
const STRICT_ONE_IN = 500;

/**
 * A tape holds no message digests or descriptions. For mutants of that code, one run in this many
 * is simulated.
 */
const UNTAPED_ONE_IN = 10;

/**
 * A run is abandoned without a finding after twice its usual events plus this many, because a
 * message storm could take hours.
 */
const SPARE_EVENTS = 10_000;

/** The result for one mutant. */
export interface Outcome {
  /** The violated invariant, or null if the mutant survived. */
  readonly foundBy: string | null;
  readonly events: number;
  /** The number of runs that reached the mutated code. `differed` counts those that it changed. */
  readonly reached: number;
  readonly differed: number;
}

/** A baseline run, without mutants. */
interface Run {
  readonly schedule: Schedule;
  readonly events: number;
  /** The code locations reached by the whole run, and (`onTape`) by the calls on its tape. */
  readonly reached: Uint8Array;
  readonly onTape: Uint8Array;
  readonly tape: Tape;
}

/** A mutant that is being tested. */
type MutantTrial = { -readonly [Field in keyof Outcome]: Outcome[Field] } & {
  readonly mutant: Mutant;
  readonly rafts: Rafts;
  readonly peers: Record<string, Peer>;
};

export class MutantRunner {
  private readonly runs: Run[] = [];
  private readonly rafts: Rafts;
  private readonly board: Switchboard;
  private readonly events: number;

  /** Records baseline runs with `events` events in total. Throws if one of them fails. */
  constructor(board: Switchboard, events: number) {
    this.board = board;
    this.events = events;
    const rafts = this.fuelled(board.rafts);
    this.rafts = rafts;
    const turns = Object.entries(SHARES).map(([name, share]) => ({
      name,
      share,
      low: 0,
      spent: 0,
    }));
    while (turns.reduce((sum, { spent }) => sum + spent, 0) < events) {
      const turn = turns.reduce((a, b) => (b.spent / b.share < a.spent / a.share ? b : a));
      const seed = { high: 0, low: ++turn.low };
      const drawn = scenarioNamed(turn.name)!.draw(seed, SIZES[seed.low % SIZES.length]!);
      const schedule = { scenario: turn.name, seed, ...drawn };
      const tape = new Tape();
      const taped = each(rafts, (peer, name) => audited(tape.recording(peer, name)));
      const ended = play(peersOf(taped), schedule, false);
      const reached = board.takeReached();
      if (ended.foundBy !== null || !tape.fits(rafts)) {
        throw new Error(
          `Seed ${seed.low} of ${turn.name} fails without a mutant: ${ended.foundBy ?? 'its tape does not fit'}`,
        );
      }
      this.runs.push({
        schedule,
        events: ended.events,
        reached,
        onTape: board.takeReached(),
        tape,
      });
      turn.spent += ended.events;
    }
  }

  /**
   * Runs each mutant until it is found or its events are spent. A run that the tape shows to be
   * unchanged is not simulated, but its events count.
   */
  hunt(mutants: readonly Mutant[], isAudited: boolean): readonly Outcome[] {
    const { board } = this;
    const hunts = mutants.map((mutant) => this.begin(mutant, isAudited));
    for (const [i, run] of this.runs.entries()) {
      const open = hunts.filter(({ foundBy, events }) => foundBy === null && events < this.events);
      const differing = this.differing(
        open.filter(({ mutant }) => board.touches(mutant, run.onTape)),
        run.tape,
      );
      for (const hunt of open) {
        const isReached = board.touches(hunt.mutant, run.reached);
        const differs = differing.includes(hunt);
        const isStrict = isReached && i % STRICT_ONE_IN === 0;
        const isUntaped = isReached && !board.touches(hunt.mutant, run.onTape);
        const isPlayed = differs || isStrict || (isUntaped && hunt.reached % UNTAPED_ONE_IN === 0);
        board.switchTo([hunt.mutant]);
        const most = Math.min(2 * run.events + SPARE_EVENTS, this.events - hunt.events);
        const ended = isPlayed ? play(hunt.peers, run.schedule, isStrict, most) : null;
        hunt.reached += Number(isReached);
        hunt.differed += Number(differs);
        hunt.events += (ended ?? run).events;
        hunt.foundBy = ended?.foundBy ?? null;
      }
    }
    return hunts.map(({ foundBy, events, reached, differed }) => ({
      foundBy,
      events,
      reached,
      differed,
    }));
  }

  private begin(mutant: Mutant, isAudited: boolean): MutantTrial {
    const hunt = { mutant, foundBy: null, events: 0, reached: 0, differed: 0 };
    try {
      const own = this.board.raftsOf(mutant);
      const rafts = own === null ? this.rafts : this.fuelled(own);
      return { ...hunt, rafts, peers: peersOf(isAudited ? each(rafts, audited) : rafts) };
    } catch {
      return { ...hunt, rafts: this.rafts, peers: {}, foundBy: 'an error' };
    }
  }

  /**
   * Returns the mutants whose behavior differs from the tape. Mutants that rarely differ are tried
   * together and then bisected. If one masks another, the score can only be too low, because only a
   * run with a single mutant counts as finding it.
   */
  private differing(hunts: readonly MutantTrial[], tape: Tape): readonly MutantTrial[] {
    const among = (some: readonly MutantTrial[]): readonly MutantTrial[] => {
      this.board.switchTo(some.map(({ mutant }) => mutant));
      if (some.length === 0 || tape.fits(some[0]!.rafts)) return [];
      const half = some.length >> 1;
      return half === 0 ? some : [...among(some.slice(0, half)), ...among(some.slice(half))];
    };
    const quiet = hunts.filter(
      ({ rafts, reached, differed }) => rafts === this.rafts && 10 * (differed + 1) < reached,
    );
    return [
      ...among(quiet),
      ...hunts.flatMap((hunt) => (quiet.includes(hunt) ? [] : among([hunt]))),
    ];
  }

  private fuelled(rafts: Rafts): Rafts {
    const { board } = this;
    return each(rafts, (peer): RaftPeer => ({
      ...peer,
      init: (config, durable) => (board.refuel(), peer.init(config, durable)),
      step: (config, state, input) => (board.refuel(), peer.step(config, state, input)),
    }));
  }
}

function each<P>(
  rafts: Rafts,
  change: (peer: RaftPeer, name: keyof Rafts) => P,
): Record<keyof Rafts, P> {
  return {
    raft: change(rafts.raft, 'raft'),
    modernRaft: change(rafts.modernRaft, 'modernRaft'),
    guardedRaft: change(rafts.guardedRaft, 'guardedRaft'),
  };
}

function peersOf({
  raft,
  modernRaft,
  guardedRaft,
}: Record<keyof Rafts, Peer>): Record<ScenarioName, Peer> {
  const [plain, modern] = [withClients(raft), withClients(modernRaft)];
  return {
    modern,
    portfolio: plain,
    'modern-chaos': modern,
    chaos: plain,
    'lease-guard': withClients(withUnevenLeases(guardedRaft)),
    'rolling-upgrade': upgrading(raft, modernRaft),
    partial: modern,
  };
}

function play(
  peers: Record<string, Peer>,
  schedule: Schedule,
  strict: boolean,
  most = Infinity,
): Pick<Outcome, 'foundBy' | 'events'> {
  try {
    const simulation = simulate({ peer: peers[schedule.scenario]!, ...schedule, strict });
    simulation.runTo(most);
    const { violation, limit, position } = simulation;
    return { foundBy: violation?.property ?? (limit && 'a limit'), events: position };
  } catch {
    return { foundBy: 'an error', events: 0 };
  }
}
