/** The child process of `bundleGuestSync`. Its arguments are the entry, and the rest as JSON. */
import { RaftSimError } from '../../lib/errors.ts';
import { bundleGuest, type BundleOptions, type BundleOutcome, type Stubs } from './bundle.ts';

const [entry, rest] = process.argv.slice(2);
const [stubs, options] = JSON.parse(rest!) as [Stubs, BundleOptions];
const outcome: BundleOutcome = await bundleGuest(entry!, stubs, options).catch((error: unknown) => {
  if (!(error instanceof RaftSimError)) throw error;
  const { code, source, found, expected, message, hint } = error;
  return { code, source, found, expected, message, hint };
});
process.stdout.write(JSON.stringify(outcome));
