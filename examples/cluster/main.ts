/** Runs a peer as a key-value cluster, with one process for each server. See README.md. */
import { fork } from 'node:child_process';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { parseArgs } from 'node:util';
import type { Peer } from 'raft-sim/raft';
import { makeDirectory } from './disk.ts';
import { requireSupported } from './driver.ts';
import { HOST } from './network.ts';
import { serve } from './server.ts';

async function main(): Promise<void> {
  const { values } = parseArgs({
    options: {
      peer: { type: 'string', default: 'peer.ts#raft' },
      ports: { type: 'string', default: '7001,7002,7003' },
      data: { type: 'string', default: 'data' },
      id: { type: 'string' },
    },
  });
  const [file = '', name = 'default'] = values.peer.split('#');
  const peer: Peer | undefined = (await import(pathToFileURL(file).href))[name];
  if (typeof peer?.step !== 'function') throw new Error(`${file} exports no peer as ${name}`);
  requireSupported(peer);
  const ports = values.ports.split(',').map(Number);
  if (!ports.every((port, i) => port > 0 && ports.indexOf(port) === i)) {
    throw new Error('--ports must list different numbers, such as 7001,7002,7003');
  }
  if (values.id === undefined) {
    for (let id = 1; id <= ports.length; id++) {
      fork(process.argv[1]!, [...process.argv.slice(2), `--id=${id}`]).on(
        'exit',
        (code, signal) => {
          console.error(`n${id} ended with ${signal ?? code}`);
          process.exitCode = 1;
        },
      );
    }
    return;
  }
  const id = Number(values.id);
  if (!(id - 1 in ports)) throw new Error(`--id must be from 1 to ${ports.length}`);
  await makeDirectory(values.data);
  await serve(peer, id, ports, join(values.data, `n${id}.log`));
  console.log(`n${id} listens on ${HOST}:${ports[id - 1]} as process ${process.pid}`);
}

// A forked server ends with the command that started it.
process.on('disconnect', () => process.exit());
if (process.send !== undefined && !process.connected) process.exit();

main().catch((error: unknown) => {
  console.error(String(error));
  process.exit(1);
});
