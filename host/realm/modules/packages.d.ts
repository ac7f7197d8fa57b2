/** Packages without types of their own. Each follows a module of Node. */
declare module 'path-browserify' {
  export { default } from 'node:path';
}
declare module 'querystring-es3' {
  export { default } from 'node:querystring';
}
declare module 'readable-stream' {
  export { default } from 'node:stream';
}
declare module 'string_decoder/lib/string_decoder.js' {
  export { StringDecoder } from 'node:string_decoder';
}
