/** Adapts invariants that declare no `breaches` and whose hooks return a sentence. */
import type { Finding } from './finding.ts';
import type { Invariant } from './invariant.ts';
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

/** Returns the list itself unless an invariant in it needs the adapter. */
export function upgradeInvariants(invariants: readonly Invariant[]): readonly Invariant[] {
  if (invariants.every(isCurrent)) return invariants;
  return invariants.map((each) => (isCurrent(each) ? each : upgrade(each)));
}

function isCurrent({ breaches }: Invariant): boolean {
  return breaches !== undefined;
}

function upgrade(invariant: Invariant): Invariant {
  const hooks: Record<string, Hook> = {};
  for (const name of HOOKS) {
    const hook = invariant[name] as Hook | undefined;
    if (hook === undefined) continue;
    hooks[name] = (...args): unknown => {
      const result = hook.apply(invariant, formerArguments(name, args));
      if (typeof result !== 'string') return result;
      return { code: 'violated', facts: { message: result } } satisfies Finding;
    };
  }
  return {
    ...invariant,
    ...hooks,
    breaches: { violated: { words: (facts) => String(facts['message']) } },
  };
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
