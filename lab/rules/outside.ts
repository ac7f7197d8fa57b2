// @moved
export * from '../checks/black-box.ts';
