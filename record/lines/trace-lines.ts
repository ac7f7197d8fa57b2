// @moved
export * from '../format/trace-lines.ts';
