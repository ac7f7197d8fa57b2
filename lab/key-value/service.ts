/** What clients ask of a key/value service and are told, whoever has written that. */
import type { ClientRequest, Service } from '../../contract/index.ts';
import { register, type RegisterInput } from '../../linearizability/model/register.ts';
import { judgeByZones } from '../../linearizability/model/zones.ts';
import { History } from '../../sim/check/history.ts';
import { commandOf } from '../../sim/node/clients.ts';
import type { ApplyMsg } from '../api/api.ts';
import { AboveRaft } from '../harness/above-raft.ts';

export type Request = ClientRequest<RegisterInput>;

/** A list, since engines are slow to copy objects whose keys are numbers, as those of the lab are. */
type Values = readonly (readonly [key: unknown, value: unknown])[];

/** What the lab asks for: texts by key, empty at first. */
export const keyValue: Service = {
  ...register,
  name: 'key/value store',
  initial: [],
  apply(values: Values, input: RegisterInput) {
    const place = values.findIndex((pair) => pair[0] === input.key);
    const before = place < 0 ? '' : values[place]![1];
    const [after, output] = register.apply(before, input);
    if (after === before) return [values, output];
    const next = values.slice();
    next[place < 0 ? values.length : place] = [input.key, after];
    return [next, output];
  },
  judge: (operations: never) => judgeByZones(operations, ''),
  request: () => null,
};

export abstract class KeyValueService extends AboveRaft {
  private readonly inputs = new Map<unknown, RegisterInput>();
  /** What clients asked for and were told. */
  readonly history = new History(keyValue, (asked) => this.inputs.get(asked));

  /** A client begins an operation. */
  begin(request: Request): void {
    this.inputs.set(nameOf(request), request.input);
    this.history.begin(nameOf(request));
  }

  /** It is told what that came to. */
  end(request: Request, output: unknown): void {
    this.history.answer(nameOf(request), output);
  }
}

export function nameOf({ client, sequence }: Request): number {
  return commandOf(client, sequence);
}

/** The servers of somebody else: what happens there is theirs to know. */
export class OwnServers extends KeyValueService {
  override starting(): void {}

  override apply(_i: number, { commandIndex = 0 }: ApplyMsg): void {
    this.maxIndex = Math.max(this.maxIndex, commandIndex);
  }
}
