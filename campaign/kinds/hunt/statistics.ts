// @moved
export * from '../bugs/statistics.ts';
