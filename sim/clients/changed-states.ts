/**
 * Notices that a service changes a state in place. Servers, snapshots and runs share their states, so such a
 * change looks like a bug of the Raft. It may also be a harmless cache, and so it only gets a note.
 */
import type { Service } from '../../contract/index.ts';
import type { ReportNote } from '../../lib/notes.ts';
import { shownText } from '../../lib/value-text.ts';
import { keyValue } from '../peer/key-value.ts';

/** Each violation reads the remembered states again, so no more are added beyond this length of their texts. */
const MAX_CHARACTERS = 20_000;

/** The initial states of a service and the first ones that it has returned, each with its text at that time. */
export class EarlyStates {
  readonly #texts = new Map<unknown, string | null>();
  #room: number;

  constructor(service: Service) {
    this.#room = service === keyValue ? 0 : MAX_CHARACTERS;
    for (const state of [service.initial, service.replica?.initial]) this.#add(state);
  }

  remember(state: unknown): void {
    if (this.#room > 0) this.#add(state);
  }

  #add(state: unknown): void {
    if (typeof state !== 'object' || this.#texts.has(state)) return;
    const text = textOf(state);
    this.#texts.set(state, text);
    this.#room -= text?.length ?? MAX_CHARACTERS;
  }

  hasChanged(): boolean {
    return [...this.#texts].some(([state, text]) => text !== null && text !== textOf(state));
  }
}

/** Returns null for a state that is nested too deeply. */
function textOf(state: unknown): string | null {
  try {
    return shownText(state);
  } catch {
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
