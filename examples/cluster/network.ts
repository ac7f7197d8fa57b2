/** Servers and clients exchange frames over TCP. A frame is one line of JSON. */
import { connect, type Socket } from 'node:net';

/** Nothing is authenticated, so only this machine may connect. */
export const HOST = '127.0.0.1';
export const MAX_FRAME_BYTES = 1 << 20;

/** Passes on each frame. It closes the connection if a frame is too long or `parse` throws. */
export function readFrames<T>(
  socket: Socket,
  parse: (json: unknown) => T,
  handle: (frame: T) => void,
): void {
  let unread = Buffer.alloc(0);
  socket.on('data', (chunk: Buffer) => {
    unread = Buffer.concat([unread, chunk]);
    for (;;) {
      const end = unread.indexOf('\n');
      let frame: T;
      try {
        if ((end < 0 ? unread.length : end) > MAX_FRAME_BYTES) throw new Error('oversized frame');
        if (end < 0) return;
        frame = parse(JSON.parse(unread.toString('utf8', 0, end)));
      } catch (error) {
        socket.destroy(error as Error);
        return;
      }
      unread = unread.subarray(end + 1);
      handle(frame);
    }
  });
}

/** Closes a connection whose other end has stopped reading, instead of buffering without limit. */
export function writeFrame(socket: Socket, frame: object): void {
  if (socket.writableLength > MAX_FRAME_BYTES) socket.destroy();
  if (socket.writable) socket.write(`${JSON.stringify(frame)}\n`);
}

/** Returns a function that sends a frame to `port`, and reconnects if it must. Frames may be lost. */
export function linkTo(port: number): (frame: object) => void {
  let socket: Socket | undefined;
  return (frame) => {
    // An error means that the other server is down, and Raft repeats what was lost.
    socket ??= connect({ host: HOST, port, noDelay: true })
      .on('error', () => {})
      .on('close', () => (socket = undefined));
    writeFrame(socket, frame);
  };
}
