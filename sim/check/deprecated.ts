/** Adapts invariants whose hooks return a sentence, and other code that reports one. */
import { NONE, type PeerId } from '../../contract/peer.ts';
import { peerContract } from './contract.ts';
import { peerName } from './explain.ts';
import type { Breaches, Finding } from './finding.ts';
import type { Invariant } from './invariant.ts';
import { violationOf, type Violation } from './violation.ts';
import type { Envelope } from '../node/envelope.ts';

type Hook = (...args: readonly unknown[]) => unknown;

const HOOKS = [
  'onStep',
  'onElected',
  'onAppend',
  'onLeaderWrite',
  'onCommit',
  'onFirstCommit',
  'onApply',
  'onVote',
  'onSend',
  'onMatch',
  'onSnapshot',
  'onRestart',
] as const;

const SENTENCES: Breaches = { violated: { words: (facts) => String(facts['message']) } };

const sentence = (message: string): Finding => ({ code: 'violated', facts: { message } });

/** The violation of the peer's contract that `what` describes, such as `has lost its log`. */
export function blamedFor(peer: PeerId, what: string): Violation {
  const message = peer === NONE ? what : `${peerName(peer)} ${what}`;
  return violationOf({ ...peerContract, breaches: SENTENCES }, peer, sentence(message));
}

/** Checkers cache their hooks by the identity of the list. */
const upgraded = new WeakMap<readonly Invariant[], readonly Invariant[]>();

/** Returns the list itself unless an invariant in it needs the adapter. `known` has the built-in ones. */
export function upgradeInvariants(
  invariants: readonly Invariant[],
  known: readonly Invariant[],
): readonly Invariant[] {
  const upgradeAll = (): Invariant[] => invariants.map((each) => upgrade(each, known));
  if (invariants.some(({ breaches }) => breaches === undefined)) return upgradeAll();
  if (!upgraded.has(invariants)) {
    const list = upgradeAll();
    upgraded.set(invariants, list.every((each, at) => each === invariants[at]) ? invariants : list);
  }
  return upgraded.get(invariants)!;
}

/**
 * An old invariant declares no `breaches`, unless it is a spread copy of a built-in one. It may also
 * borrow a built-in hook, or return what one has found.
 */
function upgrade(invariant: Invariant, known: readonly Invariant[]): Invariant {
  const isCopy = invariant.breaches !== undefined;
  const original = known.find(({ breaches }) => breaches === invariant.breaches);
  if (isCopy && (original === undefined || original === invariant)) return invariant;
  const hooks: Record<string, Hook> = {};
  for (const name of HOOKS) {
    const hook = invariant[name] as Hook | undefined;
    if (hook === undefined || (isCopy && hook === original![name])) continue;
    const lender = known.find((each) => each.breaches && each[name] === hook);
    hooks[name] = (...args): unknown => {
      const isCurrent = isCopy || lender !== undefined;
      const result = hook.apply(invariant, isCurrent ? [...args] : formerArguments(name, args));
      if (typeof result === 'string') return sentence(result);
      if (isCopy || result == null) return result;
      const { code, facts } = result as Finding;
      const finder = lender ?? known.find((each) => each[name] && each.breaches?.[code]);
      return finder === undefined ? result : sentence(finder.breaches[code]!.words(facts));
    };
  }
  if (isCopy && Object.keys(hooks).length === 0) return invariant;
  return { ...invariant, ...hooks, breaches: { ...SENTENCES, ...invariant.breaches } };
}

function formerArguments(hook: string, args: readonly unknown[]): unknown[] {
  const [world, node] = args;
  if (hook === 'onVote') {
    const { message, vote } = args[4] as Envelope;
    return [world, node, message, vote];
  }
  if (hook === 'onSend') {
    const { to, message, vote } = args[2] as Envelope;
    return [world, node, to, message, vote, args[3]];
  }
  return [...args];
}
