// @moved
export * from '../output/campaign.ts';
