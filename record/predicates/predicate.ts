/**
 * Parses predicates over the events of a run, which tell a debugger where to stop.
 *
 *     any   = all { '||' all }
 *     all   = one { [ '&&' ] one }                  adjacent terms must all hold
 *     one   = '!' one | '(' any ')' | test
 *     test  = KIND | OUTCOME | 'timer' NAME | MESSAGE-KIND | [ 'at' ] PEER | 'from' PEER | '#' NUMBER
 *           | value [ ( '==' | '!=' | '<' | '<=' | '>' | '>=' ) value ]
 *
 * {@link PREDICATE_HELP} explains this to users. Server fields have their values before the event.
 */
import type { PeerId } from '../../contract/peer.ts';
import { printable, RaftSimError } from '../../lib/errors.ts';
import {
  EVENT_KINDS,
  OUTCOMES,
  type Predicate,
  type PredicateFacts,
  type Vocabulary,
} from './facts.ts';
import {
  syntaxError,
  tokenise,
  unexpectedToken,
  type PredicateSource,
  type Token,
} from './tokens.ts';
import { checkComparison, compareValues, OPERATORS, parseOperand, type Operand } from './values.ts';

export type { Predicate, PredicateFacts, Vocabulary } from './facts.ts';
export { EVENT_KINDS, PREDICATE_HELP } from './facts.ts';

/**
 * Call this when a predicate has matched no event. Throws RaftSimError E_USAGE if it compares a
 * field that never existed, so that a misspelt name is not reported as "no such event".
 */
export function requirePlaces(predicate: Pick<Predicate, 'nowhere'>, source: string): void {
  const [name] = predicate.nowhere();
  if (name === undefined) return;
  throw new RaftSimError('E_USAGE', {
    source,
    found: `'${printable(name)}', which is no single value in any of the events`,
    expected: 'the name of one: print shows what a server has, message what a message has',
  });
}

/** Tracks whether a peer-defined field ever had a comparable value. */
interface FieldUsage {
  readonly name: string;
  found: boolean;
  missed: boolean;
}

type Test = (facts: PredicateFacts) => boolean;

/**
 * Parses a predicate. `source` is the name used in errors, such as an option. Throws RaftSimError
 * E_USAGE with the column of the first error and what was expected there.
 */
export function parsePredicate(text: string, vocabulary: Vocabulary, source: string): Predicate {
  return new PredicateParser({ name: source, text }, vocabulary).predicate();
}

class PredicateParser {
  private readonly source: PredicateSource;
  private readonly vocabulary: Vocabulary;
  private readonly tokens: readonly Token[];
  private readonly usages: FieldUsage[] = [];
  private at = 0;

  constructor(source: PredicateSource, vocabulary: Vocabulary) {
    this.source = source;
    this.vocabulary = vocabulary;
    this.tokens = tokenise(source);
  }

  predicate(): Predicate {
    const matches = this.any();
    if (this.token.kind !== 'end') throw this.unexpected("'&&', '||' or the end");
    const nowhere = (): string[] =>
      this.usages.filter(({ found, missed }) => missed && !found).map(({ name }) => name);
    return { text: this.source.text, matches, nowhere };
  }

  private get token(): Token {
    return this.tokens[this.at]!;
  }

  private unexpected(expected: string): Error {
    return unexpectedToken(this.source, this.token, expected);
  }

  private take(): Token {
    return this.tokens[this.at++]!;
  }

  private takes(symbol: string): boolean {
    const isThere = this.token.kind === 'symbol' && this.token.text === symbol;
    if (isThere) this.at++;
    return isThere;
  }

  private any(): Test {
    const tests = [this.all()];
    while (this.takes('||')) tests.push(this.all());
    return tests.length === 1 ? tests[0]! : (facts) => tests.some((test) => test(facts));
  }

  private all(): Test {
    const tests = [this.one()];
    while (this.takes('&&') || this.beginsTest()) tests.push(this.one());
    return tests.length === 1 ? tests[0]! : (facts) => tests.every((test) => test(facts));
  }

  private beginsTest(): boolean {
    const { kind, text } = this.token;
    return kind === 'word' || (kind === 'symbol' && (text === '!' || text === '(' || text === '#'));
  }

  private one(): Test {
    if (this.takes('!')) {
      const test = this.one();
      return (facts) => !test(facts);
    }
    if (!this.takes('(')) return this.test();
    const test = this.any();
    if (!this.takes(')')) throw this.unexpected("')', '&&' or '||'");
    return test;
  }

  private test(): Test {
    if (this.takes('#')) {
      const number = this.integer('the number of an event');
      return (facts) => facts.number === number;
    }
    const { token, vocabulary } = this;
    if (token.kind !== 'word') throw this.unexpected(A_TEST);
    const word = token.text;
    if (COMPARED.includes(word) || word.includes('.')) return this.comparison();
    this.at++;
    if (word === 'from') {
      const from = this.peer();
      return (facts) => facts.from === from;
    }
    if (word === 'at' || PEER.test(word)) {
      if (word !== 'at') this.at--;
      const node = this.peer();
      return (facts) => facts.node === node;
    }
    if (word === 'timer') return this.timer();
    if (EVENT_KINDS.some((kind) => kind === word)) return (facts) => facts.kind === word;
    if (vocabulary.messageKinds.includes(word)) return (facts) => facts.message?.kind === word;
    const codes = OUTCOMES.get(word);
    if (codes) return (facts) => codes.some((code) => facts.leadsTo?.(code));
    throw unexpectedToken(this.source, token, A_TEST, [...this.words(), ...OUTCOMES.keys()]);
  }

  private words(): string[] {
    return [...EVENT_KINDS, ...this.vocabulary.messageKinds, 'from', 'at', ...COMPARED];
  }

  /**
   * Parses `timer` or `timer election`. A following word with no other meaning is the timer's name.
   */
  private timer(): Test {
    const { kind, text } = this.token;
    const isName = kind === 'text' || (kind === 'word' && !this.hasMeaning(text));
    if (!isName) return (facts) => facts.kind === 'timer';
    this.at++;
    return (facts) => facts.kind === 'timer' && facts.timer === text;
  }

  private hasMeaning(word: string): boolean {
    return word.includes('.') || PEER.test(word) || this.words().includes(word);
  }

  private integer(what: string): number {
    const { kind, text } = this.token;
    if (kind !== 'number' || !/^[0-9]{1,15}$/.test(text)) throw this.unexpected(what);
    this.at++;
    return Number(text);
  }

  private peer(): PeerId {
    const { peers } = this.vocabulary;
    const match = this.token.kind === 'word' ? PEER.exec(this.token.text) : null;
    const id = Number(match?.[1]);
    if (!(id >= 1 && id <= peers)) throw this.unexpected(serversWanted(peers));
    this.at++;
    return id;
  }

  private comparison(): Test {
    const left = this.operand();
    const operator = this.token;
    if (operator.kind !== 'symbol' || !OPERATORS.includes(operator.text)) {
      if (left.type !== 'boolean' && left.type !== 'open') {
        throw this.unexpected('one of == != < <= > >=');
      }
      const read = this.watched(left);
      return (facts) => read(facts, true) === true;
    }
    this.at++;
    const { column } = this.token;
    const right = this.operand(left);
    const trouble = checkComparison(left, operator.text, right);
    if (trouble !== null) {
      const what = this.source.text.slice(column - 1, this.tokens[this.at]!.column - 1).trim();
      throw syntaxError(this.source, column, `'${what}'`, trouble);
    }
    const [readLeft, readRight] = [this.watched(left), this.watched(right)];
    return (facts) => {
      const value = right.read(facts);
      return compareValues(
        readLeft(facts, value),
        operator.text,
        readRight(facts, left.read(facts)),
      );
    };
  }

  /** Returns a reader for `operand` that records whether it had a value comparable with `other`. */
  private watched(operand: Operand): (facts: PredicateFacts, other: unknown) => unknown {
    if (operand.isNowhere === undefined) return (facts) => operand.read(facts);
    const usage = { name: operand.name ?? '', found: false, missed: false };
    this.usages.push(usage);
    return (facts, other) => {
      const value = operand.read(facts);
      if (value === undefined) usage.missed ||= !usage.found && operand.isNowhere!(facts);
      else if (typeof value !== 'object' || value === null || other === null) usage.found = true;
      else usage.missed = true;
      return value;
    };
  }

  /** Parses a value. `other` is the left operand, if this is the right one. */
  private operand(other?: Operand): Operand {
    const { source, vocabulary } = this;
    return parseOperand({ source, token: this.take(), peers: vocabulary.peers }, other);
  }
}

const A_TEST = `a kind of event or message, 'at' or 'from' and a server, or something to compare`;
const COMPARED = ['event', 'time', 'term', 'message'];
const PEER = /^n([0-9]{1,2})$/;

function serversWanted(peers: number): string {
  return peers === 1 ? 'the server n1' : `a server, n1 to n${peers}`;
}
