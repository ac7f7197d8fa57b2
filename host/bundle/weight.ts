/**
 * Finds the import that dominates the start of a server, which evaluates all modules again. It goes by
 * the size of the code, because a report must be the same on every machine.
 */
import { readFileSync } from 'node:fs';
import { dirname, relative, resolve, sep } from 'node:path';
import type { Metafile } from 'esbuild';
import { isGuestFile } from './script.ts';

/** Less code than this starts in a few milliseconds. */
const MIN_HEAVY_BYTES = 100_000;
/** With less code of the user's own than this, the Raft is in the import, which must then stay. */
const MIN_RAFT_BYTES = 6_000;

export interface Weight {
  /** The bundled code, in bytes. */
  readonly bytes: number;
  /** A sentence on the import that is most of it, if there is one. */
  readonly note: string | null;
}

interface Import {
  /** The files that the user's code imports under one key of `stubs`. */
  readonly files: Set<string>;
  /** The files that do so, each with the path that it writes. */
  readonly uses: (readonly [importer: string, specifier: string])[];
}

export function weigh(entry: string, metafile: Metafile): Weight {
  const { inputs } = metafile;
  const sizes =
    Object.values(metafile.outputs).find((each) => each.entryPoint !== undefined)?.inputs ?? {};
  const sizeOf = (files: Iterable<string>): number =>
    [...files].reduce((sum, file) => sum + (sizes[file]?.bytesInOutput ?? 0), 0);
  const bytes = sizeOf(Object.keys(sizes));
  if (bytes < MIN_HEAVY_BYTES) return { bytes, note: null };
  const isOwn = (file: string): boolean =>
    resolve(file) === entry || (!file.includes('node_modules/') && isGuestFile(resolve(file)));
  const own = Object.keys(inputs).filter(isOwn);
  const imports = new Map<string, Import>();
  for (const importer of own) {
    for (const { path, original = path } of inputs[importer]!.imports) {
      if (!isGuestFile(resolve(path))) continue;
      const key = isOwn(path) || original.startsWith('.') ? stubKey(entry, path) : original;
      const { files = new Set<string>(), uses = [] } = imports.get(key) ?? {};
      imports.set(key, { files: files.add(path), uses: [...uses, [importer, original]] });
    }
  }
  const weighed = [...imports].map(([key, { files, uses }]) => {
    // An import weighs as much as it and the packages that it leads to.
    for (const file of files) {
      if (isOwn(file)) continue;
      for (const { path } of inputs[file]?.imports ?? []) if (!isOwn(path)) files.add(path);
    }
    return { key, uses, size: sizeOf(files), rest: sizeOf(own.filter((file) => !files.has(file))) };
  });
  const [heaviest] = weighed.toSorted((a, b) => b.size - a.size);
  if (heaviest === undefined) return { bytes, note: null };
  const { key, uses, size, rest } = heaviest;
  if (size < Math.max(MIN_HEAVY_BYTES, bytes / 2) || rest < MIN_RAFT_BYTES)
    return { bytes, note: null };
  const cost = `each start of a server evaluates ${key} again, ${Math.round(size / 1_000)} of ${Math.round(bytes / 1_000)} kB`;
  return { bytes, note: `${cost}. If the Raft can do without it, ${describeStub(key, uses)}` };
}

function stubKey(entry: string, file: string): string {
  const path = relative(dirname(entry), resolve(file)).replaceAll(sep, '/');
  return path.startsWith('../') ? path : `./${path}`;
}

/** The stub has a member that does nothing for each name that the user's files import. */
function describeStub(key: string, uses: Import['uses']): string {
  const members = new Set<string>();
  let hasOthers = false;
  for (const [importer, specifier] of uses) {
    const text = readFileSync(importer, 'utf8');
    const quoted = `['"]${specifier.replaceAll(/[^\w/]/g, '\\$&')}['"]`;
    const forms = new RegExp(
      `import\\s*(?:(?:type\\s*)?\\{([^}]*)\\}\\s*from\\s*)?${quoted}|(${quoted})`,
      'g',
    );
    for (const [statement, list = '', other] of text.matchAll(forms)) {
      hasOthers ||= other !== undefined;
      if (/^import\s*type\b/.test(statement)) continue;
      for (const [, name, local = name] of list.matchAll(
        /(?:^|,)\s*(?!type\s)(\w+)(?:\s+as\s+(\w+))?/g,
      )) {
        const isClass = new RegExp(`\\b(?:new|extends|instanceof)\\s+${local}\\b`).test(text);
        members.add(isClass ? `export class ${name} {}` : `export const ${name} = () => () => {};`);
      }
    }
  }
  if (members.size === 0 && !hasOthers) return `pass \`stubs: { '${key}': false }\` to hostRaft`;
  const advice = `pass \`stubs: { '${key}': './stub.js' }\` to hostRaft`;
  return hasOthers
    ? `${advice}, and define there what you call`
    : `${advice}, with this in stub.js, and add the methods that you call: \`${[...members].join(' ')}\``;
}
