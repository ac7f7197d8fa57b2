/**
 * The clock bounds that peers may rely on. A run may exceed them on purpose; violations that result
 * from trusting them, as leases must, are then excused.
 */
import type { Us } from '../../contract/index.ts';
import type { SimulationConfig } from './config.ts';
import type { Fault } from './fault.ts';

/**
 * The default drift bound, which models a badly virtualised clock. Crystals stay within 200 ppm.
 */
export const DEFAULT_DRIFT_PPM = 50_000;

/** The default clock uncertainty: a pessimistic figure for a public time service. */
export const DEFAULT_UNCERTAINTY_US: Us = 10_000;

/** Returns the drift bound that peers receive as `clockDriftPpm`. */
export function driftPpmOf({ clocks }: Pick<SimulationConfig, 'clocks'>): number {
  return clocks.driftPpm ?? DEFAULT_DRIFT_PPM;
}

/**
 * Whether the schedule makes any clock exceed the drift bound: through its configured rate, through
 * skews that add up, or through a jump.
 */
export function clocksExceedDrift(config: SimulationConfig, faults: readonly Fault[]): boolean {
  const { clocks, healAtUs, peers } = config;
  if (clocks.unbounded === true) return true;
  const driftPpm = driftPpmOf(config);
  const rates = clocks.ratePpm.slice(0, peers);
  if (rates.some((ratePpm) => Math.abs(ratePpm) > driftPpm)) return true;
  const early = faults.filter(({ atUs }) => atUs < healAtUs);
  if (early.some(({ kind }) => kind === 'jump-clock')) return true;
  const skews = early.filter((fault) => fault.kind === 'skew-clock');
  return skews.some(({ node, atUs }) => {
    const ratePpm = skews
      .filter((each) => each.node === node && each.atUs <= atUs && atUs <= each.atUs + each.forUs)
      .reduce((sum, each) => sum + each.ratePpm, rates[node - 1] ?? 0);
    return Math.abs(ratePpm) > driftPpm;
  });
}
