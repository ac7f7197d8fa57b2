/**
 * Pauses another thread and asks where it is. A thread in an endless loop receives no messages, so
 * this uses the inspector protocol: it pauses the thread and evaluates a query on its stack, which
 * `answerLocationQueries` in status.ts answers.
 *
 * The monitor thread loads this module at the start of every command, so it imports nothing else.
 */
import { Session } from 'node:inspector';

/** What a paused thread is executing. */
export interface StackLocation {
  /** The server whose code is running, or NONE. */
  readonly server: number;
  /** The server's input: the type of an input, `init`, or `task` for code that awaits. */
  readonly input: string;
  /** The position in the user's code, such as `/home/me/raft.ts:12:7`; empty if unknown. */
  readonly place: string;
  /** Whether the innermost frame is in a realm's runtime. */
  readonly isInRuntime?: boolean;
  /** The size of the thread's JavaScript heap. */
  readonly heapMb: number;
}

/** Called while the thread is still paused. Receives null if the thread did not answer. */
type LocationListener = (location: StackLocation | null) => void;

/** The event on `process` that asks for the location. */
export const LOCATION_QUERY = 'raft-sim: locate';

/** A frame in a realm gives no answer, because a use of its `process` would count as the class's own. */
const expressionOf = (mayStep: boolean): string => `(() => {
  const answers = [];
  if (typeof raftSim === 'object') return undefined;
  process.emit(${JSON.stringify(LOCATION_QUERY)}, new Error('here'), answers, ${mayStep});
  return answers[0];
})()`;

/**
 * A loop that awaits spends most of its time in a realm's promises, where no frame is the user's. The main
 * thread then executes up to this many further statements, until it is back in that loop.
 */
const MAX_STATEMENTS = 200;

/** A worker that is busy in native code, such as a regular expression, cannot be paused. */
const WORKER_TIMEOUT_MS = 5_000;

/** The event on `process` that asks whether a debugger may be attached. */
export const DEBUGGER_QUERY = 'raft-sim: debugged';

/**
 * In the monitor thread: asks whether the main thread's inspector is open. The question does not pause
 * that thread, so the user's debugger notices nothing.
 */
export function askIfDebugged(onAnswer: (isDebugged: boolean) => void): void {
  const session = new Session();
  session.connectToMainThread();
  const expression = `((answers) => (process.emit(${JSON.stringify(DEBUGGER_QUERY)}, answers), answers[0]))([])`;
  session.post('Runtime.evaluate', { expression }, (_, reply?: { result: { value?: unknown } }) => {
    // A session must not be closed while it delivers a message.
    setImmediate(() => {
      session.disconnect();
      onAnswer(reply?.result.value === true);
    });
  });
}

/** The monitor thread calls this to locate the main thread and then resume it. */
export function locateMainThread(onLocation: LocationListener): void {
  const session = new Session();
  session.connectToMainThread();
  const connection: Connection = {
    post: (method, params, onReply) => session.post(method, params, (_, reply) => onReply?.(reply)),
    onPause: (listener) => session.on('Debugger.paused', ({ params }) => listener(params)),
    close: () => session.post('Debugger.disable', () => session.disconnect()),
  };
  pauseAndLocate(connection, onLocation, MAX_STATEMENTS);
}

let workerInspector: WorkerInspector | null = null;

/**
 * In the main thread: locates a worker, then resumes it. To terminate the worker instead,
 * `onLocation` returns a function that does so. The worker then stays paused until the inspector has
 * detached from all workers, and that function is called. The order matters, because Node aborts the
 * whole process if the inspector sends anything to a worker that is exiting.
 */
export function locateWorker(
  threadId: number,
  onLocation: (location: StackLocation | null) => (() => void) | null,
): void {
  const inspector = (workerInspector ??= new WorkerInspector());
  const report: LocationListener = (location) => {
    const terminate = onLocation(location);
    if (terminate !== null) inspector.terminations.set(threadId, terminate);
  };
  const connection = inspector.connect(threadId);
  if (connection === null) {
    report(null);
    return inspector.closeIfIdle();
  }
  const timer = setTimeout(() => cancel(), WORKER_TIMEOUT_MS);
  const cancel = pauseAndLocate(connection, (location) => {
    clearTimeout(timer);
    report(location);
  });
}

/** A connection to the debugger of another thread. */
interface Connection {
  post(method: string, params?: object, onReply?: (reply: Reply | undefined) => void): void;
  onPause(listener: (pause: Pause) => void): void;
  /** Disables the debugger, which resumes the thread. No listener is called after this. */
  close(): void;
}

interface Pause {
  /** Innermost first. */
  readonly callFrames: readonly { readonly callFrameId: string }[];
}

interface Reply {
  readonly result?: { readonly value?: StackLocation };
  readonly exceptionDetails?: object;
}

/** Returns a function that gives up waiting and reports null. */
function pauseAndLocate(
  connection: Connection,
  onLocation: LocationListener,
  statementsLeft = 0,
): () => void {
  const finish = (location: StackLocation | null): void => {
    onLocation(location);
    connection.close();
  };
  // Hosted code has its own `process` object, so try each caller until one reaches the real one.
  const query = ([frame, ...callers]: Pause['callFrames']): void => {
    if (frame === undefined) return finish(null);
    const expression = expressionOf(statementsLeft > 0);
    const params = { callFrameId: frame.callFrameId, expression, returnByValue: true };
    connection.post('Debugger.evaluateOnCallFrame', params, (reply) => {
      const location = reply?.exceptionDetails === undefined ? reply?.result?.value : undefined;
      if (location === undefined) query(callers);
      else if (statementsLeft-- > 0 && location.isInRuntime === true)
        connection.post('Debugger.stepInto');
      else finish(location);
    });
  };
  connection.onPause(({ callFrames }) => query(callFrames));
  connection.post('Debugger.enable');
  connection.post('Debugger.pause');
  return () => finish(null);
}

/**
 * Reaches the inspectors of all workers through that of the main thread. There is at most one
 * instance, because every session receives the messages of all workers.
 */
class WorkerInspector {
  /** The functions that terminate workers once they are detached, by thread id. */
  readonly terminations = new Map<number, () => void>();
  private readonly session = new Session();
  /** The inspector session of each worker, by thread id. */
  private readonly sessionIds = new Map<number, string>();
  /** The listeners of each open connection, by request id or event name. */
  private readonly listeners = new Map<string, Map<number | string, (data: never) => void>>();
  private lastRequestId = 0;

  constructor() {
    const { session, sessionIds, listeners } = this;
    session.connect();
    session.on('NodeWorker.attachedToWorker', ({ params: { sessionId, workerInfo } }) => {
      // Only the title, such as `[worker 3]`, has the thread id. `workerId` counts inspectors.
      const [, threadId] = /^\[worker (\d+)\]/.exec(workerInfo.title) ?? [];
      sessionIds.set(Number(threadId), sessionId);
    });
    session.on('NodeWorker.receivedMessageFromWorker', ({ params: { sessionId, message } }) => {
      if (!listeners.has(sessionId)) return;
      const { id, method, result, params } = JSON.parse(message) as WorkerMessage;
      listeners.get(sessionId)!.get(id ?? method ?? '')?.((result ?? params) as never);
    });
    // This also attaches workers that start later.
    session.post('NodeWorker.enable', { waitForDebuggerOnStart: false });
  }

  /** Returns null if the worker is not attached. */
  connect(threadId: number): Connection | null {
    const sessionId = this.sessionIds.get(threadId);
    if (sessionId === undefined) return null;
    const listeners = new Map<number | string, (data: never) => void>();
    this.listeners.set(sessionId, listeners);
    const post: Connection['post'] = (method, params = {}, onReply) => {
      const id = ++this.lastRequestId;
      if (onReply !== undefined) listeners.set(id, onReply);
      const message = JSON.stringify({ id, method, params });
      this.session.post('NodeWorker.sendMessageToWorker', { sessionId, message });
    };
    return {
      post,
      onPause: (listener) => listeners.set('Debugger.paused', listener),
      close: () => {
        // The worker's next task may have opened a connection in the meantime.
        if (this.listeners.get(sessionId) !== listeners) return;
        this.listeners.delete(sessionId);
        if (!this.terminations.has(threadId)) post('Debugger.disable');
        this.closeIfIdle();
      },
    };
  }

  /**
   * Detaches from all workers. While it is attached, a worker that pauses itself to trace the lines
   * of a step would wait for this thread to resume it, and could not even be terminated.
   */
  closeIfIdle(): void {
    // A session must not be closed while it delivers a message.
    setImmediate(() => {
      if (this.listeners.size > 0 || workerInspector !== this) return;
      workerInspector = null;
      // Closing the session alone would leave the workers attached.
      for (const sessionId of this.sessionIds.values()) {
        this.session.post('NodeWorker.detach', { sessionId });
      }
      this.session.disconnect();
      for (const terminate of this.terminations.values()) terminate();
    });
  }
}

/** A reply, with `id` and `result`, or an event, with `method` and `params`. */
interface WorkerMessage {
  readonly id?: number;
  readonly result?: object;
  readonly method?: string;
  readonly params?: object;
}
