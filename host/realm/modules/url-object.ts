/** The members of Node's `url` that only HTTP packages use. */
import type { RequestOptions } from 'node:http';
import type { UrlObject } from 'node:url';
import querystring from 'querystring-es3';

/** Packages create an instance, and fill it themselves. */
export function Url(): void {}

const prefixed = (mark: string, part?: string | null): string =>
  !part || part.startsWith(mark) ? (part ?? '') : mark + part;

export function format(url: string | URL | UrlObject): string {
  if (typeof url === 'string' || url instanceof URL) return String(url);
  const { protocol, auth, hostname, port, pathname, query, hash } = url;
  const host = url.host ?? (hostname && port ? `${hostname}:${port}` : hostname);
  const search =
    url.search ?? (typeof query === 'object' ? querystring.stringify(query ?? {}) : '');
  return [
    protocol?.replace(/:?$/, ':'),
    host ? `//${auth ? `${auth}@` : ''}${host}${prefixed('/', pathname)}` : pathname,
    prefixed('?', search),
    prefixed('#', hash),
  ].join('');
}

export function resolve(base: string, target: string): string {
  return new URL(target, new URL(base, 'relative:///').href).href.replace('relative://', '');
}

export function urlToHttpOptions({
  protocol,
  hostname,
  port,
  pathname,
  search,
  username,
  password,
}: URL): RequestOptions {
  const auth = username === '' ? null : decodeURIComponent(`${username}:${password}`);
  return {
    protocol,
    hostname,
    path: pathname + search,
    ...(port && { port: Number(port) }),
    ...(auth && { auth }),
  };
}
