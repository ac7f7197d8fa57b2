/** The inputs of one server, from which another machine can be brought to the same state. */

/** The arguments of the guest's `step`. Its data is in the guest's input buffer. */
export type Step = (
  kind: number,
  a: number,
  b: number,
  size: number,
  nowNs: number,
  seed: number,
) => unknown;

const NUMBERS = 6;
const [FIRST_CHUNK_BYTES, MAX_CHUNK_BYTES] = [8_192, 1_048_576];

/** It is flat, because a long run would otherwise keep millions of objects from being collected. */
export class InputLog {
  /** Each record is the numbers of a step, and its data padded to eight bytes. */
  private readonly full: Float64Array[] = [];
  private numbers = new Float64Array(0);
  private bytes = new Uint8Array(0);
  private used = 0;

  get isEmpty(): boolean {
    return this.used === 0;
  }

  add(data: Uint8Array, kind: number, a: number, b: number, nowNs: number, seed: number): void {
    const size = data.length;
    const words = NUMBERS + ((size + 7) >> 3);
    if (this.used + words > this.numbers.length) this.grow(words);
    const { numbers, used } = this;
    numbers[used] = kind;
    numbers[used + 1] = a;
    numbers[used + 2] = b;
    numbers[used + 3] = size;
    numbers[used + 4] = nowNs;
    numbers[used + 5] = seed;
    if (size > 0) this.bytes.set(data, 8 * (used + NUMBERS));
    this.used += words;
  }

  /** Repeats the steps. Before each, `write` puts its data into the input buffer. */
  replay(write: (data: Uint8Array) => void, step: Step): void {
    for (const chunk of [...this.full, this.numbers.subarray(0, this.used)]) {
      for (let at = 0; at < chunk.length;) {
        const numbers = [...chunk.subarray(at, (at += NUMBERS))] as Parameters<Step>;
        const size = numbers[3];
        write(new Uint8Array(chunk.buffer, 8 * at, size));
        step(...numbers);
        at += (size + 7) >> 3;
      }
    }
  }

  private grow(words: number): void {
    this.full.push(this.numbers.subarray(0, this.used));
    const usual = Math.min(MAX_CHUNK_BYTES, Math.max(FIRST_CHUNK_BYTES, 2 * this.bytes.length));
    this.bytes = new Uint8Array(Math.max(usual, 8 * words));
    this.numbers = new Float64Array(this.bytes.buffer);
    this.used = 0;
  }
}
