/**
 * What clients asked for and what they were told, judged as it happens. As long as every answer is the one that the service
 * gives if it does everything in the order of the log, that order explains them all, and no search is needed. From the first
 * other answer on, every order is tried.
 */
import type { Operation, RequestId, Service } from '../../contract/index.ts';
import { check, type Limits } from '../../linearizability/check.ts';
import { smallest } from '../../linearizability/smallest.ts';
import { describeCommand } from '../node/clients.ts';
import { sameCommand } from '../node/commands.ts';

/** What a search may take. One that takes more proves nothing. */
const EFFORT: Limits = { steps: 200_000, places: 100_000 };

/** Runs with more operations are judged up to there. */
const MOST = 20_000;

/** A command of a client, or the name of a read. */
export type Asked = number | RequestId;

const NOTHING_TO_ALLOW = (): void => {};

class Entry {
  readonly asked: Asked;
  readonly input: unknown;
  /** Negative for a read that is allowed to be stale, which may take effect at any earlier time. */
  began: number;
  /** What it comes to in the order of the log; undefined: it has had no effect so far. */
  expected: unknown = undefined;
  output: unknown = undefined;
  ended = Infinity;

  constructor(asked: Asked, input: unknown, began: number) {
    this.asked = asked;
    this.input = input;
    this.began = began;
  }

  clone(): Entry {
    const copy = new Entry(this.asked, this.input, this.began);
    copy.expected = this.expected;
    copy.output = this.output;
    copy.ended = this.ended;
    return copy;
  }
}

export class History {
  readonly service: Service;
  private readonly inputOf: (asked: Asked) => unknown;
  private readonly entries: Entry[] = [];
  /** Those that a new answer is for, by what was asked. */
  private readonly newest = new Map<unknown, Entry>();
  /** Counts beginnings and ends. */
  private time = 0;
  /** The service after each index of the log. */
  private states: unknown[];
  /** Whether the order of the log explains every answer so far. */
  private isAsLogged = true;
  /** Whether some answers went unchecked: there were too many, or the last search gave up. */
  get isUndecided(): boolean {
    return this.hasOverflowed || this.hasGivenUp;
  }
  private hasOverflowed = false;
  private hasGivenUp = false;

  constructor(service: Service, inputOf: (asked: Asked) => unknown) {
    this.service = service;
    this.inputOf = inputOf;
    this.states = [service.initial];
  }

  /** Somebody asks for something, for the first time or again. */
  begin(asked: Asked): void {
    if (this.newest.has(asked)) return;
    if (this.entries.length >= MOST) this.hasOverflowed = true;
    else this.add(new Entry(asked, this.inputOf(asked), this.time++));
  }

  /** A replica applies the entry at `index`, which holds this command. */
  apply(index: number, command: unknown): void {
    const { service, states } = this;
    if (index !== states.length) return;
    const state = states[index - 1];
    const entry = this.newest.get(command);
    if (entry === undefined || entry.expected !== undefined) {
      states.push(state);
      return;
    }
    const [next, expected] = service.apply(state, entry.input);
    states.push(next);
    entry.expected = expected;
  }

  /** A client is told what its command came to. */
  answer(command: Asked, output: unknown): void {
    const entry = this.newest.get(command);
    // A client without an answer knows nothing. The same answer may come from several servers.
    if (entry === undefined || output === undefined) return;
    if (entry.output !== undefined && sameCommand(entry.output, output)) return;
    this.end(entry, output, entry.expected);
  }

  /**
   * A client reads a replica that has applied everything up to `index`. When the read began, clients
   * had seen the effect of index `shown`. Returns a function that allows this read to be stale; call
   * it before recording anything else.
   */
  read(id: RequestId, output: unknown, index: number, shown: number): () => void {
    const first = this.newest.get(id);
    if (first === undefined) return NOTHING_TO_ALLOW;
    if (first.output !== undefined && sameCommand(first.output, output)) return NOTHING_TO_ALLOW;
    const { service, states, isAsLogged } = this;
    const logged = index < states.length ? service.apply(states[index], first.input)[1] : undefined;
    const isFresh = index >= shown || states[index] === states[shown];
    // A client that asks again reads again, and may see more.
    const entry = first.output === undefined ? first : new Entry(id, first.input, first.began);
    if (entry !== first) this.add(entry);
    this.end(entry, output, isFresh ? logged : undefined);
    return () => {
      if (sameCommand(logged, output)) {
        // The log explains the value, so the read constrains nothing else.
        this.isAsLogged = isAsLogged;
        entry.output = undefined;
        entry.ended = Infinity;
      } else entry.began = -entry.ended;
    };
  }

  private add(entry: Entry): void {
    this.entries.push(entry);
    this.newest.set(entry.asked, entry);
  }

  private end(entry: Entry, output: unknown, expected: unknown): void {
    entry.output = output;
    entry.ended = this.time++;
    if (!sameCommand(expected, output)) this.isAsLogged = false;
  }

  /** In the order of their beginnings. Each process does one thing, and is called by its command or read. */
  get operations(): readonly Operation[] {
    const entries = this.entries.toSorted((a, b) => a.began - b.began);
    return entries.map(({ asked, input, output, began, ended }) => ({
      process: typeof asked === 'number' ? describeCommand(asked) : asked,
      input,
      output,
      began,
      ended,
    }));
  }

  /** Answers that no order explains, as few as possible; null: there are none, as far as can be found out. */
  unexplained(): readonly Operation[] | null {
    this.hasGivenUp = false;
    if (this.isAsLogged) return null;
    const verdict = check(this.service, this.operations, EFFORT);
    this.hasGivenUp = verdict.verdict === 'unknown';
    return verdict.verdict === 'not-linearizable' ? smallest(this.service, verdict.part) : null;
  }

  clone(): History {
    const copy = new History(this.service, this.inputOf);
    for (const entry of this.entries) copy.add(entry.clone());
    copy.time = this.time;
    copy.states = this.states.slice();
    copy.isAsLogged = this.isAsLogged;
    copy.hasOverflowed = this.hasOverflowed;
    copy.hasGivenUp = this.hasGivenUp;
    return copy;
  }
}
