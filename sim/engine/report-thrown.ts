/** Turns an error during a step into a violation that names whose code has failed. */
import { hasBehaviour } from '../../contract/behaviours.ts';
import type { PeerMessage } from '../../contract/peer.ts';
import { adviceIn, misapplicationIn } from '../../lib/source-locations.ts';
import { contractViolation } from '../check/contract.ts';
import { peerName } from '../check/explain.ts';
import { violationIn, type Violation } from '../check/violation.ts';
import type { StepUnderWay } from '../peer/purity-guard.ts';
import { asShapeError, findViewError } from '../peer/shapes.ts';
import { declarationBehind, describeThrown, isOwnFailure, thrownThrough } from '../peer/thrown.ts';
import type { World } from '../world/world.ts';

export function reportThrown<S, M extends PeerMessage>(
  world: World<S, M>,
  { peer, input: during }: StepUnderWay,
  error: unknown,
): void {
  const { checker, observer } = world;
  const shapeError = asShapeError(error);
  const violation = violationIn(error);
  if (violation !== null) {
    checker.report(violation);
  } else if (shapeError === null) {
    const facts = { error: describeThrown(error), during };
    const [place = '', caller] = thrownThrough(error);
    const threw = contractViolation(peer, { code: 'threw', facts, advice: adviceIn(error) }, place);
    const misapplied = misapplicationIn(error);
    const whole = { ...threw, ...(caller && { caller }), ...(misapplied && { misapplied }) };
    checker.report(withThrower(world, whole, error));
    observer?.onNote?.({ kind: 'threw', node: peer, error: facts.error, place });
  } else {
    const { path, found, expected } = shapeError;
    const facts = { path, found, expected, during };
    const advice = path.startsWith('view') && namesDeclarations(world) ? VIEW_ADVICE : undefined;
    checker.report(contractViolation(peer, { code: 'returned-misshapen', facts, advice }));
  }
}

const VIEW_ADVICE = 'Check `view` first. Servers and indices count from 1, and 0 stands for none.';

/** Whether reports may name `claims` and `view`. Those of a hosted peer are not the user's code. */
export function namesDeclarations<S, M extends PeerMessage>({
  peer,
  config,
}: World<S, M>): boolean {
  return peer.adapterTraits === undefined && hasBehaviour(config, 'namedDeclarations');
}

/** Rewords the violation if the Raft's own code has not thrown. Its facts, and so its identity, stay. */
function withThrower<S, M extends PeerMessage>(
  world: World<S, M>,
  violation: Violation,
  error: unknown,
): Violation {
  const { peer, place } = violation;
  const text = describeThrown(error);
  // The functions of a view's log are called after `view` has returned.
  const again = findViewError(world.nodes[peer]!.view);
  const isInView = again !== null && describeThrown(again.error) === text;
  const declaration = declarationBehind(error) ?? (isInView ? 'view' : undefined);
  if (declaration !== undefined && namesDeclarations(world)) {
    const message = `Check \`${declaration}\` first: for ${peerName(peer)} it threw ${text}${place ? `, at ${place}` : ''}`;
    return { ...violation, message, declaration };
  }
  if (!isOwnFailure(error) || !hasBehaviour(world.config, 'namedDeclarations')) return violation;
  const message = `raft-sim failed on a step of ${peerName(peer)} with ${text}. Check what the peer or its adapter has returned; if that is valid, this is a bug of raft-sim.`;
  return { ...violation, message };
}
