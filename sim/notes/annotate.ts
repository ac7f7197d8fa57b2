/** Adds the notes that can be found only once all effects of a step are executed. They change no verdict. */
import { withFirstNote, type Violation } from '../check/violation.ts';
import { noteOnChangedState } from '../clients/changed-states.ts';
import type { World } from '../world/world.ts';
import { withInferences } from './inferences.ts';
import { namesDeclarations } from './report-thrown.ts';
import { withShortRead } from './short-reads.ts';
import { withWrongView } from './wrong-view.ts';

export function annotate(world: World, violation: Violation): Violation {
  return withFirstNote(withPeerNotes(world, violation), noteOnChangedState(world.peer.service));
}

function withPeerNotes(world: World, violation: Violation): Violation {
  const { adapterTraits, storage } = world.peer;
  if (adapterTraits !== undefined)
    return withShortRead(withInferences(violation, adapterTraits), world);
  const mayCompare = namesDeclarations(world) && storage !== 'blobs';
  return mayCompare ? withWrongView(violation, world.nodes) : violation;
}
