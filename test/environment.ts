/**
 * The Jest environment: Node, with a private temporary folder for each test file. A file that
 * leaves anything in that folder fails, so the tests cannot litter the machine.
 */
import { mkdirSync, mkdtempSync, readdirSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { TestEnvironment } from 'jest-environment-node';
import { cpuMs } from './cpu-time.ts';
import { tierFor } from './tier.ts';

/** tsx's cache of transpiled sources, which all test files share. */
const TSX_CACHE = `tsx-${process.geteuid?.() ?? ''}`;

/** These are the caches of npm and tsx. Projects that tests install may have another version of tsx, with another name for it. */
const CACHES = /^(?:node-compile-cache|tsx-(?:cache-)?\d*)$/;

export default class IsolatedEnvironment extends TestEnvironment {
  private readonly path: string;
  private readonly outer: string | undefined;
  private readonly folder: string;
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
    this.global.process.env['TIER'] = tierFor([context.testPath]);
    this.path = context.testPath;
    this.outer = outer;
    this.folder = folder;
  }

  handleTestEvent({
    name,
    test,
  }: {
    readonly name: string;
    readonly test?: { duration?: number | null };
  }): void {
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
    await super.teardown();
    if (this.outer === undefined) delete process.env['TMPDIR'];
    else process.env['TMPDIR'] = this.outer;
    const left = readdirSync(this.folder).filter((name) => !CACHES.test(name));
    rmSync(this.folder, { recursive: true, force: true, maxRetries: 5 });
    if (left.length > 0 && this.hasLoaded && !this.failed) {
      throw new Error(`${this.path} leaves in the temporary folder: ${left.join(', ')}`);
    }
  }
}
