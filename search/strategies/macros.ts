/**
 * The macro walk mixes random moves with macros, which are meaningful sequences in Raft: elect a
 * server with chosen voters, replicate to chosen followers, compact entries that a follower still
 * needs, deliver an old message. Uniform walks rarely reach a bug that needs several successive
 * leaders. Netrix (Dragoi et al., VMCAI 2024) guides walks with similar filters, which the user
 * writes; here they are generated randomly.
 *
 * A walker may read roles, terms and logs, which a real adversary could not. It makes only moves
 * that a network or an operator could make.
 */
import type { PeerId, PeerMessage } from '../../contract/peer.ts';
import { Sequence, threshold } from '../../sim/random/choose.ts';
import type { SimEvent } from '../../sim/node/events.ts';
import type { Dice } from '../../sim/scheduler/walk/dice.ts';
import type { Moves } from '../../sim/scheduler/walk/moves.ts';
import { registerWalker, type Walker } from '../../sim/scheduler/walk/walker.ts';
import type { WalkerPlan } from '../../sim/schedule/schedule.ts';
import { burst, Director, type Habits } from './macros/director.ts';
import { bounce, calm, late, listener } from './macros/disorder.ts';
import { comeback, duel, reign, unfit } from './macros/elections.ts';
import {
  isOperable,
  operate,
  OPERATES_ONE_IN,
  isReadable,
  read,
  READS_ONE_IN,
  retry,
} from './macros/clients.ts';
import { compact, hasty, overtake, relapse, replicate, revenant } from './macros/replications.ts';
import { Script, type ScriptHabits, type Step } from './macros/script.ts';
import type { Strategy } from './strategy.ts';
import { BASE_PLAN, UniformWalker, type UniformPlan } from './uniform.ts';
import { drawWorld, walkOf } from './world.ts';
import { serverIds } from '../../sim/schedule/bootstrap.ts';

interface Macro {
  /** The relative frequency of the macro in walks without a theme. */
  readonly weight: number;
  /**
   * One execution in this many is followed by {@link unfit} to expose any damage. 0 means never.
   */
  readonly exposedOneIn: number;
  steps<S, M extends PeerMessage>(director: Director<S, M>): Step[];
}

const MACROS = {
  reign: { weight: 6, exposedOneIn: 8, steps: reign },
  unfit: { weight: 2, exposedOneIn: 0, steps: unfit },
  duel: { weight: 2, exposedOneIn: 0, steps: duel },
  comeback: { weight: 2, exposedOneIn: 2, steps: comeback },
  revenant: { weight: 2, exposedOneIn: 2, steps: revenant },
  replicate: { weight: 4, exposedOneIn: 8, steps: (director) => replicate(director) },
  hasty: { weight: 1, exposedOneIn: 1, steps: hasty },
  relapse: { weight: 1, exposedOneIn: 1, steps: relapse },
  retry: { weight: 1, exposedOneIn: 0, steps: retry },
  burst: { weight: 1, exposedOneIn: 0, steps: someBurst },
  bounce: { weight: 2, exposedOneIn: 3, steps: bounce },
  compact: { weight: 2, exposedOneIn: 3, steps: compact },
  overtake: { weight: 1, exposedOneIn: 3, steps: overtake },
  late: { weight: 2, exposedOneIn: 3, steps: (director) => late(director, listener(director)) },
  calm: { weight: 1, exposedOneIn: 0, steps: calm },
} as const satisfies Readonly<Record<string, Macro>>;

type MacroName = keyof typeof MACROS;

const MACRO_NAMES = Object.keys(MACROS) as readonly MacroName[];
const MACRO_LIST: readonly Macro[] = Object.values(MACROS);

/** Each walk has a theme, which multiplies the weights of some macros, as in swarm testing. */
const THEMES: readonly Partial<Record<MacroName, number>>[] = [
  {},
  {},
  { duel: 4 },
  { comeback: 3, revenant: 4, late: 3 },
  { compact: 4, overtake: 4 },
  { bounce: 4 },
];

/** The weights of the macros under each theme, in the order of MACRO_NAMES. */
const WEIGHTS: readonly (readonly number[])[] = THEMES.map((theme) =>
  MACRO_NAMES.map((name) => MACROS[name].weight * (theme[name] ?? 1)),
);

function someBurst(director: Director): Step[] {
  return burst(director.someLeader() || director.anyone(), 1 + director.dice.below(4));
}

/** The parameters of one walk. Serializable as JSON. */
export interface MacroPlan extends WalkerPlan, Habits, ScriptHabits {
  readonly kind: 'macros';
  readonly base: UniformPlan;
  /** In the order of MACRO_NAMES. */
  readonly weights: readonly number[];
  /** The probability of starting a macro when none is running, instead of a random move. */
  readonly macroPpm: number;
  /** The probability that a random move interrupts a macro between two steps. */
  readonly asidePpm: number;
}

export const macros: Strategy = {
  name: 'macros',
  description: 'a walk guided toward elections, replication and compaction',
  faults: ['crash', 'write-lost', 'write-torn', 'lost-for-good'],
  draw: (seed, peers) => {
    const draw = new Sequence(seed, 'macros');
    const servers: PeerId[] = draw.shuffle(serverIds(peers));
    const weights = draw.pick(WEIGHTS);
    const plan: MacroPlan = {
      kind: 'macros',
      base: BASE_PLAN,
      weights,
      macroPpm: draw.pick([100_000, 300_000, 900_000]),
      asidePpm: draw.pick([0, 50_000, 150_000]),
      stalePpm: draw.pick([0, 100_000, 400_000]),
      unansweredPpm: draw.pick([0, 200_000, 500_000]),
      unwrittenPpm: draw.pick([0, 100_000, 300_000]),
      unappliedPpm: draw.pick([0, 0, 800_000]),
      capturePpm: draw.pick([0, 50_000, 250_000]),
      cast: servers.slice(0, 2),
    };
    return walkOf(drawWorld(seed, peers), plan);
  },
};

/** After this many macros in a row with nothing to do, the walk makes a random move. */
const TRIES = 10;

export class MacroWalker implements Walker {
  private readonly plan: MacroPlan;
  private readonly dice: Dice;
  private readonly base: UniformWalker;
  private readonly script: Script;
  private readonly total: number;
  private readonly macroLimit: number;
  private readonly asideLimit: number;
  /** Whether {@link unfit} follows the current macro. */
  private exposes = false;

  constructor(plan: MacroPlan, dice: Dice) {
    this.plan = plan;
    this.dice = dice;
    this.base = new UniformWalker(plan.base, dice);
    this.script = new Script(dice, plan);
    this.total = plan.weights.reduce((sum, weight) => sum + weight, 0);
    this.macroLimit = this.total === 0 ? 0 : threshold(plan.macroPpm);
    this.asideLimit = threshold(plan.asidePpm);
  }

  next<S, M extends PeerMessage>(moves: Moves<S, M>): SimEvent | null {
    const { dice, script } = this;
    for (let tries = 0; tries < TRIES; tries++) {
      if (!script.isEmpty && dice.happens(this.asideLimit)) break;
      const event = script.next(moves);
      if (event !== null) return event;
      if (!this.exposes && !dice.happens(this.macroLimit)) break;
      this.begin(new Director(moves, dice, this.plan));
    }
    return this.base.next(moves);
  }

  private begin<S, M extends PeerMessage>(director: Director<S, M>): void {
    const { dice, script, plan } = this;
    if (this.exposes) {
      this.exposes = false;
      script.add(unfit(director));
      return;
    }
    if (isOperable(director) && director.oneIn(OPERATES_ONE_IN)) {
      script.add(operate(director));
      return;
    }
    if (isReadable(director) && director.oneIn(READS_ONE_IN)) {
      script.add(read(director));
      return;
    }
    const macro = MACRO_LIST[dice.weighed(plan.weights, this.total)]!;
    script.add(macro.steps(director));
    this.exposes = macro.exposedOneIn > 0 && director.oneIn(macro.exposedOneIn);
  }

  clone(): MacroWalker {
    const copy = new MacroWalker(this.plan, this.dice.clone());
    this.script.copyInto(copy.script);
    copy.exposes = this.exposes;
    return copy;
  }
}

registerWalker<MacroPlan>('macros', (plan, dice) => new MacroWalker(plan, dice));
