/**
 * Runs a build.
 *
 *     main.ts package [DIRECTORY]   builds the package's JavaScript, by default into dist/
 *     main.ts checkout              makes the cached build and prints its directory
 */
import { resolve } from 'node:path';
import { buildCheckout } from './checkout.ts';
import { buildPackage } from './package.ts';

const root = resolve(import.meta.dirname, '../..');
const [form, directory = 'dist'] = process.argv.slice(2);

if (form === 'package') await buildPackage(root, resolve(root, directory));
else if (form === 'checkout') console.log(await buildCheckout(root));
else throw new Error(`unknown build '${form}': expected package or checkout`);
