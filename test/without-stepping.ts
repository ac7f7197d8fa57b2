/**
 * Keeps reports in a test's process from stepping through JavaScript to find its lines. In Jest's
 * sandbox that takes seconds for each step, and undoes V8's optimisation for all later tests. The
 * tests of project/source/ and those that start the built program do step.
 */
import { jest } from '@jest/globals';
import type * as notes from '../project/source/traced-notes.ts';

jest.mock('../project/source/traced-notes.ts', () => {
  const actual = jest.requireActual<typeof notes>('../project/source/traced-notes.ts');
  function StepTrace(...[text, budget]: ConstructorParameters<typeof actual.StepTrace>) {
    if (budget === 'probes') return new actual.StepTrace(text, budget);
    return { pauses: 0, run: (step: () => unknown) => step(), notes: () => [] };
  }
  return { ...actual, StepTrace };
});
