/** A stream of draws with a name of its own. */
import { below, draw, type StreamKey } from '../../sim/random/choose.ts';
import type { LabRandom } from '../api/cluster.ts';

export class Stream implements LabRandom {
  private readonly key: StreamKey;
  private draws = 0;

  constructor(key: StreamKey) {
    this.key = key;
  }

  int(n: number): number {
    return below(draw(this.key, this.draws++), n);
  }
}
