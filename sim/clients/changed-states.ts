/**
 * Notices that a service changes a state in place. Servers, snapshots and runs share their states, so such a
 * change looks like a bug of the Raft. It may also be a harmless cache, and so it only gets a note.
 *
 * It misses a change in private fields, from `undefined` to a number, in a collection of thousands of
 * items, or beyond the first few thousand values of the service's states.
 */
import type { Service } from '../../contract/index.ts';
import type { ReportNote } from '../../lib/notes.ts';
import { contentOf, hasChanged, type Content } from '../../lib/values/saved-fields.ts';
import { bytesOf, kindOf } from '../../lib/values/values.ts';
import { keyValue } from '../peer/key-value.ts';

/** Each violation reads the remembered values again. The initial states and the later ones each get this many. */
const MAX_VALUES = 2_000;
/** Bytes are compared much faster than other items. */
const BYTES_PER_VALUE = 8;

/** The objects in the initial states of a service and in the first ones that it has returned. */
export class EarlyStates {
  /** The content of each object when it was first seen, or null if it was not read. */
  readonly #contents = new Map<object, Content | null>();
  #room = 0;

  constructor(service: Service) {
    if (service === keyValue) return;
    for (const state of [service.initial, service.replica?.initial]) {
      this.#room = MAX_VALUES;
      this.remember(state);
    }
    this.#room = MAX_VALUES;
  }

  remember(value: unknown): void {
    if (this.#room <= 0 || typeof value !== 'object' || value === null) return;
    if (this.#contents.has(value)) return;
    const content = isSmall(value) ? contentOf(value) : null;
    this.#contents.set(value, content);
    const parts = content && [
      ...content.fields.map((field): unknown => field.value),
      ...content.items,
    ];
    this.#room -=
      1 + (parts?.length ?? MAX_VALUES / 4) + (content?.bytes?.length ?? 0) / BYTES_PER_VALUE;
    for (const part of parts ?? []) this.remember(part);
  }

  hasChanged(): boolean {
    return [...this.#contents].some(
      ([value, before]) =>
        before !== null &&
        hasChanged(value, before) &&
        hasChanged(value, withHashes(value, before)),
    );
  }
}

/** Whether an object has few enough items to be read. This calls no getter, because that could change a run. */
function isSmall(value: object): boolean {
  try {
    const kind = kindOf(value);
    if (kind === 'bytes') return bytesOf(value).length <= BYTES_PER_VALUE * MAX_VALUES;
    if (kind === 'Map' || kind === 'Set')
      return Reflect.get((kind === 'Map' ? Map : Set).prototype, 'size', value) <= MAX_VALUES;
    return (Array.isArray(value) ? value : Object.keys(value)).length <= MAX_VALUES;
  } catch {
    // A proxy may have been revoked.
    return false;
  }
}

/** A library of immutable collections stores a hash in an undefined field when it first needs it. That is no change. */
function withHashes(value: object, before: Content): Content {
  const now = contentOf(value)?.fields ?? [];
  const fields = before.fields.map((field, at) =>
    field.value === undefined && typeof now[at]?.value === 'number' ? now[at] : field,
  );
  return { ...before, fields };
}

const watched = new WeakMap<Service, EarlyStates>();

/** Begins to watch the states of `service`. Call it once, before any of its code runs. */
export function watchStates(service: Service): EarlyStates {
  watched.set(service, new EarlyStates(service));
  return watched.get(service)!;
}

/** Returns a note if `service` has changed one of its early states in any run of this thread. */
export function noteOnChangedState(service: Service | undefined): ReportNote | undefined {
  if (service === undefined || watched.get(service)?.hasChanged() !== true) return undefined;
  return {
    code: 'changed-in-place',
    text: `Check the service ${service.name} first: it changes a state in place. Servers, snapshots and runs share their states, so \`apply\` must return a changed copy, also of each nested part that it changes.`,
  };
}
