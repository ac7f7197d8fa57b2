/**
 * Runs after each `npm install`, and builds the package when it is installed from a git URL. This
 * is JavaScript because installations without development dependencies also run it.
 */
import { execSync } from 'node:child_process';
import { existsSync } from 'node:fs';

// Contributors run `npm ci` and need no build.
const isPackage = process.env['npm_command'] !== 'ci' && existsSync('node_modules/typescript');
if (isPackage && !existsSync('dist')) execSync('npm run build', { stdio: 'inherit' });
