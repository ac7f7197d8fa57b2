/** From places in the scripts that run to places in the files that people edit. */
import { existsSync, readFileSync } from 'node:fs';
import type { Debugger } from 'node:inspector';
import { SourceMap, type SourceMapPayload } from 'node:module';
import { isAbsolute, resolve } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';

/** An absolute path, and a line from 1. */
export interface Place {
  readonly file: string;
  readonly line: number;
}

/** A place, and the source file that it was built from, which an installed package lacks. */
export interface MappedPlace {
  readonly place: Place;
  readonly source: string;
}

interface Script {
  readonly url: URL;
  readonly mapUrl: string;
  map?: SourceMap | null;
}

export class Scripts {
  private readonly known = new Map<string, Script>();
  private readonly opaque = new Set<string>();

  add({ scriptId, url, sourceMapURL: mapUrl = '' }: Debugger.ScriptParsedEventDataType): void {
    if (url.startsWith('file:')) this.known.set(scriptId, { url: new URL(url), mapUrl });
    else if (isAbsolute(url)) this.known.set(scriptId, { url: pathToFileURL(url), mapUrl });
    else if (/^(?:wasm:|node:(?!vm$|events$))/.test(url)) this.opaque.add(scriptId);
  }

  /** Whether it is WebAssembly, or a part of Node that does not call a peer's code. */
  isOpaque({ scriptId }: Debugger.Location): boolean {
    return this.opaque.has(scriptId);
  }

  /** The source of a place, or the script itself where a package ships no sources. Null for what a bundler has added. */
  placeOf({ scriptId, lineNumber, columnNumber = 0 }: Debugger.Location): MappedPlace | null {
    const script = this.known.get(scriptId);
    if (script === undefined) return null;
    const itself = { file: fileURLToPath(script.url), line: lineNumber + 1 };
    if (script.map === undefined) script.map = mapOf(script);
    if (script.map === null) return { place: itself, source: itself.file };
    const entry = script.map.findEntry(lineNumber, columnNumber);
    if (!('originalSource' in entry) || entry.generatedLine !== lineNumber) return null;
    const source = new URL(entry.originalSource, script.url);
    if (source.protocol !== 'file:') return null;
    // The map of a hosted guest is relative to the working directory.
    const file = [fileURLToPath(source), resolve(entry.originalSource)].find((path) =>
      existsSync(path),
    );
    if (file === undefined) return { place: itself, source: fileURLToPath(source) };
    return { place: { file, line: entry.originalLine + 1 }, source: file };
  }
}

function mapOf({ url, mapUrl }: Script): SourceMap | null {
  if (mapUrl === '') return null;
  try {
    const bytes = mapUrl.startsWith('data:')
      ? Buffer.from(mapUrl.slice(mapUrl.indexOf(',') + 1), 'base64')
      : readFileSync(new URL(mapUrl, url));
    return new SourceMap(JSON.parse(bytes.toString()) as SourceMapPayload);
  } catch {
    // Many packages name a map that they do not ship.
    return null;
  }
}
