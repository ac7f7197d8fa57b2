import { expect, test } from '@jest/globals';
import { BUGS } from './bugs.ts';
import { REFACTORINGS } from './refactorings.ts';
import { sources, touches } from './subjects.ts';

test.each(Object.keys(BUGS))('each bug and refactoring applies to %s', (subject) => {
  const refactorings = Object.values(REFACTORINGS).filter((patch) => touches(patch, subject));
  const projects = [{}, ...Object.values(BUGS[subject])].flatMap((bug) =>
    [{}, ...refactorings].map((patch) => JSON.stringify(sources(subject, [bug, patch]))),
  );
  expect(new Set(projects).size).toBe(projects.length);
});
