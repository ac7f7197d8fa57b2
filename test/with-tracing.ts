/**
 * Restores the tracer that runner/stand-ins/ replaces. Import this before any other module of the
 * project, in a file that runs in the sandbox.
 */
import { jest } from '@jest/globals';

jest.unmock('../project/source/trace-in-child.ts');
