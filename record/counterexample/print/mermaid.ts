// @moved
export * from '../mermaid.ts';
