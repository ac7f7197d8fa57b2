// @moved
export * from '../state-machine.ts';
