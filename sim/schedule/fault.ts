/**
 * Faults as data. A timeline is a list of faults, generated from a seed or written explicitly. The
 * simulator applies each fault if it can (a node that is down cannot crash), and counts both
 * attempted and applied faults.
 * docs/reference/fault-model.md lists the other faults, and what is not modelled.
 */
import type { DiskFault } from '../../contract/disk-faults.ts';
import type { DiskError, PeerId, Us } from '../../contract/peer.ts';

/** A directed link between two servers. */
export type Link = readonly [from: PeerId, to: PeerId];

interface Span {
  readonly atUs: Us;
  readonly forUs: Us;
}

/** A fault that begins at `atUs` and lasts for `forUs` virtual microseconds. */
export type Fault =
  /** The node loses volatile state, held sends and pending writes, and later restarts from disk. */
  | (Span & { readonly kind: 'crash'; readonly node: PeerId })
  /** The node freezes, as in a garbage collection pause. Its events wait, and nothing is lost. */
  | (Span & { readonly kind: 'pause'; readonly node: PeerId })
  /** Everything that reaches the node takes up to `extraUs` longer. */
  | (Span & { readonly kind: 'slow'; readonly node: PeerId; readonly extraUs: Us })
  /** Writes of the node take `extraUs` longer. */
  | (Span & { readonly kind: 'stall-disk'; readonly node: PeerId; readonly extraUs: Us })
  /** The node's disk rejects writes. Requires the `writeFailed` input, or a class that asks for it. */
  | (Span & {
      readonly kind: 'disk-error';
      readonly node: PeerId;
      readonly reason: DiskError;
      /** What happens to the disk of a class. Default: its next write fails for `reason`. */
      readonly fault?: DiskFault | undefined;
    })
  /** Messages sent over these links are lost. `shape` is a label for reports. */
  | (Span & { readonly kind: 'partition'; readonly shape: string; readonly links: readonly Link[] })
  /** Messages sent over these links wait and all arrive when the clog ends. */
  | (Span & { readonly kind: 'clog'; readonly shape: string; readonly links: readonly Link[] })
  /** The node's timers run faster (or slower, if negative) by `ratePpm` than before. */
  | (Span & { readonly kind: 'skew-clock'; readonly node: PeerId; readonly ratePpm: number })
  /** The node's clock jumps: timers fire earlier, or later if `byUs` is negative. `forUs` is 0. */
  | (Span & { readonly kind: 'jump-clock'; readonly node: PeerId; readonly byUs: number })
  /**
   * An operator asks every server that believes it is leader to transfer leadership to the node.
   * Requires the `transfer` input. `forUs` is 0.
   */
  | (Span & { readonly kind: 'transfer'; readonly node: PeerId })
  /** An operator requests a new configuration. Requires the `reconfigure` input. `forUs` is 0. */
  | (Span & {
      readonly kind: 'reconfigure';
      readonly voters: readonly PeerId[];
      readonly learners: readonly PeerId[];
    });

export type FaultKind = Fault['kind'];

/** The kinds that apply to every peer. The others need an optional input. */
export const COMMON_FAULTS = [
  'crash',
  'pause',
  'slow',
  'stall-disk',
  'partition',
  'clog',
  'skew-clock',
  'jump-clock',
] as const satisfies readonly FaultKind[];
