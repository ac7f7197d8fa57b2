/**
 * Observes what each traced line of JavaScript does: which objects it creates, and which fields of
 * the Raft state it changes. Of the peer's code, it runs at most `view`.
 */
import type { Runtime } from 'node:inspector';
import type { SourceAction } from '../../contract/index.ts';
import { fieldsOf, readRaftFields, type RaftFields } from '../../lib/raft-fields.ts';
import type { StateCopies } from './field-changes.ts';
import { inspectorSession, readValues, request, variablesIn } from './own-inspector.ts';
import type { Pause, TracedLine } from './trace.ts';

/** Something that a line did. */
export interface Observation {
  readonly action: SourceAction;
  readonly line: TracedLine;
  readonly key?: string;
  readonly text?: string | undefined;
  /** The request that an `answer` ends, if that is known. */
  readonly request?: string;
  /** For an `answer`, the `return` from which its line has taken the result. */
  readonly result?: TracedLine | undefined;
}

/** The values that a line can see. */
interface Sight extends Pick<Pause, 'line' | 'actor' | 'isEntry'> {
  readonly self: unknown;
  /** The `#private` fields of `self`. */
  readonly own: object | null;
  readonly roots: readonly unknown[];
  /** The roots that cannot be the state. */
  readonly locals: readonly unknown[];
}

/** The functions of the hosts of classes that write and apply, by file and name. */
const HOST_CALLS: readonly (readonly [pattern: RegExp, action: SourceAction])[] = [
  [
    /(?:(?:inside|incarnation)\.[jt]s (?:store|save\w+|append|truncate)|persister\.ts save\w+)$/,
    'write',
  ],
  [/(?:(?:inside|incarnation)\.[jt]s (?:apply|restore)|class-solution\.ts send\d*)$/, 'apply'],
];

/** How far from a variable new objects are looked for. */
const SCAN_DEPTH = 3;
/** The versions of the state that are compared at each pause. */
const MAX_STATES = 4;

export class Watcher {
  readonly observations: Observation[] = [];
  /** The line after which each object was first seen, in that order. */
  readonly origins = new Map<object, TracedLine>();
  /** The objects that were first seen where no line had just run, and so are older than the step. */
  readonly inherited = new Set<object>();
  /** The files whose functions ran as methods of the state. */
  readonly owners = new Set<string>();
  /** The objects that hold Raft's fields, newest last, each with its last reading. */
  private readonly states = new Map<object, RaftFields>();
  /** The older versions that are no longer compared. */
  private readonly retired = new Set<object>();
  /** For each class with `#private` fields, this holds an object that holds them; null for other classes. */
  private readonly hidden = new Map<string, Record<string, unknown> | null>();

  /** A history uses these copies to compare the views of a pure peer's states. */
  readonly copies: StateCopies | undefined;

  constructor(copies?: StateCopies) {
    this.copies = copies;
  }

  /** Starts to compare a state, as it is now. */
  adopt(state: object | null): void {
    const fields = state && readRaftFields(state);
    if (fields !== null) this.states.set(state!, fields);
  }

  see({ frame, line, actor, source, isEntry }: Pause): void {
    const call = `${source} ${frame.functionName}`;
    const action = line === null && HOST_CALLS.find(([pattern]) => pattern.test(call))?.[1];
    if (action) this.observations.push({ action, line: actor });
    const scopes = frame.scopeChain.filter(({ type }) =>
      line === null ? type === 'local' : /^(?:local|block|closure)$/.test(type),
    );
    const [self, returned, ...held] = readValues(inspectorSession(), [
      line === null ? { type: 'undefined' } : frame.this,
      frame.returnValue ?? { type: 'undefined' },
      ...scopes.map(({ object }) => object),
    ]);
    const roots = [
      returned,
      ...held.map((scope) => Object.fromEntries(variablesIn(scope as object))),
    ];
    const own = line === null ? null : this.privateFields(frame.this);
    // Local variables only copy the state, but a closure may be the state.
    const locals = roots.filter((_, at) => at > 0 && scopes[at - 1]!.type !== 'closure');
    this.observe({ line, actor, isEntry, self, own, roots, locals });
  }

  observe({ line, actor, isEntry, self, own, roots, locals }: Sight): void {
    const fresh = this.scan([self, own, ...roots], actor);
    if (isEntry) for (const object of fresh) this.inherited.add(object);
    const candidates = fresh.filter((object) => !locals.includes(object));
    for (const change of this.copies?.see(candidates) ?? [])
      this.observations.push({ ...change, line: actor });
    // An object under construction becomes a state.
    const receiver = own ?? self;
    const isNew = typeof receiver === 'object' && receiver !== null && !this.states.has(receiver);
    if (isNew && !candidates.includes(receiver) && !this.retired.has(receiver))
      candidates.push(receiver);
    if (line !== null) this.compare(candidates, actor);
    if (line !== null && this.states.has((own ?? self) as object)) this.owners.add(line.file);
  }

  /** Returns the objects near `roots` that are seen for the first time, outermost first. */
  scan(roots: readonly unknown[], actor: TracedLine): object[] {
    const fresh: object[] = [];
    const seen = new Set<object>();
    for (let level = roots, depth = 0; depth <= SCAN_DEPTH; depth++) {
      const next: unknown[] = [];
      for (const value of level) {
        if (typeof value !== 'object' || value === null || seen.has(value)) continue;
        seen.add(value);
        if (!this.origins.has(value)) {
          this.origins.set(value, actor);
          fresh.push(value);
        }
        if (depth < SCAN_DEPTH) for (const [, child] of fieldsOf(value)) next.push(child);
      }
      level = next;
    }
    return fresh;
  }

  /** A state changes in place, or is replaced by a copy with the same fields. */
  private compare(fresh: readonly object[], actor: TracedLine): void {
    const changes = new Map<string, SourceAction>();
    const update = (state: object, before: RaftFields | undefined, now: RaftFields): void => {
      this.states.set(state, now);
      for (const [path, { action, name, value }] of now) {
        // A follower's index may be set for the first time.
        const initial = before !== undefined && action === 'progress' ? '' : value;
        const old = before?.get(path)?.value ?? initial;
        if (old !== value) changes.set(describeChange(name, old, value), action);
      }
    };
    for (const [state, before] of this.states)
      update(state, before, readRaftFields(state) ?? before);
    for (const object of fresh) {
      const now = readRaftFields(object);
      if (now === null) continue;
      const previous = [...this.states].findLast(([, fields]) => shapeOf(fields) === shapeOf(now));
      if (previous !== undefined && this.states.size >= MAX_STATES) {
        this.states.delete(previous[0]);
        this.retired.add(previous[0]);
      }
      if (this.states.size < 2 * MAX_STATES) update(object, previous?.[1], now);
    }
    for (const [text, action] of changes) {
      // A change is seen again when the copy that has it replaces the state.
      const last = this.observations.findLast((each) => each.action === action);
      if (last?.text !== text || action === 'log')
        this.observations.push({ action, line: actor, text });
    }
  }

  /** Only the inspector can read `#private` fields. */
  private privateFields({ objectId, className = '' }: Runtime.RemoteObject): object | null {
    if (objectId === undefined || this.hidden.get(className) === null) return null;
    const { privateProperties = [] } = request(inspectorSession(), 'Runtime.getProperties', {
      objectId,
      ownProperties: true,
    }) as { readonly privateProperties?: readonly Runtime.PropertyDescriptor[] };
    const data = privateProperties.filter(({ value }) => value !== undefined);
    const fields = data.length === 0 ? null : (this.hidden.get(className) ?? {});
    this.hidden.set(className, fields);
    const values = readValues(
      inspectorSession(),
      data.map(({ value }) => value!),
    );
    for (const [at, { name }] of data.entries()) fields![name] = values[at];
    return fields;
  }
}

function shapeOf(fields: RaftFields): string {
  const paths = [...fields].flatMap(([path, { action }]) => (action === 'progress' ? [] : path));
  return paths.toSorted().join(',');
}

/** What follows a `~` in a value is only a fingerprint. */
function describeChange(name: string, before: string, after: string): string {
  const [from, to] = [before, after].map((value) => value.split('~')[0]!);
  if (from === '' || to === '' || from === to) return `changes ${name}`;
  return `${before.includes('~') ? 'changes' : 'sets'} ${name} from ${from} to ${to}`;
}
