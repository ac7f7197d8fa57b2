/** `TextEncoder` and `TextDecoder`, with the codes of Node's errors. */
import { TextDecoder as Decoder, normalizeEncoding } from '@exodus/bytes/encoding-lite.js';

export { TextEncoder } from '@exodus/bytes/encoding-lite.js';

/** The tables of these encodings are too large to include. */
const MULTI_BYTE = /^(?:big5|euc-|gb|iso-2022|shift_jis)/;

export class TextDecoder extends Decoder {
  constructor(label = 'utf-8', options?: ConstructorParameters<typeof Decoder>[1]) {
    const encoding = normalizeEncoding(label);
    if (encoding === null) {
      const error = new RangeError(`The "${label}" encoding is not supported`);
      throw Object.assign(error, { code: 'ERR_ENCODING_NOT_SUPPORTED' });
    }
    if (MULTI_BYTE.test(encoding)) raftSim.unsupported(`globalThis.TextDecoder('${encoding}')`);
    super(label, options);
  }

  override decode(...args: Parameters<InstanceType<typeof Decoder>['decode']>): string {
    try {
      return super.decode(...args);
    } catch (error) {
      const isBytes = ArrayBuffer.isView(args[0]) || args[0] instanceof ArrayBuffer;
      const isData = isBytes || args[0] === undefined;
      const code = isData ? 'ERR_ENCODING_INVALID_ENCODED_DATA' : 'ERR_INVALID_ARG_TYPE';
      throw Object.assign(error as Error, { code });
    }
  }
}
