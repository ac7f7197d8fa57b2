/** Explains the answer with which a history stops being linearizable. */
import type { Operation } from '../../contract/index.ts';
import { allowedAnswers } from '../../linearizability/allowed.ts';
import type { WrongAnswer } from './finding.ts';
import type { History } from './history.ts';
import { answerText } from '../../lib/values/hidden-content.ts';

/** `unexplained` is what `history.unexplained` has returned. */
export function wrongAnswerIn(history: History, unexplained: readonly Operation[]): WrongAnswer {
  const { service } = history;
  const wrong = unexplained
    .filter(({ ended }) => ended < Infinity)
    .reduce((last, each) => (each.ended > last.ended ? each : last));
  const { process: request, input, output, times } = wrong;
  // The operations that shrinking has left out also decide which answers are right.
  const name = service.part?.(input);
  const part = history.operations.filter((each) => service.part?.(each.input) === name);
  return {
    request,
    input,
    output,
    ...(times && { times }),
    ...allowedAnswers(service, part, wrong),
  };
}

/** Returns a sentence such as `c1.3 was answered false, but the model allows only true.` */
export function describeWrongAnswer(wrong: WrongAnswer): string {
  const { request, output, times, allowed, isComplete, rejectedIn } = wrong;
  const clauses: string[] = [];
  if (rejectedIn.length > 0) clauses.push(`rejects that in the state ${alternatives(rejectedIn)}`);
  if (allowed.length > 0) {
    clauses.push(`allows ${isComplete ? 'only' : 'answers such as'} ${alternatives(allowed)}`);
  }
  if (clauses.length === 0) clauses.push('cannot reconcile that with the earlier answers');
  const when = times ? ` between ${times.calledMs} and ${times.answeredMs} ms` : '';
  return `${request} was answered ${answerText(output)}${when}, but the model ${clauses.join(', and ')}.`;
}

function alternatives(values: readonly unknown[]): string {
  return values.map((each) => answerText(each)).join(' or ');
}
