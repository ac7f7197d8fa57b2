/** `withInvariant`: attaches a user's own invariant to a peer, so that it goes wherever the peer does. */
import type { Peer } from '../contract/index.ts';
import type { ClassShown } from '../host/realm/runtime.ts';
import { argumentsOf } from '../lib/arguments.ts';
import { withMembers } from '../lib/with-members.ts';
import { Freezer } from '../lib/values/freeze.ts';
import { allChecks } from '../sim/check/invariants/catalogue.ts';
import { declareOwnName, type Checked, type StateInvariant } from '../sim/check/invariants/own.ts';
import { checkPeer } from '../sim/peer/check-peer.ts';
import { thrownAt } from '../sim/peer/thrown.ts';

// oxlint-disable-next-line typescript/no-explicit-any -- any state, message and input types
type AnyPeer = Peer<any, any, any>;

/** What an invariant sees of a server: the state `S` of a pure peer, or what a hosted class shows. */
export type VisibleState<S> = unknown extends S ? S : object extends S ? ClassShown : S;

type StateOf<P extends AnyPeer> = VisibleState<Parameters<P['view']>[0]>;

type ServiceStateOf<P> = P extends { readonly service: { readonly initial: infer T } }
  ? T
  : unknown;

/**
 * Returns `peer` with one more invariant. Every command and function that runs the result checks it in
 * addition to the built-in ones, and shrinks and reports its violations like any other.
 *
 * For a hosted class, the state is the result of its adapter's `show`, with any further members that this
 * returns. Annotate the parameter to type those. They may be live objects, so `remember` must copy them.
 *
 * `context.service` has the type of the service's `initial`. Annotate the context if a `replica` has another.
 *
 * Throws RaftSimError E_USAGE if the rule is invalid, its name is taken or the peer is another kind of
 * adapter, and E_SCHEMA for an invalid peer. A run throws E_INVARIANT if `holds` or `remember` throws,
 * or if `holds` returns no boolean.
 *
 * @example
 * const checked = withInvariant(raft, {
 *   name: 'Stable Within Log',
 *   holds: (state) => state.stable <= state.log.length,
 * });
 */
export function withInvariant<
  P extends AnyPeer,
  Remembered = undefined,
  S extends StateOf<P> = StateOf<P>,
  Replica = ServiceStateOf<P>,
>(peer: P, rule: StateInvariant<S, Remembered, Replica>): P {
  const source = 'withInvariant';
  const { ownInvariants = [], adapterTraits } = checkPeer(peer, source, 'peer') as Peer & Checked;
  const check = argumentsOf(source).object('rule', rule).text('name', rule.name);
  const showsState = adapterTraits === undefined || adapterTraits.shownBy !== undefined;
  check.that(
    'peer',
    peer.name,
    showsState,
    'a pure peer or a hosted class, whose states can be read',
  );
  check.function('holds', rule.holds);
  check.known(rule, ['name', 'statement', 'holds', 'memory', 'remember']);
  const { name, statement = '', remember } = rule;
  const isFree = name.trim() !== '' && !allChecks(peer).some((each) => each.name === name);
  check.that('name', name, isFree, 'a name that no other check has');
  check.text('statement', statement);
  if (remember !== undefined || rule.memory !== undefined) check.function('remember', remember);
  // All runs share the initial memory, so a change would leak from one into the next.
  const refusal = 'the memory is read-only; return a changed copy from `remember`';
  new Freezer(() => new TypeError(refusal)).freeze(rule.memory);
  declareOwnName(name);
  const made = new Error(source);
  const own = {
    rule: rule as StateInvariant<unknown, unknown>,
    source: () => /[^/\\]+:[0-9]+(?=:[0-9]+$)/.exec(thrownAt(made))?.[0] ?? 'your invariant',
    visible: adapterTraits?.shownBy ?? ((state: unknown) => state),
  };
  return withMembers(peer as Checked, { ownInvariants: [...ownInvariants, own] }) as P;
}
