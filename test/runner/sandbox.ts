/** Prepares Jest's sandbox for a file that is marked `@isolated`. */
import { basename } from 'node:path';
import { jest } from '@jest/globals';
import { REPLACED } from './stand-ins/index.ts';

for (const path of REPLACED)
  jest.doMock(`../../${path}`, () => jest.requireActual(`./stand-ins/${basename(path)}`));

// The sandbox cannot import the bundle of a user's project.
jest.doMock('../command-in-folder.ts', () => ({
  runInFolder: jest.requireActual<{ runProgramAlone: unknown }>('../program.ts').runProgramAlone,
}));
