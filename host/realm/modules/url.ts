/** Node's `url` for guests. File URLs hold POSIX paths. */
import path from 'path-browserify';
import querystring from 'querystring-es3';
import { withCode } from '../node-errors.ts';

export const { URL, URLSearchParams } = raftSim.library().addresses();
export type URL = InstanceType<typeof URL>;

export function fileURLToPath(url: string | URL): string {
  const { protocol, pathname } = new URL(String(url));
  if (protocol !== 'file:')
    throw withCode(new TypeError('The URL must be of scheme file'), 'ERR_INVALID_URL_SCHEME');
  return decodeURIComponent(pathname);
}

export function pathToFileURL(file: string): URL {
  return new URL(`file://${path.resolve(file).replaceAll(/[%?#\\]/g, encodeURIComponent)}`);
}

/** The legacy parser, which splits an address without normalising it (RFC 3986, appendix B). */
export function parse(href: string, parsesQuery = false): object {
  const parts = /^([^:/?#]+:)?(?:\/\/(?:([^/?#]*)@)?([^/?#]*))?([^?#]*)(\?[^#]*)?(#.*)?/.exec(
    href,
  )!;
  const [, protocol = null, auth = null, host = null, given, search = null, hash = null] = parts;
  const [, hostname = null, port = null] = /^\[?(.+?)\]?(?::(\d+))?$/.exec(host ?? '') ?? [];
  const pathname = given || (/^(?:http|ws)s?:$/.test(protocol ?? '') ? '/' : null);
  const text = search?.slice(1) ?? null;
  const query = parsesQuery ? querystring.parse(text ?? '') : text;
  const target = (pathname ?? '') + (search ?? '') || null;
  const authority = { protocol, slashes: host === null ? null : true, auth, host, hostname, port };
  return { ...authority, pathname, search, query, hash, path: target, href };
}
