/**
 * Simplifies the operations of a user's service. It changes only the words from which they are drawn, so
 * each stays an input that `request` can give.
 */
import { loadValue, storeValue } from '../../lib/values/stored-value.ts';
import { shownText } from '../../lib/values/value-text.ts';
import { sampleOf } from '../../sim/clients/changed-request.ts';
import type { DrawnOperation } from '../../sim/clients/operations.ts';
import { hasOwnRequest } from '../../sim/peer/key-value.ts';
import { REMOVALS } from './passes.ts';
import type { Search, Stage } from './search.ts';
import type { Failing, Offers } from './trial.ts';

const PASS = 'simplify operations';
const SAMPLES = 1_024;
/** Nobody reads more operations than this, and each takes a sample of its own. */
const MAX_OPERATIONS = 64;

/** A simpler operation may make others needless, so this alternates with removal while the run gets shorter. */
export function* simplifyOperations(search: Search): Stage {
  if (!hasOwnRequest(search.peer.service)) return;
  for (let length = Infinity; search.length < length && search.spent < search.maxRuns;) {
    length = search.length;
    yield* search.verifying(function* () {
      const { best, maxRuns } = search;
      const drawn = [...((yield* search.record(PASS, best)).operations?.drawn?.values() ?? [])];
      if (drawn.length > MAX_OPERATIONS) return;
      yield* search.try(PASS, simplerOperations(best, drawn), maxRuns);
      if (search.best !== best) search.isMinimal = yield* search.tryAll(REMOVALS, maxRuns);
    });
  }
}

/** It works backward, because what a client has learnt from an operation may change its later ones. */
function* simplerOperations(start: Failing, drawn: readonly DrawnOperation[]): Offers {
  let base = start;
  for (const operation of drawn.toReversed()) {
    const { name } = operation.stored;
    const words = simplerWords(operation);
    for (let places = placesBelow(words.length); places.length > 0;) {
      const place = places.shift()!;
      const { config } = base.schedule;
      const others = config.operations?.filter((each) => each.name !== name) ?? [];
      const operations = [...others, { name, word: words[place]! }];
      const found = yield { base, decisions: base.decisions, config: { ...config, operations } };
      if (found !== null) [base, places] = [found, placesBelow(place)];
    }
  }
}

/** Lists words that give different operations with a shorter or earlier text, the simplest first. */
function simplerWords({ stored, draw }: DrawnOperation): number[] {
  if (stored.input === undefined) return [];
  const own = textOf(loadValue(stored.input));
  const words = new Map(sampleOf(draw, SAMPLES).map(({ word, input }) => [textOf(input), word]));
  const texts = [...words.keys()].filter((text) => compare(text, own) < 0);
  return texts.sort(compare).map((text) => words.get(text)!);
}

/** An instance is written as a file would load it. */
function textOf(input: unknown): string {
  return shownText(loadValue(storeValue(input)));
}

function compare(a: string, b: string): number {
  return a.length - b.length || (a < b ? -1 : Number(a > b));
}

/** Returns ascending places that are dense at both ends, so that a search finds both a minimum and a threshold. */
function placesBelow(count: number): number[] {
  const places = new Set<number>();
  for (let step = 1; step <= count; step *= 2) places.add(step - 1).add(count - step);
  return [...places].sort((a, b) => a - b);
}
