// @moved
export * from '../output/command-lines.ts';
