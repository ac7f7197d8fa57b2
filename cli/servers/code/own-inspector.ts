/** A client of this thread's own V8 inspector, whose requests complete synchronously. */
import { Session, type Debugger, type Runtime } from 'node:inspector';
import { enterStep, leaveStep, stepUnderWay } from '../../../sim/peer/purity-guard.ts';
import { Scripts } from './scripts.ts';

/** The global through which values pass between the program and the inspector. */
const HOLDER = '__raftSimHeld';
const holder = globalThis as { [HOLDER]?: unknown };

/** The scripts of this thread. It is filled once {@link inspectorSession} has been called. */
export const scripts = new Scripts();

let connected: Session | undefined;

/** The shared session. Enabling the debugger lists every loaded script, so it is done once. */
export function inspectorSession(): Session {
  if (connected !== undefined) return connected;
  connected = new Session();
  connected.connect();
  connected.on('Debugger.scriptParsed', ({ params }) => scripts.add(params));
  request(connected, 'Debugger.enable');
  return connected;
}

/** How to continue after a pause. */
export type Resumption = 'stepInto' | 'stepOut' | 'resume';

/** Calls `handle` at each pause of the shared session. Returns a function that stops this. */
export function onPause(handle: (frames: readonly Debugger.CallFrame[]) => Resumption): () => void {
  const session = inspectorSession();
  session.on('Debugger.paused', ({ params }) => {
    // The purity guard is meant for the peer, not for the handler.
    const step = stepUnderWay();
    leaveStep();
    session.post(`Debugger.${handle(params.callFrames)}`);
    if (step !== null) enterStep(step.peer, step.input);
  });
  return () => void session.removeAllListeners('Debugger.paused');
}

/** Sends a DevTools protocol request. Returns its result or throws its error. */
export function request(session: Session, method: string, params: object = {}): unknown {
  let outcome: [Error | null, unknown] = [null, undefined];
  session.post(method, params, (error, answer) => (outcome = [error, answer]));
  if (outcome[0] !== null) throw outcome[0];
  return outcome[1];
}

/** Pauses at the first statement of `called`. Returns the id of the breakpoint. */
export function breakOnCall(session: Session, called: unknown): string {
  holder[HOLDER] = called;
  const { result } = request(session, 'Runtime.evaluate', {
    expression: HOLDER,
  }) as Runtime.EvaluateReturnType;
  delete holder[HOLDER];
  const set = request(session, 'Debugger.setBreakpointOnFunctionCall', {
    objectId: result.objectId,
  });
  return (set as { readonly breakpointId: string }).breakpointId;
}

/** The variables of a paused function, including `this`. */
export function readVariables(
  session: Session,
  { scopeChain, this: self }: Debugger.CallFrame,
): Record<string, unknown> {
  const own = scopeChain.slice(0, scopeChain.findIndex(({ type }) => type === 'local') + 1);
  const variables: Record<string, unknown> = {};
  for (const { object } of own.toReversed()) Object.assign(variables, readValue(session, object));
  return self.type === 'object' ? { ...variables, this: readValue(session, self) } : variables;
}

/**
 * The value of a remote object. Another realm does not share the holder, so its objects are copied,
 * two levels deep.
 */
function readValue(session: Session, remote: Runtime.RemoteObject): unknown {
  const { objectId, value } = remote;
  if (objectId === undefined) return value;
  const functionDeclaration = `function () { if ('${HOLDER}' in globalThis) globalThis.${HOLDER} = this; }`;
  holder[HOLDER] = undefined;
  request(session, 'Runtime.callFunctionOn', { objectId, functionDeclaration });
  const held: unknown = holder[HOLDER];
  delete holder[HOLDER];
  return held ?? copyFields(session, remote, 2);
}

function copyFields(
  session: Session,
  { type, objectId, value, description }: Runtime.RemoteObject,
  levels: number,
): unknown {
  if (objectId === undefined) return value;
  if (levels === 0 || type !== 'object') return type === 'function' ? 'a function' : description;
  const { result } = request(session, 'Runtime.getProperties', {
    objectId,
    ownProperties: true,
  }) as Runtime.GetPropertiesReturnType;
  return Object.fromEntries(
    result.map((field) => [
      field.name,
      field.value && copyFields(session, field.value, levels - 1),
    ]),
  );
}
