/**
 * Keeps reports in a test's process from stepping through JavaScript to find its lines. In Jest's
 * sandbox that takes seconds for each step, and undoes V8's optimisation for all later tests.
 *
 * Jest loads this file before each test file, so a test runs the same code alone and in a batch. A
 * file that needs the real tracer imports with-stepping.ts. The built program always steps.
 */
import { jest } from '@jest/globals';
import type * as notes from '../project/source/traced-notes.ts';

jest.mock('../project/source/traced-notes.ts', () => {
  const actual = jest.requireActual<typeof notes>('../project/source/traced-notes.ts');
  function StepTrace(...[text, budget]: ConstructorParameters<typeof actual.StepTrace>) {
    if (typeof budget !== 'number') return new actual.StepTrace(text, budget);
    return { pauses: 0, run: (step: () => unknown) => step(), notes: () => [] };
  }
  return { ...actual, StepTrace };
});
