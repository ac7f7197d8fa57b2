// @moved
export * from './captured-view.ts';
