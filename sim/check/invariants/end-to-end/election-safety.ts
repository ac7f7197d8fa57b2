// @moved
export * from '../election.ts';
