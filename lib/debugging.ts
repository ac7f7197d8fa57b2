/**
 * The user's JavaScript debugger. The simulator runs a peer many times, and a breakpoint should stop
 * only in the run that the user has asked for. Without Node, there is never a debugger.
 */

/** Returns one of Node's modules without importing it, because this code also runs in browsers. */
export function nodeModule(name: string): unknown {
  // oxlint-disable-next-line no-restricted-globals -- no run depends on what this returns
  const { process } = globalThis as { process?: { getBuiltinModule?(name: string): unknown } };
  return process?.getBuiltinModule?.(name);
}

export interface InspectorSession {
  connect(): void;
  disconnect(): void;
  post(method: string, params: object, done?: (error: Error | null, answer: unknown) => void): void;
}

interface Inspector {
  url(): string | undefined;
  readonly console: { log(text: string): void };
  readonly Session: new () => InspectorSession;
}

let loaded: Inspector | null | undefined;

export function inspector(): Inspector | null {
  if (loaded !== undefined) return loaded;
  const { features } = (nodeModule('process') ?? {}) as { features?: { inspector?: boolean } };
  return (loaded = features?.inspector === true ? (nodeModule('inspector') as Inspector) : null);
}

/** Whether this thread's inspector is open, so that a debugger may be attached. */
export function isDebugged(): boolean {
  return inspector()?.url() !== undefined;
}

/** Prints a line in the console of an attached debugger, and nowhere else. */
export function printInDebugger(text: string): void {
  if (isDebugged()) inspector()!.console.log(text);
}

/** A test runner may give this module another global object than the inspector uses. It needs Node. */
export function realGlobal(): Record<string, unknown> {
  const vm = nodeModule('vm') as { runInThisContext(code: string): Record<string, unknown> };
  return vm.runInThisContext('globalThis');
}

const TASK_GLOBAL = 'raftSimUnobserved';

/**
 * Runs `body` so that no breakpoint and no `debugger` statement stops in it. One session cannot switch
 * off the breakpoints of another, but V8 ignores all of them while it evaluates with `disableBreaks`.
 */
export function withoutBreakpoints<T>(body: () => T): T {
  if (!isDebugged()) return body();
  const global = realGlobal();
  // If the inspector does not evaluate the task, it runs afterwards, with breakpoints.
  let conclude = body;
  global[TASK_GLOBAL] = (): void => {
    try {
      const result = body();
      conclude = () => result;
    } catch (error) {
      conclude = () => {
        throw error;
      };
    }
  };
  const session = new (inspector()!.Session)();
  session.connect();
  session.post('Runtime.evaluate', { expression: `${TASK_GLOBAL}()`, disableBreaks: true });
  session.disconnect();
  Reflect.deleteProperty(global, TASK_GLOBAL);
  return conclude();
}
