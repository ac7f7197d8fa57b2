/** The simulator and most peers look these up on every event, which is slow in Jest's sandbox. */
export const HOT_GLOBALS: readonly string[] = [
  'Math',
  'Object',
  'Array',
  'Number',
  'Map',
  'Set',
  'JSON',
  'ArrayBuffer',
  'Infinity',
];
