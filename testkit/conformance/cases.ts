/** The suite as data: each case says what it claims, where the literature does, and how to check it. */
import type { Peer, PeerMessage } from '../../contract/index.ts';
import { describeValue, didYouMean, RaftSimError } from '../../lib/errors.ts';
import { contractCases } from '../cluster/index.ts';
import { DrivenCluster } from './driven/driven-cluster.ts';
import { FACTS } from './facts/index.ts';
import { whatIsMissing, type Feature } from './driven/features.ts';
import { play, SCENARIOS } from './scenarios/index.ts';
import { argumentsOf } from '../../lib/arguments.ts';

/**
 * What a case is about. `contract`: the rules between any peer and the simulator. `facts`: what a Raft does in one situation.
 * `scenarios`: a cluster under load and faults, which has to come back.
 */
export type Tier = 'contract' | 'facts' | 'scenarios';

export interface ConformanceOptions {
  /**
   * Where the peer differs, on purpose or for now: the title of a case, and the reason. Such a case fails as soon as the peer
   * passes it, so the list stays true.
   */
  readonly deviations?: Readonly<Record<string, string>>;
  /** What the peer lacks although it declares it, as a WebAssembly module does whose kinds of message are given. */
  readonly lacks?: readonly Feature[];
}

export interface ConformanceCase {
  /** For test runners: the title and its source, behind `deviates` or `missing` where that is so. */
  readonly name: string;
  /** What every Raft does. */
  readonly title: string;
  readonly tier: Tier;
  /** Where that is said: `Raft` is the paper, `Dissertation` Ongaro's. */
  readonly source: string;
  /** What a peer must have for it, besides elections and a log. */
  readonly needs: readonly Feature[];
  /** How it is to end. `missing`: the peer lacks what it needs, so nothing is checked. */
  readonly expected: 'passes' | 'deviates' | 'missing';
  /** Why it is not to pass: what it needs, or the reason of the deviation. Empty if it is. */
  readonly why: string;
  /**
   * Throws if the peer does otherwise, or if it passes in spite of a deviation. A missing case
   * checks nothing; as a test function of Vitest or node:test, it skips its test.
   */
  readonly check: () => void;
}

type Claim = Omit<ConformanceCase, 'name' | 'expected' | 'why'>;

/** Facts are driven by hand, one event after the other. */
const BY_HAND: readonly Feature[] = ['time by order', 'timers by meaning'];

/**
 * How far `peer` is a Raft, as cases for any test runner. Throws RaftSimError E_USAGE if a deviation is none of a case that is
 * checked.
 *
 * To run them as tests use {@link testConformance}, which skips missing cases in Jest too.
 */
export function conformanceCases<S, M extends PeerMessage>(
  peer: Peer<S, M>,
  { deviations = {}, lacks = [] }: ConformanceOptions = {},
): readonly ConformanceCase[] {
  argumentsOf('conformanceCases')
    .object('peer', peer)
    .object('deviations', deviations)
    .list('lacks', lacks);
  // What it is made of does not matter here.
  const any = peer as Peer;
  const cases = claimsOf(any).map((claim) => {
    const missing = whatIsMissing(any, claim.needs, lacks);
    if (missing !== null) return missingCase(claim, missing);
    const reason = deviations[claim.title];
    return reason === undefined ? plainCase(claim) : deviatingCase(claim, reason);
  });
  const checked = cases.filter(({ expected }) => expected !== 'missing').map(({ title }) => title);
  for (const title of Object.keys(deviations)) {
    if (checked.includes(title)) continue;
    throw new RaftSimError('E_USAGE', {
      source: 'deviations',
      found: describeValue(title),
      expected: `the title of a case that is checked for ${peer.name}`,
      hint: didYouMean(title, checked),
    });
  }
  return cases;
}

/** The `test` function of Jest, Vitest or node:test. */
export interface TestFunction {
  (name: string, body: () => void): unknown;
  skip(name: string, body: () => void): unknown;
}

/**
 * Registers one test for each case. A case that does not apply to `peer` is reported as skipped,
 * with the reason in its name. Throws RaftSimError E_USAGE if a deviation names no checked case.
 *
 * @example
 * testConformance(test, mine);
 */
export function testConformance<S, M extends PeerMessage>(
  register: TestFunction,
  peer: Peer<S, M>,
  options: ConformanceOptions = {},
): void {
  argumentsOf('testConformance').function('register', register);
  for (const { name, expected, check } of conformanceCases(peer, options)) {
    if (expected === 'missing') register.skip(name, check);
    else register(name, check);
  }
}

function claimsOf(peer: Peer): readonly Claim[] {
  return [
    ...contractCases(peer).map((rule): Claim => {
      const check = (): void => rule.check();
      return { title: rule.name, tier: 'contract', source: 'the contract', needs: [], check };
    }),
    ...FACTS.map((fact): Claim => {
      const { name, source, needs = [] } = fact;
      const check = (): void => fact.play(new DrivenCluster(peer, fact.cluster));
      return { title: name, tier: 'facts', source, needs: [...BY_HAND, ...needs], check };
    }),
    ...SCENARIOS.map((scenario): Claim => {
      const { name, source, needs = [] } = scenario;
      return { title: name, tier: 'scenarios', source, needs, check: () => play(peer, scenario) };
    }),
  ];
}

function plainCase(claim: Claim): ConformanceCase {
  return { ...claim, name: `${claim.title} (${claim.source})`, expected: 'passes', why: '' };
}

function missingCase(claim: Claim, why: string): ConformanceCase {
  const plain = plainCase(claim);
  const name = `missing, ${why}: ${plain.name}`;
  return { ...plain, name, expected: 'missing', why, check: skipTest };
}

/**
 * Vitest and node:test pass a context that can skip the running test. This is a rest parameter
 * because Jest would take a declared one for a `done` callback and wait for it.
 */
function skipTest(...[context]: readonly ({ readonly skip?: unknown } | undefined)[]): void {
  if (typeof context?.skip === 'function') context.skip();
}

function deviatingCase(claim: Claim, why: string): ConformanceCase {
  const plain = plainCase(claim);
  const name = `deviates, ${why}: ${plain.name}`;
  const check = (): void => expectFailure(claim);
  return { ...plain, name, expected: 'deviates', why, check };
}

function expectFailure({ title, check }: Claim): void {
  try {
    check();
  } catch {
    return;
  }
  throw new Error(`the peer passes "${title}": remove it from the deviations`);
}
