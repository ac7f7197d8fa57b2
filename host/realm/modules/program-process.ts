/** The `process` of a program. Unlike that of a class, each start of each server has its own. */
import { EventEmitter } from 'node:events';
import { Readable } from 'node:stream';

/** The version that a program sees. It is fixed, because a run must not depend on the machine. */
const NODE_VERSION = '26.15.1';

const write = (text: unknown, ...rest: unknown[]): true => {
  console.log(String(text).trimEnd());
  const done = rest.at(-1);
  if (typeof done === 'function') process.nextTick(done);
  return true;
};

function createOutput(fd: number): object {
  return Object.assign(new EventEmitter(), { fd, isTTY: false, writable: true, write });
}

/** Adds to the server's `process` what only a main program uses. */
export function completeProcess(): void {
  // The stream library has already taken this object, so it gets an emitter's methods in place.
  Object.assign(process, EventEmitter.prototype, {
    version: `v${NODE_VERSION}`,
    versions: { node: NODE_VERSION },
    stdin: new Readable({ read: () => undefined }),
    stdout: createOutput(1),
    stderr: createOutput(2),
    allowedNodeEnvironmentFlags: new Set(),
    emitWarning: () => undefined,
    [Symbol.toStringTag]: 'process',
  });
  const events: EventEmitter = process;
  raftSim.server().loop.handleUncaught = (error, isRejection) => {
    const hasListener = (name: string): boolean => events.listenerCount(name) > 0;
    if (hasListener('uncaughtException') || (isRejection && hasListener('unhandledRejection')))
      raftSim.caught(error);
    return (
      (isRejection && events.emit('unhandledRejection', error)) ||
      events.emit('uncaughtException', error)
    );
  };
}
