/**
 * The code of `fs` and `zlib`. It keeps no state of a server, so a context evaluates it once. Its classes
 * are then among the shared objects, whose changes the host notices.
 */
import fs, { FileHandle } from './fs.ts';
import { crc32 } from './zlib.ts';

Object.assign(raftSim, { storage: { fs, FileHandle, zlib: { crc32 } } });
