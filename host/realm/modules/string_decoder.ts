/** Node's `string_decoder` for guests. The path tells the package from Node's module. */
export { StringDecoder } from 'string_decoder/lib/string_decoder.js';
