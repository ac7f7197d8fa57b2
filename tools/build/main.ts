/**
 * Runs a build.
 *
 *     main.ts package [DIRECTORY]   builds the package's JavaScript, by default into dist/
 *     main.ts types [DIRECTORY]     adds its declarations
 *     main.ts checkout              makes the cached build and prints its directory
 */
import { execFileSync } from 'node:child_process';
import { resolve } from 'node:path';
import { buildCheckout } from './checkout.ts';
import { declareCommonJs } from './commonjs-types.ts';
import { buildPackage } from './package.ts';
import { keepPublicDeclarations } from './trim.ts';

const root = resolve(import.meta.dirname, '../..');
const [form, directory = 'dist'] = process.argv.slice(2);

if (form === 'package') await buildPackage(root, resolve(root, directory));
else if (form === 'checkout') console.log(await buildCheckout(root));
else if (form === 'types') {
  const tsc = ['node_modules/typescript/bin/tsc', '-p', 'tools/tsconfig.build.json'];
  execFileSync(process.execPath, [...tsc, '--outDir', directory], { cwd: root, stdio: 'inherit' });
  keepPublicDeclarations(root, resolve(root, directory));
  declareCommonJs(root, resolve(root, directory));
} else throw new Error(`unknown build '${form}': expected package, types or checkout`);
