/**
 * Finds the calls that take or release a lock, directly or through helpers. There are no types, so a
 * call stands for every function of its name. A wrong guess about a helper never removes a scheduling
 * point: it only changes which line the point belongs to.
 */
import { childOf, closest, parametersIn, type GoNode } from './syntax.ts';

/** After `tries` the lock may be held. `relays` takes and releases it, or uses a channel, for the caller. */
export type Effect = 'takes' | 'tries' | 'releases' | 'relays';

export interface LockCall {
  readonly effect: Effect;
  /** Whether the scheduling point is inside the function that is called. */
  readonly isHelper: boolean;
}

/** The methods of sync.Locker and its relatives, which any type may have. */
function effectOfMethod(name: string): Effect | undefined {
  if (/^R?Lock$/.test(name)) return 'takes';
  if (/^TryR?Lock$/.test(name)) return 'tries';
  return /^R?Unlock$/.test(name) ? 'releases' : undefined;
}

export class Locks {
  /** The functions and the values that each name may stand for. */
  private readonly meanings = new Map<string, GoNode[]>();
  /** The calls and the return statements of each function, in the order of the source. */
  private readonly actions = new Map<GoNode | undefined, GoNode[]>();
  private readonly calls = new Map<GoNode, LockCall | undefined>();
  private readonly effects = new Map<GoNode, Effect | undefined>();

  /** `nodes` are those of all files that may call each other. */
  constructor(nodes: readonly GoNode[]) {
    for (const node of nodes) {
      const name = declaredName(node);
      if (name !== undefined) this.meanings.getOrInsert(name, []).push(node);
      if (isCall(node) || node.type === 'return_statement')
        this.actions.getOrInsert(ownerOf(node), []).push(node);
    }
  }

  /** Says what `node` does, if it is a call that concerns a lock. */
  callAt(node: GoNode): LockCall | undefined {
    if (!isCall(node)) return undefined;
    return remember(this.calls, node, () => {
      const callee = calleeOf(node);
      const name = nameOf(callee);
      const meanings = this.meanings.get(name) ?? [];
      // The argument of `(*sync.Mutex).Lock(&mu)` is its receiver.
      const isPlain = node.children.at(-1)!.children.length === 0 || callee.text.startsWith('(*');
      // A spin lock is taken by an atomic operation.
      const own = name.startsWith('CompareAndSwap') ? 'tries' : undefined;
      const values = isPlain ? [callee, ...meanings] : [];
      const direct = own ?? values.map((each) => this.effectOfValue(each)).find(Boolean);
      if (direct !== undefined) return { effect: direct, isHelper: false };
      const effect = meanings.map((each) => this.effectOfFunction(each)).find(Boolean);
      return effect && { effect, isHelper: true };
    });
  }

  /** Whether `call` is all that a method such as `Lock` does to locks, so that its callers have the point. */
  isForwarded(call: GoNode): boolean {
    const owner = ownerOf(call);
    return (
      owner?.type === 'method_declaration' &&
      childOf(owner, 'parameters')?.children.length === 0 &&
      effectOfMethod(declaredName(owner)!) === this.callAt(call)?.effect &&
      this.lockCallsOf(owner).length === 1
    );
  }

  /** The lines at which the function `node` acts only for its caller. Reports name the caller instead. */
  helperLinesOf(node: GoNode): readonly number[] {
    const isReturned = node.parent?.parent?.type === 'return_statement';
    if (!isFunction(node) || (declaredName(node) === undefined && !isReturned)) return [];
    const calls = this.lockCallsOf(node);
    // A function that releases its caller's lock and takes it again has sections of its own.
    const isRelocking = calls.length > 1 && this.callAt(calls[0]!)!.effect === 'releases';
    if (isRelocking || this.effectOfFunction(node) === undefined) return [];
    // Deferred calls run at the closing brace.
    const end = node.line + node.text.split('\n').length - 1;
    return [...calls, soleStatement(node) ?? []]
      .flat()
      .map(({ line }) => line)
      .concat(end);
  }

  /** What a call of `mu.Lock` does, or of the function that `rf.guard()` returns. */
  private effectOfValue(value: GoNode): Effect | undefined {
    if (isCall(value)) return this.callAt(value)?.effect === 'takes' ? 'releases' : undefined;
    return value.type === 'selector_expression' ? effectOfMethod(nameOf(value)) : undefined;
  }

  /** Deferred calls come last. */
  private lockCallsOf(owner: GoNode): readonly GoNode[] {
    return (this.actions.get(owner) ?? [])
      .filter((each) => this.callAt(each) !== undefined)
      .toSorted((a, b) => Number(isDeferred(a)) - Number(isDeferred(b)));
  }

  /** A function that only has critical sections of its own has no effect. */
  private effectOfFunction(node: GoNode): Effect | undefined {
    if (!isFunction(node)) return undefined;
    return remember(this.effects, node, () => {
      const all = this.lockCallsOf(node);
      const effectOf = (call: GoNode | undefined): unknown => call && this.callAt(call)!.effect;
      const calls = all.filter((call) => effectOf(call) !== 'relays');
      const sole = soleStatement(node);
      if (calls.length === 0) {
        const isChannel = /^(?:send|select)_statement$/.test(sole?.type ?? '');
        const isRelay = all.length === 1 && sole !== undefined && !/\bfunc\b/.test(sole.text);
        if (isChannel || isRelay) return 'relays';
      } else if (effectOf(calls[0]) === 'releases')
        return effectOf(calls.at(-1)) === 'releases' ? 'releases' : 'relays';
      else if (!calls.some((call) => effectOf(call) === 'releases'))
        return calls.some((call) => effectOf(call) === 'takes') ? 'takes' : 'tries';
      const actions = this.actions.get(node) ?? [];
      const holdsAt = (exit: GoNode): boolean =>
        effectOf(calls.findLast((call) => leadsTo(call, exit))) === 'takes';
      const exits = actions.filter((each) => !isCall(each));
      if (!calls.some(isDeferred) && exits.some(holdsAt)) return 'tries';
      // `withLock(func() { ... })` runs its caller's code.
      const names = parametersIn(childOf(node, 'parameters')).map(({ name }) => name);
      const runs = actions.some((each) => isCall(each) && names.includes(calleeOf(each).text));
      return all.length > 0 && runs ? 'relays' : undefined;
    });
  }
}

/** A recursive call finds `undefined`. */
function remember<T>(map: Map<GoNode, T | undefined>, key: GoNode, find: () => T): T | undefined {
  if (!map.has(key)) map.set(key, undefined).set(key, find());
  return map.get(key);
}

function isFunction({ type }: GoNode): boolean {
  return (
    type === 'func_literal' || type === 'function_declaration' || type === 'method_declaration'
  );
}

/** Without types, `f[T](x)` looks like a conversion. A call that `go` starts is not this goroutine's. */
function isCall({ type, parent }: GoNode): boolean {
  const hasArguments = type === 'call_expression' || type === 'type_conversion_expression';
  return hasArguments && parent?.type !== 'go_statement';
}

function calleeOf(call: GoNode): GoNode {
  let callee = call.children[0]!;
  while (/^(?:parenthesized_expression|generic_type|index_expression)$/.test(callee.type))
    callee = callee.children[0]!;
  return callee;
}

/** The last name in `rf.mu.Lock`, or '' if the expression does not end with one. */
function nameOf(node: GoNode): string {
  const last = node.children.at(-1) ?? node;
  return last.type.endsWith('identifier') ? last.text : '';
}

/** The name of a function, or of the variable or field to which a value is assigned. */
function declaredName(node: GoNode): string | undefined {
  if (!isFunction(node) && !isCall(node) && node.type !== 'selector_expression') return undefined;
  const list = node.parent!;
  if (list.field !== 'right' && list.field !== 'value') return childOf(node, 'name')?.text;
  if (list.type !== 'expression_list' && list.type !== 'literal_element') return undefined;
  const targets = childOf(list.parent, 'left') ?? list.parent!;
  return nameOf(targets.children[list.children.indexOf(node)] ?? list) || undefined;
}

/** The function that runs `node`. A literal that is called or deferred on the spot is part of another. */
function ownerOf(node: GoNode): GoNode | undefined {
  return closest(
    node,
    (each) => isFunction(each) && !(each.field === 'function' && isCall(each.parent!)),
  );
}

function isDeferred(call: GoNode): boolean {
  const owner = ownerOf(call);
  return closest(call, (each) => each === owner || isDeferredCall(call, each)) !== owner;
}

/** The arguments of a deferred call, and `rf.guard()` in `defer rf.guard()()`, are evaluated at once. */
function isDeferredCall(call: GoNode, each: GoNode): boolean {
  const deferred = each.type === 'func_literal' ? each.parent! : each === call ? call : undefined;
  return deferred?.parent?.type === 'defer_statement';
}

function soleStatement(node: GoNode): GoNode | undefined {
  const statements = childOf(node, 'body')?.children[0]?.children;
  return statements?.length === 1 ? statements[0] : undefined;
}

/** Whether `call` precedes `exit`, and is not in a branch that returns before it. */
function leadsTo(call: GoNode, exit: GoNode): boolean {
  const branch = closest(call, ({ type }) => type === 'statement_list') ?? call;
  const returns = branch.children.at(-1)?.type === 'return_statement';
  return call.from < exit.to && (exit.to <= branch.to || !returns);
}
