/** Refuses a peer whose needs a run cannot meet. */
import type { Need } from '../../contract/index.ts';
import { RaftSimError } from '../../lib/errors.ts';

/**
 * Throws RaftSimError E_USAGE if a peer needs a clock where none decides what happens next (`timed` is false).
 */
export function checkNeeds(
  { name, needs }: { readonly name: string; readonly needs: readonly Need[] },
  timed: boolean,
): void {
  if (timed || !needs.includes('clock')) return;
  throw new RaftSimError('E_USAGE', {
    source: `the peer ${name}`,
    path: 'needs',
    found: "'clock', in a run that goes by an order of events",
    expected: 'a run by the clock, as an order of events tells no time',
    hint: 'Draw runs by the clock, with `--strategy timed` or `drawSwarm`, and replay them as they are. Walks, decisions, shrinking, crash points and the exhaustive search are for peers without a clock.',
  });
}
