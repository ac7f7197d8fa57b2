// @moved
export * from '../output/terminal.ts';
