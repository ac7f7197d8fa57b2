/**
 * Parses the event filter: space-separated terms, all of which must match.
 *
 * A term is a word, `"quoted text"`, a `/regular expression/`, a field with a value
 * (`type:AppendEntries`, `node:n2`, `from:n1`, `kind:timer`, `msg:77`, `term:3`), or a comparison
 * with a server's state (`n2.term>=3`). A leading minus negates a term.
 */
import { RaftSimError } from '../../../lib/errors.ts';
import { SURROUNDINGS, valueAt } from '../../../record/paths.ts';
import { parsePredicate, type Predicate } from '../../../record/predicates/predicate.ts';
import type { EventData, RunData } from '../../data/run-data.ts';
import { toServer } from '../../data/shown-server.ts';
import { sentenceText } from './text.ts';

type Test = (event: EventData, run: RunData) => boolean;

type Filter =
  /** The filter is empty. */
  | { readonly kind: 'all' }
  | { readonly kind: 'some'; readonly test: Test }
  | { readonly kind: 'wrong'; readonly why: string };

/** The fields with their descriptions, for the help dialog. */
export const FIELDS: readonly (readonly [example: string, meaning: string])[] = [
  ['type:AppendEntries', 'a message of that kind is sent or received'],
  ['node:n2', 'the event happens at n2 or changes it'],
  ['from:n1', 'a message from n1 arrives'],
  ['kind:timer', 'deliver, timer, persisted, crash, restart, propose, fault, …'],
  ['msg:77', 'message 77 is sent or received'],
  ['term:3', 'a message of term 3 is sent or received'],
  ['n2.term>=3', 'the state before the event: role==leader, log.6.term==2, up==false, …'],
  ['is:dropped', 'a sent message is dropped, or a received one discarded'],
];

const TERM = /(-?)(?:([a-z]+):(?="|[^\s/]))?(?:"([^"]*)"|(\/(?:[^/\\]|\\.)+\/i?)(?=\s|$)|(\S+))/g;

class FilterError extends Error {}

/** Never throws. An invalid filter is returned as `wrong`, with the reason. `names` are those that a Go test gives its servers. */
export function parseFilter(text: string, servers: number, names: readonly string[] = []): Filter {
  const tests: Test[] = [];
  try {
    for (const [, minus, field, quoted, expression, word] of text.matchAll(TERM)) {
      const named = field === 'node' || field === 'from' ? names.indexOf(word ?? '') + 1 : 0;
      const test =
        expression !== undefined
          ? testExpression(expression)
          : field === undefined && word !== undefined && COMPARISON.test(word)
            ? testServer(word, servers)
            : testField(field, named > 0 ? `n${named}` : (quoted ?? word ?? ''), servers);
      tests.push(minus === '-' ? (event, run) => !test(event, run) : test);
    }
  } catch (error) {
    if (error instanceof FilterError) return { kind: 'wrong', why: error.message };
    throw error;
  }
  if (tests.length === 0) return { kind: 'all' };
  if (tests.length === 1) return { kind: 'some', test: tests[0]! };
  return { kind: 'some', test: (event, run) => tests.every((test) => test(event, run)) };
}

function testExpression(literal: string): Test {
  const end = literal.lastIndexOf('/');
  let expression: RegExp;
  try {
    expression = new RegExp(literal.slice(1, end), literal.slice(end + 1));
  } catch {
    throw new FilterError(`${literal} is not a regular expression`);
  }
  return (event) => expression.test(sentenceText(event));
}

const COMPARISON = /^n\d{1,2}\.([\w.]+?)(?:[=!]=|[<>]=?)./;

/** Evaluates a comparison in the stepper's predicate syntax on the state that the page holds. */
function testServer(text: string, servers: number): Test {
  const path = COMPARISON.exec(text)![1]!.split('.');
  if (!isAvailable(path))
    throw new FilterError(`the page does not have ${path.join('.')}; use raft-sim step`);
  const predicate = parseComparison(text, servers);
  return ({ number, timeUs, name, node, from }, run) =>
    predicate.matches({
      number,
      timeUs,
      kind: name,
      node,
      from,
      timer: '',
      message: null,
      valueAt: (server, place) => valueAt(toServer(run.serverAt(server, number), []), place),
      lacks: () => false,
    });
}

function isAvailable([first = '', ...rest]: readonly string[]): boolean {
  if (first === 'state' || SURROUNDINGS.includes(first)) return false;
  return first !== 'progress' || /^(?:n?\d+(?:\.(?:match|next)Index)?)?$/.test(rest.join('.'));
}

function parseComparison(text: string, peers: number): Predicate {
  try {
    return parsePredicate(text, { messageKinds: [], peers }, 'filter');
  } catch (error) {
    if (!(error instanceof RaftSimError)) throw error;
    throw new FilterError(`expected ${error.expected}. ${error.hint}`.trim());
  }
}

function testField(field: string | undefined, value: string, servers: number): Test {
  switch (field) {
    case undefined:
      return testText(value);
    case 'type': {
      const wanted = value.toLowerCase();
      return (event, run) =>
        someMessage(event, run, ({ kind }) => kind.toLowerCase().startsWith(wanted));
    }
    case 'node': {
      const server = parseServer(value, servers);
      return ({ node, touches }) => node === server || touches.includes(server);
    }
    case 'from': {
      const server = parseServer(value, servers);
      return ({ from, message }) => message >= 0 && from === server;
    }
    case 'kind': {
      const wanted = value.toLowerCase();
      return ({ name }) => name.startsWith(wanted);
    }
    case 'msg': {
      const wanted = parseNumber(value);
      return ({ message, firstSent, endSent }) =>
        message === wanted || (firstSent <= wanted && wanted < endSent);
    }
    case 'term': {
      const wanted = parseNumber(value.replace(/^t/, ''));
      return (event, run) => someMessage(event, run, ({ term }) => term === wanted);
    }
    case 'is':
      if (value !== 'dropped') throw new FilterError(`is:${value}: only is:dropped is supported`);
      return droppedIn;
    default:
      // An unknown field such as `prev:` is probably meant as text.
      return testText(`${field}:${value}`);
  }
}

function testText(text: string): Test {
  const wanted = text.toLowerCase();
  return (event) => sentenceText(event).toLowerCase().includes(wanted);
}

function droppedIn({ note, message, firstSent, endSent }: EventData, run: RunData): boolean {
  if (message >= 0 && note !== null) return true;
  return run.messages
    .slice(firstSent, endSent)
    .some(({ outcome }) => outcome === 'lost' || outcome === 'cut' || outcome === 'held-back');
}

function someMessage(
  { message, firstSent, endSent }: EventData,
  run: RunData,
  test: (message: RunData['messages'][number]) => boolean,
): boolean {
  if (message >= 0 && test(run.messages[message]!)) return true;
  return run.messages.slice(firstSent, endSent).some(test);
}

function parseServer(value: string, servers: number): number {
  if (value === 'world') return 0;
  const server = parseNumber(value.replace(/^n/, ''));
  if (server >= 1 && server <= servers) return server;
  throw new FilterError(`there is no n${server}: the servers are n1 to n${servers}`);
}

function parseNumber(value: string): number {
  if (!/^\d{1,9}$/.test(value)) throw new FilterError(`${value} is not a number`);
  return Number(value);
}
