/**
 * Guesses where a program makes one of Raft's tests, or where that test is missing, from the names in
 * the code that leads to a change of state.
 */
import type { SourceLocation } from '../../contract/index.ts';
import type { Guard } from '../../record/source.ts';
import type { SourceText } from './source-text.ts';

type Pattern = (code: string) => boolean;

/** Returns the operands of each comparison in a line of code. */
export function comparisonsIn(code: string): string[][] {
  return code
    .replaceAll(/=>|<-|->|>>|<<|(?<=\w)<[\w ,[\]|]+>/g, ' ')
    .split(/&&|\|\||;|\s\?\s|\b(?:if|while|for|return|and|or)\b|\s:?=\s|\)\s+(?=\w)|\{/)
    .map((part) => part.split(/[=!]==?|[<>]=?/))
    .filter((operands) => operands.length > 1);
}

function compares(one: RegExp, other = /./, neither = /(?!)/): Pattern {
  return (code) =>
    comparisonsIn(code).some(
      ([a = '', b = '']) =>
        !neither.test(a + b) && ((one.test(a) && other.test(b)) || (one.test(b) && other.test(a))),
    );
}

function has(pattern: RegExp): Pattern {
  return (code) => pattern.test(code);
}

const TERM = /term/i;
const OWN_TERM = /cur\w*term|\b(?:this|self|rf|r|node|state)\.[_#]?term\b/i;
const ENTRY_TERM = /(?:log|entr|\]).*term|term_?(?:at|of)/i;

const isCondition = has(/\bif\b|&&/);
const testsTerm = compares(OWN_TERM, TERM, ENTRY_TERM);
const testsVote = compares(/vote?d?_?for|\.[_#]?voted?\b/i);
const testsLastTerm = compares(/last.*term/i, TERM, /prev.*prev|includ|snap/i);
const testsLastIndex = compares(/last_?(?:log)?_?(?:index|idx)/i);
const testsPreviousIndex = compares(/prev\w*(?:index|idx)/i);
const testsRequest: Pattern = (code) =>
  [testsTerm, testsVote, testsLastTerm, testsPreviousIndex].some((each) => each(code));
const testsOutcome = has(/(?:\bif\b|\bcase\b|&&|\|\|).*(?:granted|success|accepted|\.ok\b)/i);

/** For each test, how it is written, and then the tests beside which it belongs if it is missing. */
const PATTERNS: Record<Guard, readonly Pattern[]> = {
  'request-term': [testsRequest],
  // A reply is stale or not before its content matters.
  'reply-term': [testsOutcome, testsTerm],
  'one-vote': [testsVote, isCondition],
  'up-to-date': [testsLastTerm, testsLastIndex, testsVote, isCondition],
  conflict: [compares(TERM, TERM, /(?:prev|last)\w*term|cur\w*term|(?:this|rf)\.term\b/i)],
  majority: [
    has(/\/ ?2\b|\b2 ?\*|\* ?2\b|>> ?1\b|(?:is|has)\w*(?:majority|quorum)\(/i),
    compares(/majority|quorum|votes|count/i),
  ],
  'own-term': [compares(ENTRY_TERM, OWN_TERM)],
  bound: [has(/\bmin\w*\(.*commit/i)],
  'back-off': [has(/\.[_#]?next_?(?:index|idx)\S*(?: ?(?:-=|--|=[^=])|\.set\()/i)],
};

/**
 * Returns the line for `guard` in the functions of `stack`, above their lines, or in a function whose
 * result they use. The nearest line counts. Returns null if nothing resembles the test.
 */
export function findGuard(
  guard: Guard,
  stack: readonly SourceLocation[],
  text: SourceText,
): SourceLocation | null {
  const codeAt = ({ file, line }: SourceLocation): string => text.codeOf(file)[line - 1] ?? '';
  const linesOf = (location: SourceLocation, isWhole: boolean): SourceLocation[] => {
    const own = text.functionAt(location);
    if (own === null) return [];
    const length = isWhole ? own.body.length - 1 : location.line - own.first;
    return Array.from({ length }, (_, at) => ({ ...location, line: own.first + 1 + at }));
  };
  const calledAt = (location: SourceLocation): SourceLocation[] => {
    const [used = ''] = /(?:\bif\b|=|&&|\|\|)(?:(?!\breturn\b).)*/.exec(codeAt(location)) ?? [];
    return (used.match(/[\w$#]+(?=\()/g) ?? [])
      .flatMap((name) => text.definitionOf(name, location.file) ?? [])
      .filter((each) => !stack.some((frame) => frame.function === each.function))
      .flatMap((each) => linesOf(each, true));
  };
  // The term of a request is the first thing that its handler tests.
  const isFirst = guard === 'request-term';
  const above = stack.flatMap((frame) =>
    isFirst ? linesOf(frame, false) : linesOf(frame, false).toReversed(),
  );
  const withCalled = isFirst ? above : above.flatMap((each) => [each, ...calledAt(each)]);
  for (const [at, matches] of PATTERNS[guard].entries()) {
    const found = (at === 0 ? withCalled : above).find((each) => matches(codeAt(each)));
    if (found !== undefined) return found;
  }
  return null;
}
