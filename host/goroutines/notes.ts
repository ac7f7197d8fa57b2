/** Turns what guest/sim records about one step into the lines that reports name. */
import { ROLES, type SourceNote } from '../../contract/index.ts';
import type { Application } from './application.ts';
import { ApplicationLines, isGlue } from './application-lines.ts';
import type { Machine } from './machine.ts';
import type { Stack, Symbols } from './symbols.ts';

/** Returns the notes of the last step of `machine`, which was traced. */
export function notesOf(
  machine: Machine,
  symbols: Symbols,
  application?: Application,
): SourceNote[] {
  const notes: SourceNote[] = [];
  const own = new ApplicationLines(application?.results);
  /** The last line that each goroutine ran, or that sent on a channel since. */
  const last = new Map<string, Stack>();
  let lastSent: Stack = [];
  /** The last line that passed an error, or nil, to a waiting goroutine. */
  let lastResult: Stack = [];
  /** Replies that were taken from a channel before their sender went on. */
  let unplaced: number[] = [];
  for (const [, kind, goroutine = '', number, change = '', rest = ''] of machine
    .trace()
    .matchAll(/^(\w+) (\d+) (\d+) (\S*) (.*)$/gm)) {
    const whole = symbols.stackOf(rest, machine.frame);
    const stack = outermostLines(application ? whole.filter((each) => !isGlue(each)) : whole);
    if (notes.length === 0 && stack.length > 0) notes.push({ action: 'handle', stack });
    switch (kind) {
      case 'result':
      case 'sent':
        if (kind === 'result') lastResult = withoutFuture(whole);
        lastSent = stack;
        for (const to of unplaced) notes.push(replyNote(to, stack));
        unplaced = [];
        last.set(goroutine, stack);
        break;
      case 'reply': {
        // A client's call only collects the result that another goroutine has sent.
        const sent = number !== '0' ? [] : lastResult.length > 0 ? lastResult : lastSent;
        const decided = sent.length > 0 ? sent : (last.get(goroutine) ?? lastSent);
        if (decided.length === 0) unplaced.push(Number(number));
        else notes.push(replyNote(Number(number), decided));
        break;
      }
      case 'send':
        notes.push({ action: 'send', to: Number(number), stack });
        break;
      case 'state':
        notes.push({ action: 'votedFor', stack }, { action: 'write', stack });
        break;
      case 'log':
        notes.push({ action: 'log', stack }, { action: 'write', stack });
        break;
      case 'write':
      case 'apply':
        notes.push({ action: kind, stack });
        break;
      case 'role':
      case 'term':
      case 'commitIndex':
      case 'progress':
        notes.push({ action: kind, text: describeChange(kind, change), stack });
        break;
      case 'shown':
        notes.push(own.shown(goroutine, Number(change), Number(number)));
        break;
      case 'uses':
        own.usesResult(goroutine, Number(number));
        break;
      case 'executed':
        notes.push(own.answered(goroutine, application!.requestOf(Number(number))));
        break;
      default:
        if (kind === 'wrote' || kind === 'return')
          own.ran(goroutine, kind === 'wrote' ? kind : 'returned', whole);
        last.set(goroutine, stack);
    }
  }
  return notes.filter(({ stack }) => stack.length > 0);
}

/** `to` is 0 for a client. */
function replyNote(to: number, stack: Stack): SourceNote {
  return to === 0 ? { action: 'answer', stack } : { action: 'send', to, text: 'replies', stack };
}

/** A deferred function says less than the `return` that ran it. */
function outermostLines(stack: Stack): Stack {
  return stack.filter(
    (each, at) => at >= stack.length - 2 || each.function !== stack[at + 1]!.function,
  );
}

/** The method that completes a future only passes on what its caller has decided. */
function withoutFuture(stack: Stack): Stack {
  const isFuture = /\.(?:respond|resolve|complete)$/i.test(stack[0]?.function ?? '');
  return isFuture && stack.length > 1 ? stack.slice(1) : stack;
}

const MEMBERS = { term: 'its term', commitIndex: 'its commit index', progress: 'a match index' };

function describeChange(member: keyof typeof MEMBERS | 'role', change: string): string {
  const [old, now] = change.split(',');
  if (member === 'role') return `becomes ${ROLES[Number(now)]}`;
  return `sets ${MEMBERS[member]} from ${old} to ${now}`;
}
