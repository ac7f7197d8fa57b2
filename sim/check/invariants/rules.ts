/**
 * Selects the rules for a run: all except those that the run leaves out, and the bookkeeping rules that its peer does not
 * opt into. A breach that makes a run impossible to continue always ends it (see ../contract.ts), so Peer Contract is not a
 * rule that can be named here.
 */
import type { OptionalInput, Service, Storage } from '../../../contract/index.ts';
import { describeValue, didYouMean, RaftSimError } from '../../../lib/errors.ts';
import type { RuleChoice } from '../../schedule/config.ts';
import type { Checker } from '../checker.ts';
import type { Unwatched } from '../unwatched.ts';
import { effectConsistency } from '../contract.ts';
import type { Invariant } from '../invariant.ts';
import { livenessAfterHeal } from '../liveness/breaches.ts';
import { economyAfterHeal } from '../liveness/economy.ts';
import type { Property } from '../violation.ts';
import { allInvariants } from './index.ts';
import { AUDIT_CHECKS, LAB_CHECKS } from '../external-checks.ts';
import { argumentsOf } from '../../../lib/arguments.ts';

/** What watches a run. */
export interface RuleSet {
  readonly invariants: readonly Invariant[];
  /** The rules that are not checked, including those that are not invariants. */
  readonly unwatched: readonly Unwatched[];
}

/** The parts of a peer that decide its rules; see `CompletePeer`. */
export interface Judged {
  readonly name: string;
  readonly rules: readonly string[];
  readonly makesClaims: boolean;
  readonly inputs: readonly OptionalInput[];
  readonly storage: Storage | undefined;
  readonly service: Service | undefined;
  readonly isAudited?: boolean | undefined;
}

/** Every rule that can be left out or asked for. */
export function allRules(): readonly Property[] {
  return [...allInvariants, effectConsistency, livenessAfterHeal, economyAfterHeal];
}

/** The names that `without` and `with` accept: every check but Peer Contract. */
export function optionalCheckNames(): readonly string[] {
  const names = allRules().map(({ name }) => name);
  return [...names, ...Object.keys(AUDIT_CHECKS), ...Object.keys(LAB_CHECKS)];
}

/** Cached by the chosen names: most runs share their rules, and checkers cache their hooks by list. */
const known = new Map<string, RuleSet>();
let knownInvariants = allInvariants;

/**
 * The rules for a run of `peer` with this configuration. Throws RaftSimError E_SCHEMA if either names one that does not
 * exist.
 */
export function rulesFor(choice: RuleChoice, peer: Judged): RuleSet {
  argumentsOf('rulesFor').object('choice', choice).object('peer', peer, 'rules', 'inputs');
  if (knownInvariants !== allInvariants) known.clear();
  knownInvariants = allInvariants;
  const { checks = '', without = [], with: asked = [] } = choice;
  const { rules: own, makesClaims, inputs, storage } = peer;
  const serves = peer.service !== undefined;
  const key = JSON.stringify([checks, without, asked, own, makesClaims, inputs, storage, serves]);
  let rules = known.get(key);
  if (rules === undefined) {
    requireRules(choice, own, peer.name);
    rules = choose(choice, peer);
    known.set(key, rules);
  }
  return rules;
}

function choose(choice: RuleChoice, peer: Judged): RuleSet {
  const unwatched = allRules()
    .filter((rule) => isFor(rule, peer))
    .flatMap((rule): Unwatched[] => {
      const why = whyUnwatched(rule, choice, peer);
      return why === null ? [] : [{ name: rule.name, why }];
    });
  const names = new Set(unwatched.map(({ name }) => name));
  const invariants = allInvariants.filter((rule) => isFor(rule, peer) && !names.has(rule.name));
  return { invariants, unwatched };
}

/** A rule about reads is none for a peer that serves no reads. */
function isFor(
  { judges, judgesService }: Property,
  { inputs, service }: Pick<Judged, 'inputs' | 'service'>,
): boolean {
  if (judgesService === true && service === undefined) return false;
  return judges === undefined || inputs.includes(judges);
}

function whyUnwatched(
  { name, kind, bookkeeping, judgesClaims, readsDisk, readsLog }: Property,
  { checks, without = [], with: asked = [] }: RuleChoice,
  { rules, makesClaims, storage }: Judged,
): Unwatched['why'] | null {
  if (without.includes(name)) return 'left-out';
  if (judgesClaims === true && !makesClaims) return 'nothing-claimed';
  if (readsDisk === true && storage !== undefined && storage !== 'log') return 'log-in-blobs';
  if (readsLog === true && storage === 'hidden') return 'log-not-shown';
  if (asked.includes(name)) return null;
  const isPromise = kind !== 'local' && kind !== 'contract' && bookkeeping !== true;
  if (checks === 'end-to-end' && !isPromise) return 'no-promise';
  return bookkeeping === true && !rules.includes(name) ? 'not-asked-for' : null;
}

/** The rules for `peer` that `checker` did not check, whoever chose its invariants. */
export function unwatchedBy(
  { invariants, unwatched }: Checker,
  peer: Pick<Judged, 'inputs' | 'service'>,
): readonly Unwatched[] {
  const names = new Set([...invariants, ...unwatched].map(({ name }) => name));
  const others = allInvariants.filter((rule) => isFor(rule, peer) && !names.has(rule.name));
  return [...unwatched, ...others.map(({ name }): Unwatched => ({ name, why: 'not-listed' }))];
}

/** What is wrong with a choice of rules. */
export interface RulesProblem {
  /** `without[0]`. */
  readonly path: string;
  readonly found: string;
  readonly expected: string;
  readonly hint: string;
}

/** The first rule that does not exist, or that is both left out and asked for; null if the choice is valid. */
export function rulesProblem({ without = [], with: asked = [] }: RuleChoice): RulesProblem | null {
  const unknown = unknownIn('without', without) ?? unknownIn('with', asked);
  if (unknown !== null) return unknown;
  const at = asked.findIndex((name) => without.includes(name));
  if (at < 0) return null;
  const expected = 'a rule that is not left out as well';
  return { path: `with[${at}]`, found: describeValue(asked[at]), expected, hint: '' };
}

function unknownIn(
  list: string,
  given: readonly string[],
  names = optionalCheckNames(),
): RulesProblem | null {
  const at = given.findIndex((name) => !names.includes(name));
  if (at < 0) return null;
  const expected = `the name of a rule: ${names.join(', ')}`;
  const hint = didYouMean(given[at]!, names);
  return { path: `${list}[${at}]`, found: describeValue(given[at]), expected, hint };
}

function requireRules(choice: RuleChoice, own: readonly string[], peer: string): void {
  const problem = rulesProblem(choice);
  if (problem !== null) {
    throw new RaftSimError('E_SCHEMA', { source: 'the configuration', ...problem });
  }
  const ownProblem = unknownIn(
    'rules',
    own,
    allRules().map(({ name }) => name),
  );
  if (ownProblem !== null) {
    throw new RaftSimError('E_SCHEMA', { source: `the peer ${peer}`, ...ownProblem });
  }
}
