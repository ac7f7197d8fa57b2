// @moved
export * from '../output/html-page.ts';
