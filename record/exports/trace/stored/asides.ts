/** Rebuilds the faults, crashes and client requests of an event, which a trace stores as text. */
import type { FaultName } from '../../../../sim/coverage/tally.ts';
import { commandOf } from '../../../../sim/node/clients.ts';
import type { Fault, Link } from '../../../../sim/schedule/fault.ts';
import type { Discarded, Note } from '../../../../sim/world/note.ts';
import type { Aside } from '../../../recorder/run-event.ts';
import { describeFault } from '../../../format/notes.ts';
import { fromPlain } from '../../format/plain.ts';
import { decodeNote } from '../notes.ts';
import type { TraceEvent } from '../trace.ts';

export class StoredAsides {
  private readonly scheduled: ReadonlyMap<string, Fault>;
  private readonly active: Fault[] = [];

  constructor(faults: readonly Fault[]) {
    this.scheduled = new Map(faults.map((fault) => [describeFault(fault), fault]));
  }

  /** Must be called for the events in order, because it pairs each fault with its end. */
  of({ name, node, what, note, asides, crashes, answers, timeUs }: TraceEvent): Aside[] {
    const all = asides.map((text): Aside => ({
      kind: 'note',
      note: this.noteOf(text, node, timeUs),
    }));
    if (name === 'propose') all.push({ kind: 'offer', node, command: parseCommand(what) });
    for (const { node: crashed, cause, ...survival } of crashes) {
      all.push({ kind: 'crash', crash: { node: crashed, survival, cause: cause as FaultName } });
    }
    for (const [server, command] of answers) {
      all.push({ kind: 'answer', node: server, command: fromPlain(command) });
    }
    if (note !== null) {
      const why: Discarded = note.includes('incarnation')
        ? 'answers-earlier-incarnation'
        : 'node-is-down';
      all.push({ kind: 'discarded', why });
    }
    return all;
  }

  private noteOf(text: string, node: number, atUs: number): Note {
    const [, phase, description = ''] = /^(fault|over): (.*)$/.exec(text) ?? [];
    if (phase === 'fault') {
      const known = this.scheduled.get(description) ?? parseStrike(description, atUs);
      if (known !== null && describeFault(known) === description) {
        const fault = { ...known, atUs };
        this.active.push(fault);
        return { kind: 'fault-begins', fault };
      }
    } else if (phase === 'over') {
      const at = this.active.findIndex((fault) => describeFault(fault) === description);
      if (at >= 0) return { kind: 'fault-ends', fault: this.active.splice(at, 1)[0]! };
    }
    return decodeNote(text, node);
  }
}

/** Parses a fault that an adversary caused, which the schedule does not list. */
function parseStrike(text: string, atUs: number): Fault | null {
  const [, kind, node, shape, pairs = '', ms] =
    /^(\w+) (?:n(\d+)|\(([\w-]+)\) (.*)) for (\d+) ms$/.exec(text) ?? [];
  const forUs = Number(ms) * 1_000;
  if (kind === 'crash' || kind === 'pause') return { kind, atUs, forUs, node: Number(node) };
  if (kind !== 'partition' && kind !== 'clog') return null;
  const links = [...pairs.matchAll(/n(\d+)([->])n(\d+)/g)].flatMap(([, a, sign, b]): Link[] => {
    const link: Link = [Number(a), Number(b)];
    return sign === '>' ? [link] : [link, [link[1], link[0]]];
  });
  return { kind, atUs, forUs, shape, links } as Fault;
}

function parseCommand(text: string): unknown {
  const numbered = /^c(\d+)\.(\d+)$/.exec(text);
  if (numbered !== null) return commandOf(Number(numbered[1]), Number(numbered[2]));
  try {
    return JSON.parse(text);
  } catch {
    return text;
  }
}
