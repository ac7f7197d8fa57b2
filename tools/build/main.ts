/**
 * Runs a build.
 *
 *     main.ts package [DIRECTORY]   builds the package's JavaScript, by default into dist/
 *     main.ts types                 adds its declarations to dist/
 *     main.ts checkout              makes the cached build and prints its directory
 */
import { execSync } from 'node:child_process';
import { resolve } from 'node:path';
import { buildCheckout } from './checkout.ts';
import { buildPackage, declareCommonJs } from './package.ts';
import { keepPublicDeclarations } from './trim.ts';

const root = resolve(import.meta.dirname, '../..');
const [form, directory = 'dist'] = process.argv.slice(2);

if (form === 'package') await buildPackage(root, resolve(root, directory));
else if (form === 'checkout') console.log(await buildCheckout(root));
else if (form === 'types') {
  execSync('tsc -p tsconfig.build.json', { cwd: root, stdio: 'inherit' });
  keepPublicDeclarations(root, resolve(root, 'dist'));
  declareCommonJs(root, resolve(root, 'dist'));
} else throw new Error(`unknown build '${form}': expected package, types or checkout`);
