/**
 * Follows a hosted class through the steps of a run, and notes which statement took each action. It
 * compares what the class shows between statements, so the names and the privacy of its fields do not
 * matter. Each promise handler keeps the stack that attached it, so callers survive an `await`.
 */
import type { Effect, PeerView, SourceAction, SourceLocation } from '../../contract/index.ts';
import type { ProbedServer, ProbeKind, ProbeListener, TaskListener } from '../../lib/probes.ts';
import { originalLocation } from '../../lib/source-locations.ts';
import {
  INPUT_KEY,
  keyOfAnswer,
  keyOfApply,
  LOAD_KEY,
  type Field,
} from '../../record/history/keys.ts';
import { enterStep, leaveStep, stepUnderWay } from '../../sim/peer/purity-guard.ts';
import { FieldChanges } from './field-changes.ts';
import { isPackage, SUBSTITUTE } from './hosted-lines.ts';
import { callSites } from './probe-tracer.ts';
import { canonicalPath, IN_REALM, type Place } from './scripts.ts';
import type { SourceText } from './source-text.ts';
import { ACTIONS, type TracedNote } from './traced-notes.ts';

/** A place in the guest's script. */
interface Frame {
  readonly line: number;
  readonly column: number;
  readonly name: string | null;
}

/** The guest's frames, innermost first, and the stack that attached the promise handler below them. */
interface Stack {
  readonly frames: readonly Frame[];
  readonly below: Stack | undefined;
}

interface Noted extends Omit<TracedNote, 'stack'> {
  readonly at: Stack | undefined;
  /** The position of an effect in the result of the step. */
  readonly place?: number;
}

/** A loop of promises makes a chain of stacks that grows for ever. */
const MAX_CHAIN = 40;
/** After this many statements, a step is no longer compared between statements. */
const MAX_GLANCES = 100_000;

export class ClassTracer implements ProbeListener, TaskListener {
  readonly tasks: TaskListener = this;
  private readonly text: SourceText;
  private readonly fields: readonly Field[];
  private path = '';
  private adapter: string | null = null;
  private server: ProbedServer | undefined;
  /** Maps a line of the script to the column of its probe, which the source map knows. */
  private readonly columns = new Map<number, number>();
  private readonly places = new Map<string, Place | null>();
  /** Where each promise was created, each file call was made, and each other object was first returned. */
  private readonly origins = new WeakMap<object, Stack | undefined>();
  private readonly awaited = new WeakMap<object, object>();
  /** The promise of each request of the traced steps. */
  private readonly requests = new Map<string, object>();
  private below: Stack | undefined;
  private isBusy = false;
  // The rest belongs to the current step.
  private noted: Noted[] = [];
  /** How many notes there were when each file call began. */
  private readonly positions = new Map<object | undefined, number>();
  private changes: FieldChanges | null = null;
  private glances = 0;
  private hasReturnedPromise = false;
  private isRequest = false;
  private effects = 0;
  /** The last statement of the Raft's own files that began or ended. */
  private last: { readonly at: Stack; readonly hasEnded: boolean } | undefined;
  /** The stack with which each line of those files first ran. */
  private readonly ran = new Map<number, Stack | undefined>();

  constructor(text: SourceText, fields: readonly Field[]) {
    this.text = text;
    this.fields = fields;
  }

  /** Precedes a step. Unless it `compares`, the step only adds to the callers of later ones. */
  beginStep(compares: boolean): void {
    [this.noted, this.glances, this.server] = [[], 0, undefined];
    this.changes = compares ? new FieldChanges(this.fields) : null;
    this.isRequest = false;
    this.ran.clear();
    this.positions.clear();
  }

  /** Returns the notes of the step, in the order of execution. */
  endStep(effects: readonly Effect[]): TracedNote[] {
    // The effects of asynchronous file calls are added only after the step's code has run.
    for (; this.changes !== null && this.effects < effects.length; this.effects++) {
      if (fileCallIn(effects[this.effects]!))
        this.noted.push({ action: 'handle', place: this.effects, at: undefined });
    }
    const notes = this.inOrder(effects).flatMap(({ at, place, ...note }): TracedNote | [] => {
      if (place === undefined)
        return { ...note, stack: this.resolve(at, note.readFile !== undefined) };
      const effect = effects[place];
      const call = effect && fileCallIn(effect);
      const action = call ? 'write' : effect && ACTIONS[effect.type];
      // The instant writes of a class with files only copy what it shows.
      if (action === undefined || (!call && Reflect.get(effect!, 'isInstant') === true)) return [];
      const stack = call ? this.resolve(this.origins.get(call), true) : this.resolve(at);
      return { action, effect: effect!, stack, ...(effect!.type === 'send' && { to: effect.to }) };
    });
    return [{ action: 'handle', key: INPUT_KEY, stack: this.handler() }, ...notes];
  }

  /** An exit drops most effects of its step, so the others take the positions of their file calls. */
  private inOrder(effects: readonly Effect[]): readonly Noted[] {
    const { noted, positions } = this;
    const last = effects.at(-1);
    if (last?.type !== 'stop' || last.exit === undefined) return noted;
    const calls = effects.map((effect, place) => ({
      note: { action: 'handle', place, at: undefined } as const,
      position: positions.get(fileCallIn(effect)) ?? (effect === effects.at(-2) ? noted.length : 0),
    }));
    return [
      ...calls,
      ...noted.flatMap((note, position) => (note.place === undefined ? { note, position } : [])),
    ]
      .toSorted((a, b) => a.position - b.position)
      .map(({ note }) => note);
  }

  /** The line that created the promise for which a request still waits, with its callers. */
  waitOf(request: string): SourceLocation[] {
    let stack: SourceLocation[] = [];
    const seen = new Set<object>();
    for (let at = this.requests.get(request); at && !seen.has(at); at = this.awaited.get(at)) {
      seen.add(at);
      const own = this.resolve(this.origins.get(at));
      if (own.length > 0) stack = own;
    }
    return stack;
  }

  begin(path: string, _findState: unknown, server: ProbedServer): void {
    if (this.server === undefined) this.effects = 0;
    [this.path, this.server, this.last, this.below] = [path, server, undefined, undefined];
    this.guarded(() => this.compare(() => undefined));
  }

  end(): void {
    this.guarded(() => this.compare(() => this.running()));
  }

  probe(
    kind: ProbeKind,
    line: number,
    column: number,
    _self: unknown,
    [value]: readonly unknown[],
  ): void {
    this.guarded(() => {
      if (!this.columns.has(line)) this.columns.set(line, column);
      const frame = { line, column, name: null };
      const place = this.placeOf(frame);
      if (place === null || this.changes === null) return;
      const hasEnded = kind === 'after' || kind === 'return';
      // A probe after a statement is in its last line, and the statement is named by its first.
      this.compare(() =>
        hasEnded ? this.here(0, line) : kind === 'enter' ? this.here(1) : this.running(),
      );
      if (kind === 'return' && isObject(value) && !this.origins.has(value))
        this.origins.set(value, this.here(0, line));
      // An adapter that returns the Raft's result has decided nothing, but one that does not wait for it has.
      if (
        this.isAdapter(place) &&
        this.last !== undefined &&
        (kind !== 'return' || !this.hasReturnedPromise)
      )
        return;
      this.hasReturnedPromise = kind === 'return' && isObject(value) && 'then' in value;
      if (!this.ran.has(line)) this.ran.set(line, this.here(0, line));
      this.last = { at: { frames: [frame], below: undefined }, hasEnded };
    });
  }

  call(method: string, [first]: readonly unknown[]): void {
    this.guarded(() => {
      const note = (action: SourceAction, key: string, at = this.here()): void =>
        void this.noted.push({ action, key, at });
      this.compare(() => this.here());
      if (method === 'apply' || method === 'applied')
        note('apply', keyOfApply(first as number | null));
      else if (method === 'restore') note('apply', 'applySnapshot');
      else if (method === 'entries') note('handle', LOAD_KEY);
      else if (method === 'answer') {
        const { id, origin } = first as { readonly id: string; readonly origin?: Stack };
        this.noted.push({ action: 'answer', key: keyOfAnswer(id), request: id, at: origin });
      }
    });
  }

  afterCall(method: string, [, reply]: readonly unknown[]): void {
    // A reply is sent after its handler has returned it.
    const at = (): Stack | undefined =>
      method === 'reply' ? this.origins.get(reply as object) : this.here();
    this.guarded(() => this.compare(at, at));
  }

  fileCall(call: { readonly op: string; readonly path: string }): void {
    this.guarded(() => {
      const at = this.here();
      this.origins.set(call, at);
      this.compare(() => at);
      if (call.op === 'read') this.noted.push({ action: 'handle', readFile: call.path, at });
      this.positions.set(call, this.noted.length);
    });
  }

  locate(mayHaveEnded: boolean): Stack | undefined {
    if (mayHaveEnded) return this.last?.at;
    const here = this.here();
    return here === this.below ? undefined : here;
  }

  created(promise: object): void {
    this.origins.set(promise, this.here());
  }

  awaits(promise: object, awaited: object): void {
    this.awaited.set(promise, awaited);
  }

  requested(id: string, promise: object): void {
    this.isRequest = true;
    this.requests.set(id, promise);
  }

  attached(): Stack | undefined {
    this.end();
    return this.here();
  }

  resumed(below: unknown): void {
    this.end();
    this.below = below as Stack | undefined;
  }

  /** Notes what has changed since the last comparison. Only a call of the host has an `emitter`. */
  private compare(actor: () => Stack | undefined, emitter?: () => Stack | undefined): void {
    const { server, changes, noted } = this;
    if (server === undefined || changes === null) return;
    for (; this.effects < server.effectCount(); this.effects++)
      noted.push({ action: 'handle', place: this.effects, at: emitter?.() });
    if (this.glances++ > MAX_GLANCES) return;
    for (const change of changes.see(() => server.glance() as PeerView | undefined))
      noted.push({ ...change, at: actor() });
  }

  private running(): Stack | undefined {
    return this.last?.hasEnded === false ? this.last.at : undefined;
  }

  /** The current stack without its `skipped` innermost frames. `line` replaces that of the first. */
  private here(skipped = 0, line?: number): Stack | undefined {
    const frames = callSites()
      .filter((site) => site.getFileName() === this.path)
      .slice(skipped)
      .map((site, at) => ({
        line: (at === 0 ? line : undefined) ?? site.getLineNumber()!,
        column: site.getColumnNumber()!,
        name: site.getFunctionName(),
      }));
    return frames.length === 0 ? this.below : { frames, below: this.below };
  }

  /** The first line of the outermost function under which the step ran most of its lines. */
  private handler(): SourceLocation[] {
    const roots = new Map<string, SourceLocation[]>();
    for (const stack of this.ran.values()) {
      // A request is received by the function that the adapter calls, even if that awaits a lock.
      const root = this.resolve(
        this.isRequest ? stack : stack && { ...stack, below: undefined },
      ).at(-1);
      if (root?.function === undefined) continue;
      const name = `${root.file} ${root.function}`;
      roots.set(name, [...(roots.get(name) ?? []), root]);
    }
    return [...roots.values()].toSorted((a, b) => b.length - a.length)[0]?.slice(0, 1) ?? [];
  }

  /** The user's lines of a stack. Those of the adapter count only if there is no other, or if it `keepsAdapter`. */
  private resolve(stack: Stack | undefined, keepsAdapter = false): SourceLocation[] {
    const lines: SourceLocation[] = [];
    for (let at = stack, count = 0; at !== undefined && count < MAX_CHAIN; at = at.below, count++) {
      for (const frame of at.frames) {
        const place = this.placeOf(frame);
        if (place !== null) lines.push(this.text.named(place, frame.name));
      }
    }
    const own = lines.filter((each, at) => (keepsAdapter && at === 0) || !this.isAdapter(each));
    return own.length > 0 ? own : lines;
  }

  private isAdapter({ file }: Place): boolean {
    this.adapter ??= canonicalPath(this.path.replace(IN_REALM, ''));
    return file === this.adapter;
  }

  /** Returns null for generated code, our substitutes for Node's modules, and packages other than a Raft. */
  private placeOf({ line, column }: Frame): Place | null {
    const key = `${line}:${this.columns.get(line) ?? column}`;
    if (!this.places.has(key)) {
      const [, path = '', number] =
        /^(.*):(\d+):\d+$/.exec(originalLocation(`${this.path}:${key}`)) ?? [];
      const file = SUBSTITUTE.test(path) ? null : canonicalPath(path);
      const isOwn = file !== null && (!isPackage(file) || this.text.isAboutRaft(file));
      this.places.set(key, isOwn ? { file, line: Number(number) } : null);
    }
    return this.places.get(key)!;
  }

  /** The purity guard is meant for the peer, and the code that `show` runs is no part of the step. */
  private guarded(body: () => void): void {
    if (this.isBusy) return;
    const step = stepUnderWay();
    this.isBusy = true;
    leaveStep();
    try {
      body();
    } finally {
      this.isBusy = false;
      if (step !== null) enterStep(step.peer, step.input);
    }
  }
}

function fileCallIn(effect: Effect): object | undefined {
  return (
    effect.type === 'saveBlob'
      ? effect.file?.call
      : effect.type === 'log'
        ? effect.incident?.call
        : undefined
  ) as object | undefined;
}

function isObject(value: unknown): value is object {
  return typeof value === 'object' && value !== null;
}
