/** What the rules that watch from outside have in common. */
import type { PeerId } from '../../contract/peer.ts';
import type { Finding } from '../../sim/check/finding.ts';
import type { Property } from '../../sim/check/violation.ts';
import type { Act } from '../acts/act.ts';

/** A property that an act has broken. */
export interface Broken {
  readonly property: Property;
  readonly server: PeerId;
  readonly finding: Finding;
}

/** How often each property was evaluated. */
export class Evaluations extends Map<Property, number> {
  add(property: Property): this {
    return this.set(property, (this.get(property) ?? 0) + 1);
  }
}

export interface Watch {
  readonly evaluations: Evaluations;
  /** Judges an act. Called in the order in which they happen. */
  hear(act: Act): Broken | null;
}
