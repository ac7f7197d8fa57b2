/**
 * Writes the API reference from the declarations in dist/, so build the package first. With --check,
 * it only compares the two, and exits with 1 if they differ.
 */
import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { CompilerState, ExtractorConfig } from '@microsoft/api-extractor';
import { format } from 'oxfmt';
import { printReference, type Program } from './api-reference.ts';

const REFERENCE = 'docs/reference/api.md';

/** Returns the absolute path of each entry point's declarations, by the name that users import. */
function entryPoints(): ReadonlyMap<string, string> {
  const { exports } = JSON.parse(readFileSync('package.json', 'utf8')) as {
    readonly exports: Readonly<Record<string, string | { readonly types: string }>>;
  };
  const entries = Object.entries(exports).flatMap(([subpath, entry]) => {
    if (typeof entry === 'string') return [];
    if (!existsSync(entry.types)) throw new Error(`${entry.types} is missing: run npm run build`);
    return [[`raft-sim${subpath.slice(1)}`, resolve(entry.types)] as const];
  });
  return new Map(entries);
}

/** Compiles `files` with the compiler inside API Extractor, which has an API for JavaScript. */
function compile(files: readonly string[]): Program {
  const compilerOptions = { module: 'nodenext', types: ['node'], strict: true };
  const config = ExtractorConfig.prepare({
    configObjectFullPath: undefined,
    packageJsonFullPath: resolve('package.json'),
    configObject: {
      projectFolder: resolve('.'),
      mainEntryPointFilePath: files[0]!,
      compiler: { overrideTsconfig: { compilerOptions, files } },
    },
  });
  return CompilerState.create(config, { additionalEntryPoints: [...files] }).program as Program;
}

/** A declaration does not compile if it names an internal one, which the build strips. */
function requireValid(program: Program): void {
  const errors = program
    .getSourceFiles()
    .filter(({ fileName }) => resolve(fileName).startsWith(resolve('dist')))
    .flatMap((file) =>
      program
        .getSemanticDiagnostics(file)
        .map(
          ({ messageText: text }) =>
            `${file.fileName}: ${typeof text === 'string' ? text : text.messageText}`,
        ),
    );
  if (errors.length > 0) throw new Error(`The declarations are invalid:\n${errors.join('\n')}`);
}

const { values } = parseArgs({ options: { check: { type: 'boolean' } } });
const entries = entryPoints();
const program = compile([...entries.values()]);
requireValid(program);
const style = JSON.parse(readFileSync('.oxfmtrc.json', 'utf8'));
const { code } = await format(REFERENCE, printReference(program, entries), style);
if (values.check !== true) {
  writeFileSync(REFERENCE, code);
} else if (code !== readFileSync(REFERENCE, 'utf8')) {
  spawnSync('diff', ['-u', REFERENCE, '-'], { input: code, stdio: ['pipe', 2, 2] });
  console.error(`The API differs from ${REFERENCE}. Run: npm run build && npm run docs:api`);
  process.exitCode = 1;
}
