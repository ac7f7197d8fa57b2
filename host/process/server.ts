/** A server whose code is a program: what it has been told, what it shows, and the log that it has written. */
import {
  NONE,
  type Durable,
  type Effect,
  type PeerId,
  type PeerView,
} from '../../contract/index.ts';
import { RaftSimError } from '../../lib/errors.ts';
import { LogImage } from '../../sim/node/log-image.ts';
import { Misshapen, readAnswer, type Answer, type Shown } from './lines.ts';
import type { Program } from './program.ts';
import type { Programs } from './programs.ts';

const NOBODY: Shown = { role: 'follower', term: 0, votedFor: NONE, leader: NONE, commitIndex: 0 };

export class Server {
  readonly log = new LogImage();
  /** What the service has applied. */
  lastApplied = 0;
  readonly #id: PeerId;
  readonly #programs: Programs;
  /** All lines since its start. They bring another process to where this one is. */
  readonly #told: string[] = [];
  #answer = '';
  #shown = NOBODY;
  #writes = 0;

  constructor(id: PeerId, programs: Programs) {
    this.#id = id;
    this.#programs = programs;
  }

  /** It starts with this. */
  load({ snapshot, entries }: Durable): void {
    const { index, term } = snapshot ?? { index: 0, term: 0 };
    this.log.saveSnapshot(index, term);
    this.log.append(index, entries, entries.length);
    this.lastApplied = index;
  }

  /** Tells it something; returns what it asks for. Throws ProgramError if it gives no answer that is one. */
  tell(line: string): readonly Effect[] {
    const program = this.#programs.of(this.#id, this) ?? this.#return();
    this.#answer = program.ask(line);
    this.#told.push(line);
    const { effects, shown, writes } = this.#read(program, line);
    this.#shown = shown ?? this.#shown;
    this.#writes = writes;
    for (const effect of effects) this.#write(effect);
    return effects;
  }

  get view(): PeerView {
    const { log, lastApplied } = this;
    return { ...this.#shown, lastApplied, log, progress: null };
  }

  /** Another run has taken its process. */
  #return(): Program {
    const program = this.#programs.again(this.#id, this);
    let answer = '';
    for (const line of this.#told) answer = program.ask(line);
    if (answer === this.#answer) return program;
    throw new RaftSimError('E_NONDETERMINISM', {
      source: `the program of n${this.#id}`,
      found: 'another answer when it was told the same lines again',
      expected: 'answers that depend on nothing but the lines',
      hint: 'Take chance from `random`, read no clock, and sort what has no order, such as the keys of a map in Go.',
    });
  }

  #read(program: Program, line: string): Answer {
    const text = this.#answer;
    try {
      return readAnswer(text, this.#writes);
    } catch (error) {
      if (error instanceof Misshapen) {
        const { path, found, wanted } = error;
        throw program.fail(line, { kind: 'shape', path, found, wanted });
      }
      if (error instanceof SyntaxError) throw program.fail(line, { kind: 'no-json', text });
      throw error;
    }
  }

  /** What has the wrong shape here, the world refuses when it carries out the effect. */
  #write(effect: Effect): void {
    if (effect.type === 'appendEntries' && Array.isArray(effect.entries)) {
      this.log.append(effect.after, effect.entries, effect.entries.length);
    } else if (effect.type === 'saveSnapshot') {
      const { index, term } = effect.snapshot;
      this.log.saveSnapshot(index, term);
    }
  }
}
