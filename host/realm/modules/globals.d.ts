import type { Inside } from '../inside.ts';
import type { Library } from '../library/index.ts';

declare global {
  /** It exists only in a realm, for the substitutes and their library. inside.ts defines it. */
  const raftSim: Omit<Inside, 'library'> & { readonly library: () => Library };
}
