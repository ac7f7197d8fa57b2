/** What it means that something was thrown in a peer's step. */
import type { PeerMessage } from '../../contract/peer.ts';
import type { StepUnderWay } from '../peer/purity-guard.ts';
import { asShapeError } from '../peer/shapes.ts';
import { describeThrown, thrownAt } from '../peer/thrown.ts';
import { violationIn } from '../check/broken-rule.ts';
import { contractViolation } from '../check/contract.ts';
import type { World } from './world.ts';

/** Reports it as a breach of the contract, or of the rule that it names. */
export function reportThrown<S, M extends PeerMessage>(
  { checker, observer }: World<S, M>,
  { peer, input: during }: StepUnderWay,
  error: unknown,
): void {
  const misshapen = asShapeError(error);
  const broken = violationIn(error);
  if (broken !== null) {
    checker.report(broken);
  } else if (misshapen === null) {
    const facts = { error: describeThrown(error), during };
    const place = thrownAt(error);
    checker.report(contractViolation(peer, { code: 'threw', facts }, place));
    observer?.onNote?.({ kind: 'threw', node: peer, error: facts.error, place });
  } else {
    const { path, found, expected } = misshapen;
    const facts = { path, found, expected, during };
    checker.report(contractViolation(peer, { code: 'returned-misshapen', facts }));
  }
}
