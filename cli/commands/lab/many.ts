// @moved
export * from './campaign.ts';
