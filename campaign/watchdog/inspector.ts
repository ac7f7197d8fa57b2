/**
 * Asks a worker thread where it is. One that is in an endless loop hears no message, so it is stopped by the inspector's
 * protocol, and answers from there.
 */
import { Session } from 'node:inspector';
import { whereaboutsAt, type Whereabouts } from './status.ts';

const QUESTION = 'raft-sim: where are you?';

/** One that waits in native code, such as a regular expression, cannot be stopped. */
const WAIT_MS = 5_000;

/** Evaluated where the thread was stopped. */
const ASK = `(() => {
  const answers = [];
  process.emit(${JSON.stringify(QUESTION)}, new Error('here'), answers);
  return answers[0];
})()`;

/** In a worker, once: it will answer from now on. */
export function answerQuestions(): void {
  const events: NodeJS.EventEmitter = process;
  events.on(QUESTION, (here: unknown, answers: Whereabouts[]) => answers.push(whereaboutsAt(here)));
}

/** What a worker's inspector says, as far as it is read here. */
interface Message {
  readonly id?: number;
  readonly method?: string;
  readonly params?: { readonly callFrames: readonly { readonly callFrameId: string }[] };
  readonly result?: {
    readonly result?: { readonly value?: Whereabouts };
    readonly exceptionDetails?: object;
  };
}

type Hear = (answer: Whereabouts | null) => void;

/** The number of the question itself among the messages to a worker. */
const ASKED = 3;

/** The inspectors of all workers, by way of that of this thread. There is one: each of several would hear all of them. */
class Interviewer {
  private readonly session = new Session();
  /** By thread. */
  private readonly names = new Map<number, string>();
  /** By name. */
  private readonly waiting = new Map<string, Hear>();
  /** By name: the frames that have not been asked, innermost first. */
  private readonly frames = new Map<string, string[]>();

  constructor() {
    const { session, names, waiting } = this;
    session.connect();
    session.on('NodeWorker.attachedToWorker', ({ params: { sessionId, workerInfo } }) => {
      // Only the title, such as `[worker 3]`, has the number of the thread; the id counts inspectors.
      const [, thread] = /^\[worker (\d+)\]/.exec(workerInfo.title) ?? [];
      names.set(Number(thread), sessionId);
    });
    session.on('NodeWorker.receivedMessageFromWorker', ({ params: { sessionId, message } }) => {
      if (waiting.has(sessionId)) this.receive(sessionId, JSON.parse(message) as Message);
    });
    // Those to come are attached as they start.
    session.post('NodeWorker.enable', { waitForDebuggerOnStart: false });
  }

  ask(threadId: number, hear: Hear): void {
    const name = this.names.get(threadId);
    if (name === undefined) {
      hear(null);
      return;
    }
    const timer = setTimeout(() => this.finish(name, null), WAIT_MS);
    this.waiting.set(name, (answer) => {
      clearTimeout(timer);
      hear(answer);
    });
    this.send(name, 1, 'Debugger.enable');
    this.send(name, 2, 'Debugger.pause');
  }

  private receive(name: string, { id, method, params, result }: Message): void {
    if (method === 'Debugger.paused') {
      const frames = params!.callFrames.map(({ callFrameId }) => callFrameId);
      this.frames.set(name, frames);
      this.evaluate(name);
    }
    if (id !== ASKED) return;
    // A hosted guest has a process of its own: then whoever called it is asked.
    const hasFailed = result?.exceptionDetails !== undefined;
    const answer = hasFailed ? null : (result?.result?.value ?? null);
    if (answer === null && this.frames.get(name)!.length > 0) this.evaluate(name);
    else this.finish(name, answer);
  }

  /** Asks the innermost frame that has not been asked. */
  private evaluate(name: string): void {
    const callFrameId = this.frames.get(name)!.shift();
    const asked = { callFrameId, expression: ASK, returnByValue: true };
    this.send(name, ASKED, 'Debugger.evaluateOnCallFrame', asked);
  }

  private finish(name: string, answer: Whereabouts | null): void {
    const hear = this.waiting.get(name);
    this.waiting.delete(name);
    // Whoever hears may end the thread, which must still stand still then.
    hear?.(answer);
    // It goes on.
    this.send(name, 4, 'Debugger.disable');
  }

  private send(sessionId: string, id: number, method: string, params: object = {}): void {
    const message = JSON.stringify({ id, method, params });
    this.session.post('NodeWorker.sendMessageToWorker', { sessionId, message });
  }
}

let interviewer: Interviewer | null = null;

/** Tells `hear` where the thread is, and lets it go on after that. null: it did not say. */
export function askWorker(threadId: number, hear: Hear): void {
  interviewer ??= new Interviewer();
  interviewer.ask(threadId, hear);
}
