/** A server connects one driver to its file, to the other servers and to clients. */
import { once } from 'node:events';
import { createServer, type Socket } from 'node:net';
import type { Input, Peer, PeerMessage } from 'raft-sim/raft';
import { decode, encode } from './encoding.ts';
import { openDisk } from './disk.ts';
import { Driver, type Operation } from './driver.ts';
import { HOST, linkTo, MAX_FRAME_BYTES, readFrames, writeFrame } from './network.ts';

/** A full batch of such operations must fit into one frame. */
const MAX_OPERATION_LENGTH = 4096;

/** Starts server `id`, which listens on `ports[id - 1]`. Throws if that port is taken. */
export async function serve(
  peer: Peer,
  id: number,
  ports: readonly number[],
  path: string,
): Promise<void> {
  // The port is taken first, so that a second copy of this server cannot touch the file.
  const listener = createServer({ noDelay: true, allowHalfOpen: true }, refuse);
  await once(listener.listen(ports[id - 1], HOST), 'listening');
  const links = ports.map(linkTo);
  const send = (to: number, message: PeerMessage): void => {
    const frame = { from: id, message: encode(message) };
    const bytes = Buffer.byteLength(JSON.stringify(frame));
    if (bytes <= MAX_FRAME_BYTES) return links[to - 1]!(frame);
    console.error(
      `n${id} dropped ${message.type} to n${to}: its ${bytes} bytes exceed the limit of ${MAX_FRAME_BYTES}`,
    );
  };
  const disk = await openDisk(path);
  if (disk.tornBytes > 0) console.error(`n${id} dropped a torn write of ${disk.tornBytes} bytes`);
  const driver = new Driver(peer, id, ports.length, disk, send);

  function parse(json: unknown): Input | Operation {
    const { from, message, f, key, value } = (json ?? {}) as Record<string, unknown>;
    if (
      typeof from === 'number' &&
      from !== id &&
      from - 1 in ports &&
      typeof message === 'string'
    ) {
      const decoded = decode(message) as PeerMessage | null;
      if (typeof decoded?.type === 'string') return { type: 'message', from, message: decoded };
    }
    if (JSON.stringify(json).length > MAX_OPERATION_LENGTH) throw new Error('oversized operation');
    if (f === 'read' && typeof key === 'string') return { f, key };
    if (f === 'write' && typeof key === 'string' && typeof value === 'string')
      return { f, key, value };
    throw new Error('malformed frame');
  }

  listener.off('connection', refuse).on('connection', (socket) => {
    socket.on('error', (error) => console.error(`n${id} closed a connection: ${error.message}`));
    // Answers keep the order of their requests, and reach a client that has finished sending.
    let answered = Promise.resolve();
    socket.on('end', () => void answered.then(() => socket.end()));
    readFrames(socket, parse, (frame) => {
      if ('type' in frame) driver.step(frame);
      else answered = answered.then(async () => writeFrame(socket, await driver.execute(frame)));
    });
  });
}

function refuse(socket: Socket): void {
  socket.destroy();
}
