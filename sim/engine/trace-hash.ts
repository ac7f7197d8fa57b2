import type { Us } from '../../contract/peer.ts';

/**
 * The rolling hash of a run: 64 bits in two 32-bit lanes. Each event updates it, together with the
 * event's effect on the peer. Two runs with the same hash took the same steps. It uses integer
 * arithmetic only (Math.imul), so every engine computes the same value. Not cryptographic.
 */
export class TraceHash {
  private a = 0x243f6a88;
  private b = 0x13198a2e | 0;

  /** Folds six 32-bit words in; order matters. */
  add(w0: number, w1: number, w2: number, w3: number, w4: number, w5: number): void {
    let { a, b } = this;
    a = Math.imul(a ^ w0, 0x85ebca6b);
    b = Math.imul(b ^ w1, 0xc2b2ae35);
    a = Math.imul(a ^ (a >>> 15) ^ w2, 0x9e3779b1);
    b = Math.imul(b ^ (b >>> 13) ^ w3, 0x85ebca77);
    a = Math.imul(a ^ (a >>> 14) ^ w4, 0xc2b2ae3d);
    b = Math.imul(b ^ (b >>> 16) ^ w5, 0x27d4eb2f);
    // Mix the lanes, so that each word affects both.
    this.a = ((a ^ (b >>> 15)) + ((b << 9) | 0)) | 0;
    this.b = ((b ^ (a >>> 17)) + ((a << 7) | 0)) | 0;
  }

  /** The two halves, as 32-bit integers. */
  get first(): number {
    return this.a;
  }

  get second(): number {
    return this.b;
  }

  /** 16 lower-case hexadecimal digits. */
  digest(): string {
    return hex(this.a) + hex(this.b);
  }

  clone(): TraceHash {
    return Object.assign(new TraceHash(), this);
  }
}

export function hex(word: number): string {
  // Numbers of 31 bits or more take a slow path, so convert the halves.
  return hex16(word >>> 16) + hex16(word & 0xffff);
}

function hex16(bits: number): string {
  return (0x10000 + bits).toString(16).slice(1);
}

/** The bits of a time above the lowest 32. */
export function highWord(timeUs: Us): number {
  return timeUs < 4294967296 ? 0 : Math.floor(timeUs / 4294967296);
}
