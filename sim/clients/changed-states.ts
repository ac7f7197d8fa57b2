/**
 * Notices that a service changes a state in place. Servers, snapshots and runs share their states, so such a
 * change looks like a bug of the Raft. It may also be a harmless cache, and so it only gets a note.
 */
import type { Service } from '../../contract/index.ts';
import type { ReportNote } from '../../lib/notes.ts';
import { keyValue } from '../peer/key-value.ts';

/** Each violation reads the remembered values again. The initial states and the later ones each get this many. */
const MAX_VALUES = 2_000;

/** The objects in the initial states of a service and in the first ones that it has returned. */
export class EarlyStates {
  /** The content of each object when it was first seen, or null if it was not read. */
  readonly #contents = new Map<object, readonly unknown[] | null>();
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
    const content = contentOf(value);
    this.#contents.set(value, content);
    this.#room -= 1 + (content?.length ?? MAX_VALUES / 4);
    for (const part of content ?? []) this.remember(part);
  }

  hasChanged(): boolean {
    return [...this.#contents].some(([value, before]) => {
      if (before === null) return false;
      const now = contentOf(value);
      return now?.length !== before.length || now.some((part, at) => !Object.is(part, before[at]));
    });
  }
}

function sizeOf(value: object): number {
  if (value instanceof Map || value instanceof Set) return value.size;
  if (ArrayBuffer.isView(value)) return value.byteLength;
  return Array.isArray(value) ? value.length : Object.keys(value).length;
}

/**
 * Lists an object's keys and values, or returns null if it has too many. It calls no getter and no `toJSON`,
 * because those could change a run.
 */
function contentOf(value: object): readonly unknown[] | null {
  try {
    if (sizeOf(value) > MAX_VALUES) return null;
    if (value instanceof Map) return [...Map.prototype.entries.call(value)].flat();
    if (value instanceof Set) return [...Set.prototype.values.call(value)];
    const fields = Object.entries(Object.getOwnPropertyDescriptors(value));
    return fields.flatMap(([key, field]): unknown[] => [key, field.value]);
  } catch {
    // A proxy may have been revoked.
    return null;
  }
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
