/**
 * Draws the operations of a run from its seed, or replays those that its schedule holds.
 *
 * A stored operation is first drawn again from its word, which restores its classes. If `request` has
 * changed and gives another, the stored one is used, unless the service no longer understands it.
 */
import type { ClientTurn, Service } from '../../contract/index.ts';
import { readingsOf } from '../../lib/values/hidden-content.ts';
import { loadValue, storeValue, type StoredValue } from '../../lib/values/stored-value.ts';
import { stateKey } from '../../lib/values/value-text.ts';
import { hasStatefulClients, type Knowledge, type OperationId } from '../node/callers.ts';
import { clientOf, describeCommand, ownerOf, sequenceOf } from '../node/clients.ts';
import { streamKey } from '../random/choose.ts';
import { hashName, mix32 } from '../random/mix.ts';
import type { StoredOperation } from '../schedule/operation.ts';
import type { World } from '../world/world.ts';
import { choiceFor, isSameInput, type Choice, type Draw } from './changed-request.ts';
import { EMPTY_READ } from './replicated.ts';

/** An operation of this run, and a function that draws it from any other word. */
export interface DrawnOperation {
  readonly stored: StoredOperation;
  readonly draw: Draw;
}

export class Operations {
  /** The operations by name, in the order of the run. Only a run that is frozen or observed lists them. */
  readonly drawn: Map<string, DrawnOperation> | null;
  /** The stored operations in whose place the run has drawn others, by their command or the id of their read. */
  readonly redrawn: { readonly asked: OperationId }[] = [];
  private readonly world: World;
  private readonly service: Service;
  private readonly key: number;
  private readonly hasOwnStore: boolean;
  private readonly given: ReadonlyMap<string, StoredOperation> | undefined;

  /** `service` is that of the world's peer, under the purity guard. */
  constructor(world: World, service: Service, isListed: boolean) {
    const { operations } = world.config;
    this.world = world;
    this.service = service;
    this.key = streamKey(world.seed, 'operations');
    this.hasOwnStore = world.peer.adapterTraits?.ownStore !== undefined;
    this.drawn = isListed ? new Map() : null;
    this.given = operations && new Map(operations.map((each) => [each.name, each]));
  }

  /** The operations so far, as a file holds them. */
  get stored(): StoredOperation[] | undefined {
    return this.drawn === null ? undefined : Array.from(this.drawn.values(), (it) => it.stored);
  }

  /** Returns the service's input for a client's command or for a read. Each call makes a new value. */
  inputOf(asked: OperationId, retries: number, knowledge?: Knowledge): unknown {
    const { service, given, drawn } = this;
    if (given === undefined && drawn === null)
      return this.draw(service, asked, this.wordOf(asked), retries, knowledge);
    const name = nameOf(asked, retries);
    const stored = given?.get(name);
    const word = stored?.word ?? this.wordOf(asked);
    // These draws are no part of the run, so they bypass the guard that would blame a server.
    const draw: Draw = (other, knows = knowledge) =>
      this.draw(this.world.peer.service!, asked, other, retries, knows);
    const isNew = drawn?.has(name) === false;
    // If `request` throws, the file needs the word.
    if (isNew) drawn.set(name, { stored: { name, word }, draw });
    let input = this.draw(service, asked, word, retries, knowledge);
    if (stored?.input !== undefined) {
      const choice = this.choose(stored, input, draw, knowledge);
      if (choice === 'stored') input = loadValue(copyOf(stored.input));
      if (choice === 'other' && !this.redrawn.some((each) => each.asked === asked))
        this.redrawn.push({ asked });
    }
    if (isNew && input !== EMPTY_READ)
      drawn.set(name, { stored: { name, word, ...fieldsOf(input, knowledge) }, draw });
    return input;
  }

  private choose(stored: StoredOperation, input: unknown, draw: Draw, knows?: Knowledge): Choice {
    if (isSameInput(stored, input)) return 'same';
    const { peer, config } = this.world;
    const knew = stored.knew === undefined ? knows : (loadValue(stored.knew) as Knowledge);
    const choice = choiceFor(stored, config.operations!, peer.service!, (word) => draw(word, knew));
    // A client that has got other answers must act on those, or it could send a token that it never had.
    const isOutdated = stateKey(knew, 'fields') !== stateKey(knows, 'fields');
    return choice === 'stored' && isOutdated ? 'other' : choice;
  }

  private wordOf(asked: OperationId): number {
    const word = fixedWordOf(asked);
    const { fixedWords, defaultService } = this.world.config;
    if (fixedWords !== true) return mix32(this.key, word) >>> 0;
    // The default service ignores the sign, and one that has taken its place may not expect any.
    return defaultService === true || hasStatefulClients(this.service) ? word >>> 0 : word;
  }

  private draw(
    service: Service,
    asked: OperationId,
    word: number,
    retries: number,
    knowledge: Knowledge | undefined,
  ): unknown {
    const turn = turnOf(service, asked, word, retries, knowledge);
    return turn.reads && !this.hasOwnStore ? readInput(service, turn) : service.request(turn);
  }
}

/** Returns an operation for a command of a trial, which has no seed. */
export function serviceInput(service: Service, command: number): unknown {
  return service.request(turnOf(service, command, fixedWordOf(command) >>> 0, 0));
}

/** Separates these hashes from others that are derived from a command. */
const SALT = 0x73657276;

function fixedWordOf(asked: OperationId): number {
  if (typeof asked === 'string') return hashName(asked);
  return mix32(mix32(SALT, ownerOf(asked) + 1), sequenceOf(asked));
}

function nameOf(asked: OperationId, retries: number): string {
  const name = typeof asked === 'string' ? `read ${asked}` : describeCommand(asked);
  return retries === 0 ? name : `${name}, retry ${retries}`;
}

function turnOf(
  service: Service,
  asked: OperationId,
  word: number,
  retries: number,
  knowledge?: Knowledge,
): ClientTurn {
  let turn: ClientTurn = { client: 0, sequence: 0, word, reads: true };
  if (typeof asked === 'number') {
    turn = { client: ownerOf(asked) + 1, sequence: sequenceOf(asked), word, reads: false };
    if (retries > 0) turn = { ...turn, retries };
  }
  if (!hasStatefulClients(service)) return turn;
  return { ...turn, client: clientOf(asked), nowMs: 0, ...knowledge };
}

/**
 * Returns the input for a read that bypasses the log. A `request` that does not look at `reads` may
 * choose a write, whose effect would be lost, so its choice counts only if the model calls it a read.
 */
function readInput(service: Service, turn: ClientTurn): unknown {
  const input = service.request(turn);
  if (service.changes?.(input, undefined) === false) return input;
  let isHeeded = false;
  service.request(Object.defineProperty({ ...turn }, 'reads', { get: () => (isHeeded = true) }));
  if (isHeeded) return input;
  const { initial } = service;
  const isRead =
    !service.nextStates &&
    stateKey(service.apply(initial, input)[0], 'fields') === stateKey(initial, 'fields');
  return isRead ? input : EMPTY_READ;
}

function fieldsOf(input: unknown, knowledge?: Knowledge): Omit<StoredOperation, 'name' | 'word'> {
  const getters = readingsOf(input);
  return {
    input: copyOf(storeValue(input)),
    ...(getters.length > 0 && { getters }),
    ...(knowledge && { knew: copyOf(storeValue(knowledge)) }),
  };
}

/** A class may change the operation that it is given, which must not reach the schedule. */
function copyOf(stored: StoredValue): StoredValue {
  return JSON.parse(JSON.stringify(stored)) as StoredValue;
}
