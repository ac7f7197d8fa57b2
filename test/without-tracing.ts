/**
 * Keeps reports in a test's process from starting the child that finds the lines of a pure peer. From the
 * sources, it takes seconds to start.
 *
 * Jest loads this file before each test file, so a test runs the same code alone and in a batch. A
 * file that needs those lines imports with-tracing.ts. The built program always looks for them.
 *
 * For the same reason, the optional runs of a class are made in the test's process.
 */
import { jest } from '@jest/globals';

jest.mock('../project/source/trace-in-child.ts', () => ({
  traceInChild: () => [],
  codeInChild: () => null,
}));

jest.mock('../host/optional-runs/notes-in-child.ts', () => ({
  notesFromChild: jest.requireActual<{ findNotes: unknown }>('../host/optional-runs/find-notes.ts')
    .findNotes,
}));
