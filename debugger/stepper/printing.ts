// @moved
export * from './inspecting.ts';
