/** What is wrong with a history, and the few operations that show it. */
import {
  register,
  smallest,
  type Operation,
  type Part,
  type RegisterInput,
} from '../../../linearizability/index.ts';
import { describeOperation, textOf, type Model } from '../../../linearizability/model/operation.ts';
import { reasonOf, type Reason } from '../../../linearizability/reason.ts';

export interface Finding {
  /** The key; empty if there is only one register. */
  readonly key: string;
  /** By their beginnings. */
  readonly operations: readonly Operation<RegisterInput>[];
  readonly reason: Reason;
}

export const model = register as Model;

export function findingOf(part: Part): Finding {
  const operations = smallest(model, part) as readonly Operation<RegisterInput>[];
  return { key: part.name, operations, reason: reasonOf(operations) };
}

/** The reason as a sentence without its end. */
export function reasonWords(reason: Reason): string {
  switch (reason.code) {
    case 'not-written':
      return `client ${reason.read.process} read ${valueOf(reason.read)}, which nobody had begun to write`;
    case 'overwritten': {
      const { read, since } = reason;
      const value = valueOf(read);
      const again = read.output === null ? '' : `, and nobody wrote ${value} again`;
      return `client ${read.process} read ${value}, although ${describeOperation(model, since)} had ended before${again}`;
    }
    case 'no-order':
      return 'no order of these operations explains all answers';
  }
}

function valueOf({ output }: Operation): string {
  return output === null ? 'nothing' : textOf(output);
}
