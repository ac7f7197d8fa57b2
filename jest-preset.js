// On Windows, Jest before 30.4 looks for a preset here, and ignores `exports` in package.json.
export { default } from './dist/api/property/jest-preset.js';
