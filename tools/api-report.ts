/**
 * Compares the declarations in dist/ with the API report and the API reference, and exits with 1 if
 * they differ. --update rewrites both, and --reference only the reference. Build the package first.
 */
import { spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join, relative, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import {
  CompilerState,
  Extractor,
  ExtractorConfig,
  ExtractorLogLevel,
} from '@microsoft/api-extractor';
import { format } from 'oxfmt';
import { printReference, type Program } from './api-reference.ts';

const REPORT = 'test/compatibility/api-report.txt';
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

/** One namespace per entry point, so that types they share are analysed and listed only once. */
function combinedEntryPoint(folder: string): string {
  const lines = [...entryPoints()].flatMap(([entry, types]) => {
    const name = entry.replaceAll(/\W/g, '_');
    const path = relative(folder, types).replace(/\.d\.ts$/, '.js');
    return [`import * as ${name} from ${JSON.stringify(path)};`, `export { ${name} };`];
  });
  return lines.join('\n');
}

/** Prepares API Extractor, with `folder` for its files. */
function configure(folder: string): ExtractorConfig {
  const entry = join(folder, 'index.d.ts');
  writeFileSync(entry, combinedEntryPoint(folder));
  // The declarations are checked too, because one that names a stripped internal does not compile.
  const compilerOptions = { module: 'nodenext', types: ['node'], strict: true };
  return ExtractorConfig.prepare({
    configObjectFullPath: undefined,
    packageJsonFullPath: resolve('package.json'),
    configObject: {
      projectFolder: resolve('.'),
      mainEntryPointFilePath: entry,
      newlineKind: 'lf',
      compiler: { overrideTsconfig: { compilerOptions, files: [entry] } },
      apiReport: {
        enabled: true,
        reportFileName: 'raft-sim',
        reportFolder: folder,
        reportTempFolder: folder,
        // Users also depend on unexported types that they reach through exported ones.
        includeForgottenExports: true,
      },
      messages: { compilerMessageReporting: { default: { logLevel: ExtractorLogLevel.Error } } },
    },
  });
}

function extractReport(config: ExtractorConfig, compilerState: CompilerState): string {
  if (!Extractor.invoke(config, { localBuild: true, compilerState }).succeeded) {
    throw new Error('API Extractor could not read the declarations');
  }
  // Adding a doc comment is not a change of the API.
  return readFileSync(join(config.reportFolder, 'raft-sim.api.md'), 'utf8')
    .replaceAll(/ \(undocumented\)| @public/g, '')
    .replaceAll(/^ *\/\/\n/gm, '');
}

const { values } = parseArgs({
  options: { update: { type: 'boolean' }, reference: { type: 'boolean' } },
});

function updateOrCompare(path: string, text: string, advice: string): void {
  if (values.update === true || values.reference === true) {
    writeFileSync(path, text);
  } else if (text !== readFileSync(path, 'utf8')) {
    spawnSync('diff', ['-u', path, '-'], { input: text, stdio: ['pipe', 2, 2] });
    console.error(`The API differs from ${path}. ${advice}`);
    process.exitCode = 1;
  }
}

const folder = mkdtempSync(resolve('.api-'));
try {
  const config = configure(folder);
  const compiler = CompilerState.create(config);
  const page = printReference(compiler.program as Program, entryPoints());
  const { code } = await format(REFERENCE, page, JSON.parse(readFileSync('.oxfmtrc.json', 'utf8')));
  updateOrCompare(REFERENCE, code, 'Run: npm run docs:api');
  if (values.reference !== true) {
    const advice = 'If no released program breaks, run: npm run api -- --update';
    updateOrCompare(REPORT, extractReport(config, compiler), advice);
  }
} finally {
  rmSync(folder, { recursive: true });
}
