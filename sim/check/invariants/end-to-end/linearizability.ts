/**
 * Linearizability (Herlihy and Wing, 1990): what Raft is for. It looks at nothing but what clients asked for and were told, so
 * it also catches what no rule about logs can: a service that does a repeated request twice, or forgets what it has answered.
 */
import type { Operation, Service } from '../../../../contract/index.ts';
import { drawLanes } from '../../../../linearizability/lanes.ts';
import { describeOperation } from '../../../../linearizability/model/operation.ts';
import { breach } from '../../finding.ts';
import { invariant } from '../../invariant.ts';

/** `link`: how it follows those before it. `isLast`: its answer is the one that left no order. */
type Told = {
  readonly request: string;
  readonly operation: string;
  readonly link: string;
  readonly isLast: boolean;
};

export const linearizability = invariant({
  name: 'Linearizability',
  kind: 'end-to-end',
  statement: 'Clients are answered as if there were one server that does one operation at a time.',
  source: 'dissertation §6.3',
  breaches: {
    'no-order': breach<{ operations: readonly Told[]; lanes: readonly string[] }>({
      words: ({ operations }) =>
        `No order of these operations explains their answers: ${operations.map(({ link, request, operation }) => `${link}${request} ${operation}`).join('')}.`,
      refersTo: ({ operations }) =>
        operations
          .filter(({ isLast }) => !isLast)
          .toReversed()
          .map(({ request, operation }) => ({ kind: 'answered', request, operation })),
      offence({ operations }) {
        const last = operations.find(({ isLast }) => isLast);
        return last === undefined
          ? {}
          : { words: `${last.request} was answered: ${last.operation}` };
      },
      drawing: ({ lanes }) => lanes,
    }),
  },
  judgesService: true,
  trustsClocks: true,
  onAnswer(_world, _node, history) {
    const operations = history.unexplained();
    if (operations === null) return null;
    const { service } = history;
    const lanes = drawLanes(service, operations);
    return { code: 'no-order', facts: { operations: inWords(service, operations), lanes } };
  },
});

/** `c1 write "x" 1`, `, then c2 read "x" -> nothing`: which of them ended before the next began. */
function inWords(service: Service, operations: readonly Operation[]): readonly Told[] {
  const last = Math.max(...operations.map((each) => each.ended).filter(Number.isFinite));
  let ended = -1;
  return operations.map((operation, i) => {
    const link = i === 0 ? '' : ended < operation.began ? ', then ' : ', meanwhile ';
    ended = Math.max(ended, operation.ended);
    return {
      request: operation.process,
      operation: describeOperation(service, operation),
      link,
      isLast: operation.ended === last,
    };
  });
}
