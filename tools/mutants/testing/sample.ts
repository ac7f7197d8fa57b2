/** The source that ../test-score.ci.test.ts mutates. */
export const ANSWER = 6 * 7;

export const double = (value: number): number => value * 2;

export const square = (value: number): number => value * value;
