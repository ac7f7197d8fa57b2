/**
 * The Jest environment: Node, with a private temporary folder for each test file. A file that
 * leaves anything in that folder fails, so the tests cannot litter the machine.
 */
import { mkdirSync, mkdtempSync, readdirSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { TestEnvironment } from 'jest-environment-node';
import { FOLDER_PREFIX } from '../temporary-folder.ts';
import { cpuMs } from './cpu-time.ts';
import { guardAgainstHang, stopGuarding } from './hang-guard.ts';

/** tsx's cache of transpiled sources, which all test files share. */
const TSX_CACHE = `tsx-${process.geteuid?.() ?? ''}`;

/** These are the caches of npm and tsx. Projects that tests install may have another version of tsx, with another name for it. */
const CACHES = /^(?:node-compile-cache|tsx-(?:cache-)?\d*)$/;

export default class IsolatedEnvironment extends TestEnvironment {
  private readonly path: string;
  private readonly outer: string | undefined;
  private readonly folder: string;
  private readonly timeoutMs: number;
  private failed = false;
  private hasLoaded = false;
  private chargedMs = cpuMs();

  constructor(...[config, context]: ConstructorParameters<typeof TestEnvironment>) {
    const outer = process.env['TMPDIR'];
    const folder = mkdtempSync(join(tmpdir(), 'raft-sim-tests-'));
    mkdirSync(join(tmpdir(), TSX_CACHE), { recursive: true });
    symlinkSync(join(tmpdir(), TSX_CACHE), join(folder, TSX_CACHE), 'junction');
    // Must happen before Jest copies `process.env` for the tests.
    process.env['TMPDIR'] = folder;
    // A failure that one file's campaign has recorded would change what another file's `replay` prints.
    process.env['XDG_STATE_HOME'] = join(process.env['TEST_PROGRAM']!, 'state', basename(folder));
    super(config, context);
    this.path = context.testPath;
    this.outer = outer;
    this.folder = folder;
    this.timeoutMs = config.globalConfig.testTimeout!;
    guardAgainstHang(`The loading of ${this.path}`, this.timeoutMs);
  }

  handleTestEvent({
    name,
    test,
  }: {
    readonly name: string;
    readonly test?: { readonly name: string; duration?: number | null };
  }): void {
    if (name === 'hook_start') guardAgainstHang(`A hook of ${this.path}`, this.timeoutMs);
    if (name === 'test_fn_start')
      guardAgainstHang(`The test '${test!.name}' of ${this.path}`, this.timeoutMs);
    // A test is also charged with the loading and the hooks before it.
    if (name === 'test_done' && process.env['CPU_TIMES'] === '1') {
      const nowMs = cpuMs();
      test!.duration = Math.round(nowMs - this.chargedMs);
      this.chargedMs = nowMs;
    }
    // A test that failed halfway may leave files; another error would hide the failure.
    this.hasLoaded ||= name === 'run_start';
    this.failed ||= name === 'test_fn_failure' || name === 'hook_failure';
  }

  override async teardown(): Promise<void> {
    stopGuarding();
    await super.teardown();
    if (this.outer === undefined) delete process.env['TMPDIR'];
    else process.env['TMPDIR'] = this.outer;
    const left = readdirSync(this.folder).filter(
      (name) => !CACHES.test(name) && !name.startsWith(FOLDER_PREFIX),
    );
    // A process that is still ending, such as one killed by a test, may write once more.
    rmSync(this.folder, { recursive: true, force: true, maxRetries: 5 });
    if (left.length > 0 && this.hasLoaded && !this.failed) {
      throw new Error(`${this.path} leaves in the temporary folder: ${left.join(', ')}`);
    }
  }
}
