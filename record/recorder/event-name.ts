/** What kind of event it was, as people call it. */
import { EventKind, type SimEvent } from '../../sim/node/events.ts';
import type { Aside, EventName } from './run-event.ts';

function has(asides: readonly Aside[], kind: Aside['kind']): boolean {
  return asides.some((aside) => aside.kind === kind);
}

function nameOfRequest(asides: readonly Aside[]): EventName | null {
  if (has(asides, 'offer')) return 'propose';
  return has(asides, 'ask') ? 'ask' : null;
}

export function nameOf({ kind }: SimEvent, asides: readonly Aside[]): EventName {
  switch (kind) {
    case EventKind.Deliver:
      return 'deliver';
    case EventKind.Timer:
      return 'timer';
    case EventKind.Persisted:
      return 'persisted';
    case EventKind.WriteFailed:
      return 'refused';
    case EventKind.Applied:
      return 'applied';
    case EventKind.Compact:
      return 'snapshot';
    case EventKind.Client:
      return nameOfRequest(asides) ?? 'client';
    case EventKind.Disconnect:
      return 'disconnect';
    case EventKind.SendFailed:
      return 'sendFailed';
    case EventKind.Heal:
      return 'heal';
    case EventKind.Wake:
      return 'note';
    case EventKind.Fault:
    case EventKind.Intervention: {
      if (has(asides, 'crash')) return 'crash';
      if (has(asides, 'restart')) return 'restart';
      return nameOfRequest(asides) ?? (kind === EventKind.Fault ? 'fault' : 'note');
    }
  }
}
