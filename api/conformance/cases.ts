/** The conformance suite as a list of cases, and its outcome as a table. */
import { majorityOf, type Peer, type PeerMessage } from '../../contract/index.ts';
import { argumentsOf } from '../../lib/arguments.ts';
import { describeValue, didYouMean, RaftSimError, printable } from '../../lib/errors.ts';
import { completePeer } from '../../sim/peer/complete-peer.ts';
import { serverIds } from '../../sim/schedule/bootstrap.ts';
import { contractCases } from '../cluster/index.ts';
import { SafetyViolation } from '../property/failure.ts';
import { FactCluster, Nonconformity, NotReached } from './facts/fact-cluster.ts';
import { FACTS, type Fact } from './facts/index.ts';
import { whatIsMissing, type Feature } from './facts/features.ts';
import { mayBeDisrupted, play, SCENARIOS } from './scenarios.ts';

/**
 * The kind of a case. `contract`: the contract between any peer and the simulator. `facts`: what a
 * Raft does in one situation. `scenarios`: recovery from faults under load.
 */
export type Tier = 'contract' | 'facts' | 'scenarios';

export interface ConformanceOptions {
  /**
   * The cases that the peer is known to fail, by title, each with the reason. Such a case fails
   * once the peer passes it, which keeps the list accurate.
   */
  readonly deviations?: Readonly<Record<string, string>>;
  /**
   * Features that the peer declares but lacks. A WebAssembly module, for example, has a fixed list
   * of message kinds.
   */
  readonly lacks?: readonly Feature[];
}

export interface ConformanceCase {
  /** The test name: the title and its source, prefixed with `deviates` or `missing` if so. */
  readonly name: string;
  /** What every Raft does. */
  readonly title: string;
  readonly tier: Tier;
  /** The citation: `Raft` is the paper, `Dissertation` is Ongaro's. */
  readonly source: string;
  /** The features required besides elections and a log. */
  readonly needs: readonly Feature[];
  /**
   * The expected outcome. `missing`: nothing is checked, because the peer lacks a feature or its
   * design never reaches the situation.
   */
  readonly expected: 'passes' | 'deviates' | 'missing';
  /** The missing feature or the reason for the deviation. Empty if the case should pass. */
  readonly why: string;
  /**
   * Throws if the peer fails the case, or passes it despite a deviation. A missing case checks
   * nothing; as a test function of Vitest or node:test, it skips its test.
   */
  readonly check: () => void;
}

interface Claim extends Omit<ConformanceCase, 'name' | 'expected' | 'why'> {
  /** Tries to set up the situation. Returns what the peer lacks for it, or null. */
  readonly probe?: () => string | null;
}

/**
 * Facts run on a scripted cluster, which has no clock, finds timers by their meaning, and proposes
 * commands of its own.
 */
const SCRIPTED: readonly Feature[] = ['time by order', 'timers by meaning', 'any command'];

/**
 * The Raft conformance suite for `peer`, as cases for any test runner. Throws RaftSimError: E_SCHEMA
 * if `peer` is not a peer, E_USAGE if a deviation names no checked case.
 *
 * To run them as tests, use {@link testConformance}, which skips missing cases in Jest too.
 */
export function conformanceCases<S, M extends PeerMessage>(
  peer: Peer<S, M>,
  options: ConformanceOptions = {},
): readonly ConformanceCase[] {
  argumentsOf('conformance').known(options, ['deviations', 'lacks']);
  const { deviations = {}, lacks = [] } = options;
  argumentsOf('conformance')
    .object('peer', peer)
    .that('peer', peer, !('then' in peer), 'a peer, not a promise: await it first')
    .object('deviations', deviations)
    .list('lacks', lacks);
  completePeer(peer);
  // The types of its states and messages do not matter here.
  const any = peer as Peer;
  const checked: string[] = [];
  const cases = listClaims(any).map(({ probe, ...claim }) => {
    const missing = whatIsMissing(any, claim.needs, lacks);
    if (missing !== null) return missingCase(claim, missing);
    checked.push(claim.title);
    const reason = deviations[claim.title];
    const applicable = reason === undefined ? plainCase(claim) : deviatingCase(claim, reason);
    return probe === undefined ? applicable : probedCase(applicable, claim, probe);
  });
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

function listClaims(peer: Peer): readonly Claim[] {
  return [
    ...contractCases(peer).map((rule): Claim => {
      const check = (): void => rule.check();
      return { title: rule.name, tier: 'contract', source: 'the contract', needs: [], check };
    }),
    ...FACTS.map((fact): Claim => {
      const { name, source, needs = [] } = fact;
      const claim = { title: name, tier: 'facts', source, needs: [...SCRIPTED, ...needs] } as const;
      const check = (): void => withPatience((isPatient) => playFact(peer, fact, isPatient));
      if (!hasMajorities(peer, fact)) return { ...claim, check, probe: () => NEEDS_MAJORITIES };
      if (lacksLearners(peer, fact)) return { ...claim, check, probe: () => 'needs learners' };
      if (fact.mayMiss !== true) return { ...claim, check };
      const attempt = (): void =>
        withPatience((isPatient) => reach(new FactCluster(peer, fact.cluster, isPatient), fact));
      return { ...claim, check, probe: () => whyUnreached(attempt) };
    }),
    ...SCENARIOS.map((scenario): Claim => {
      const { name, source, needs = [] } = scenario;
      const check = (): void => play(peer, scenario);
      const claim = { title: name, tier: 'scenarios', source, needs, check } as const;
      if (!mayBeDisrupted(peer, scenario)) return claim;
      return { ...claim, probe: () => whyUnreached(check) };
    }),
  ];
}

const NEEDS_MAJORITIES = 'needs a `commitQuorum` that is a majority';

/** Whether the peer's quorums are the majorities that the script of a fact counts on. */
function hasMajorities(peer: Peer, { cluster, needs = [] }: Fact): boolean {
  const { servers = 3 } = cluster ?? {};
  const sizes = needs.includes('reconfigure') ? serverIds(servers) : [servers];
  return sizes.every(
    (size) => (peer.commitQuorum?.(size) ?? majorityOf(size)) === majorityOf(size),
  );
}

function lacksLearners({ learners }: Peer, { cluster }: Fact): boolean {
  return learners === false && (cluster?.bootstrap?.learners.length ?? 0) > 0;
}

/** A peer that misses an expectation may be waiting for a timer without a meaning, so it gets a second attempt. */
function withPatience(attempt: (isPatient: boolean) => void): void {
  try {
    attempt(false);
  } catch (error) {
    if (!(error instanceof Nonconformity || error instanceof RaftSimError)) throw error;
    attempt(true);
  }
}

/** Throws if the peer contradicts the fact, or if the fact has missed its subject. */
function playFact(peer: Peer, fact: Fact, isPatient: boolean): void {
  const cluster = new FactCluster(peer, fact.cluster, isPatient);
  try {
    reach(cluster, fact);
  } catch (error) {
    if (!(error instanceof NotReached)) throw error;
    cluster.expect(false, `the situation of this case, which ${error.message}`);
  }
}

function reach(cluster: FactCluster, fact: Fact): void {
  fact.play(cluster);
  cluster.requireHeld();
  if (fact.needs?.includes('pre-vote') === true) cluster.requireSent('pre-vote request');
}

function whyUnreached(attempt: () => void): string | null {
  try {
    attempt();
    return null;
  } catch (error) {
    // The case itself reports any other error.
    return error instanceof NotReached ? error.message : null;
  }
}

/**
 * A case that is missing if `probe` says so. Jest cannot skip a test that has started, so the probe
 * runs as soon as anything that depends on it is read.
 */
function probedCase(
  applicable: ConformanceCase,
  claim: Claim,
  probe: () => string | null,
): ConformanceCase {
  let known: ConformanceCase | undefined;
  const probed = (): ConformanceCase => {
    if (known !== undefined) return known;
    const missing = probe();
    return (known = missing === null ? applicable : missingCase(claim, missing));
  };
  return {
    ...applicable,
    get name() {
      return probed().name;
    },
    get expected() {
      return probed().expected;
    },
    get why() {
      return probed().why;
    },
    get check() {
      return probed().check;
    },
  };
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

export interface ConformanceOutcome extends Pick<ConformanceCase, 'title' | 'tier' | 'source'> {
  readonly outcome: 'passes' | 'deviates' | 'missing' | 'fails';
  /** The reason for a deviation, the missing feature, or the error. Empty if the case passes. */
  readonly why: string;
}

/**
 * Checks all cases and returns how each ended.
 *
 * A scripted case has no clock. If the peer misses its expectation, the case is repeated with the timers
 * that have no meaning. Those of up to 5 ms fire whenever the cluster settles. Longer ones, such as the
 * timeout of a lost call, fire if 40 heartbeats have not brought every follower up to date.
 *
 * The cases allow for the peer's declared design. One that needs something which the peer does not declare
 * or never does has the outcome `missing`. A case is also skipped if it loses or repeats a single message
 * and the peer is written for TCP, or if it tests something optional, such as obeying `maxInflight`, that
 * the peer does not do.
 *
 * @example
 * console.log(printConformance(checkConformance(mine)));
 */
export function checkConformance<S, M extends PeerMessage>(
  peer: Peer<S, M>,
  options: ConformanceOptions = {},
): readonly ConformanceOutcome[] {
  return conformanceCases(peer, options).map((each) => {
    const { title, tier, source } = each;
    return { title, tier, source, ...checkCase(each) };
  });
}

function checkCase(each: ConformanceCase): Pick<ConformanceOutcome, 'outcome' | 'why'> {
  try {
    each.check();
    return { outcome: each.expected, why: each.why };
  } catch (error) {
    // Reading the message of a SafetyViolation would shrink its run.
    const why =
      error instanceof SafetyViolation
        ? `${error.property} violated: ${error.violation.message}`
        : String(error instanceof Error ? error.message : error).split('\n')[0]!;
    return { outcome: 'fails', why: printable(why, 300) };
  }
}

/** The outcomes as text: one line for each case, with the reason unless it passes, then totals. */
export function printConformance(outcomes: readonly ConformanceOutcome[]): string {
  argumentsOf('printConformance').list('outcomes', outcomes);
  const width = Math.max(0, ...outcomes.map(({ source }) => source.length));
  const rows = outcomes.map(({ outcome, source, title, why }) => {
    const reason = why === '' ? '' : ` (${why})`;
    return `${outcome.padEnd(8)}  ${source.padEnd(width)}  ${title}${reason}`;
  });
  const totals = (['passes', 'deviates', 'missing', 'fails'] as const).map(
    (each) => `${outcomes.filter(({ outcome }) => outcome === each).length} ${each}`,
  );
  return [...rows, totals.join(', ')].join('\n');
}
