// @moved
export * from '../kinds/fuzz/journal.ts';
