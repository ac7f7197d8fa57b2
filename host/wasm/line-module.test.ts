/** Modules that speak the line protocol: the template's Raft, and one that uses libc through WASI. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, test } from '@jest/globals';
import type { Peer } from '../../contract/index.ts';
import { strategyNamed } from '../../search/strategies/index.ts';
import { runSchedule, type RunResult } from '../../sim/run.ts';
import type { Schedule } from '../../sim/schedule/schedule.ts';
import { simulate } from '../../sim/simulate.ts';
import { canCompile, compile } from '../../test/c-compiler.ts';
import { errorOf } from '../../test/error-of.ts';
import { temporaryFolder } from '../../test/temporary-folder.ts';
import { sized } from '../../test/tier.ts';
import { ciTest } from '../../test/tiered-test.ts';
import { startServer, thrownBy } from '../lines/testing/one-server.ts';
import { createModulePeer, type WasmOptions } from './module-peer.ts';
import { tinyModule } from './testing/tiny-module.ts';

function load(module: string, options: Partial<WasmOptions> = {}): Peer {
  return createModulePeer('raft.wasm', readFileSync(module), { module, ...options });
}

function drawn(strategy: string, low: number): Schedule {
  const seed = { high: 0, low };
  return { scenario: 'wasm', seed, ...strategyNamed(strategy)!.draw(seed, 3) };
}

describe("the template's Raft", () => {
  const module = 'cli/templates/wasm/raft.wasm';

  ciTest('commits without a violation', () => {
    const peer = load(module);
    const seeds = sized(10);
    let committed = 0;
    for (let low = 1; low <= seeds; low++) {
      const result = runSchedule(peer, drawn('portfolio', low));
      expect([low, result.violation?.message ?? null]).toEqual([low, null]);
      committed += result.committed;
    }
    expect(committed).toBeGreaterThan(seeds);
  });

  test('continues from a saved state as it did the first time', () => {
    const peer = load(module);
    const simulation = simulate({ peer, ...drawn('timed', 1) });
    simulation.runTo(400);
    const checkpoint = simulation.save();
    const later = (): string => {
      simulation.runTo(500);
      return simulation.hash.digest();
    };
    const hash = later();
    simulation.restore(checkpoint);
    expect(later()).toBe(hash);
  });
});

describe('a module of the binary ABI', () => {
  const create = (options: Partial<WasmOptions>, imports: string[] = []): Peer =>
    createModulePeer('raft.wasm', tinyModule({ imports }), { module: 'raft.wasm', ...options });

  test('takes declarations, except those that need lines', () => {
    expect(create({ design: ['unstable-log'] }).design).toEqual(['unstable-log']);
    expect(errorOf(() => create({ inputs: ['read'] }))).toMatchObject({
      code: 'E_USAGE',
      path: 'inputs',
    });
  });

  test('may import WASI, and needs random numbers if it asks WASI for them', () => {
    const imports = ['sock_accept', 'random_get'].map((name) => `wasi_snapshot_preview1.${name}`);
    const peer = create({}, imports);
    expect([peer.needs, startServer(peer).effects]).toEqual([['chance'], []]);
  });
});

const BARE_CLANG = ['clang', '--target=wasm32', '-nostdlib', '-Wl,--no-entry', '-mbulk-memory'];

(canCompile('WebAssembly', BARE_CLANG, []) ? describe : describe.skip)('blocking writes', () => {
  /** Each Raft, and the edits that make it send and count its entries without waiting. */
  const HASTY = [
    [
      'cli/templates/wasm',
      ["'type':'send',", "$&'requires':0,"],
      ['  replicate();\n}\n\n/* Elections', '  stored(raft.id, last_index());\n$&'],
      ['  stored(raft.id, index);', ''],
    ],
    [
      'examples/wasm',
      ['SEND, to, newest_write', 'SEND, to, 0'],
      [' && slots[self->match + 1].write <= durable_write', ''],
    ],
  ] as const;

  test.each(HASTY)('make the Raft in %s correct without waiting', (directory, ...edits) => {
    const folder = temporaryFolder();
    const [source, module] = [join(folder, 'raft.c'), join(folder, 'raft.wasm')];
    let text = readFileSync(join(directory, 'raft.c'), 'utf8');
    for (const [old, replacement] of edits) {
      expect(text).toContain(old);
      text = text.replace(old, replacement);
    }
    writeFileSync(source, text);
    compile([...BARE_CLANG, '-O1', `-I${directory}`, '-Iexamples/wasm'], source, module);
    const runs = (design: Peer['design']): RunResult[] => {
      const peer = load(module, { design });
      const seeds = Array.from({ length: sized(12) }, (_, i) => i + 1);
      return seeds.map((low) => runSchedule(peer, drawn('portfolio', low)));
    };
    const blocking = runs(['blocking-writes']);
    expect(blocking.flatMap(({ violation }) => violation?.message ?? [])).toEqual([]);
    expect(blocking.filter(({ committed }) => committed > 0).length).toBeGreaterThan(5);
    expect(runs([]).map(({ violation }) => violation?.property)).toContainEqual(
      expect.stringMatching(/Effect Ordering|Match Truth/),
    );
  });
});

const CLANG = ['clang', '--target=wasm32-wasi'];

(canCompile('wasi-libc', CLANG, ['stdio.h']) ? describe : describe.skip)(
  'a module with libc',
  () => {
    let module: string;

    beforeAll(() => {
      module = join(temporaryFolder(), 'guest.wasm');
      compile([...CLANG, '-mexec-model=reactor'], 'host/wasm/testing/libc-guest.c', module);
    });

    /** Runs an action of the guest, and returns its result. */
    function result(server: ReturnType<typeof startServer>, action: string): number {
      server.fire(action);
      return server.view().term;
    }

    test('logs what it prints', () => {
      const logs = ['out 1', 'err 2'].map((text) => ({ type: 'log', text }));
      expect(startServer(load(module), { diagnostics: true }).fire('print')).toEqual(logs);
      expect(startServer(load(module)).fire('print')).toEqual([]);
    });

    test('gets random numbers that depend only on the line', () => {
      const peer = load(module, { startsOver: true });
      const [first, again, other] = [1, 1, 2].map((word) =>
        result(startServer(peer, { chance: { word: () => word, below: () => 0 } }), 'random'),
      );
      expect(again).toBe(first);
      expect(other).not.toBe(first);
    });

    test('has a clock that advances only in its sleep, and no files or environment', () => {
      const peer = load(module);
      const server = startServer(peer);
      const startS = Date.UTC(2000, 0) / 1_000;
      expect([result(server, 'sleep'), result(server, 'sleep')]).toEqual([startS + 5, startS + 10]);
      expect(result(startServer(peer), 'sleep')).toBe(startS + 5);
      expect(result(startServer(peer), 'open')).toBe(1);
    });

    test('fails with the reason and the source line', () => {
      const peer = load(module);
      expect(thrownBy(() => startServer(peer).fire('assert'))).toMatchObject({
        message: expect.stringMatching(/^unreachable.*last words: Assertion failed: !strstr/),
        place: expect.stringMatching(/libc-guest\.c:\d+, on the line .*"assert"/),
      });
      expect(() => startServer(peer).fire('exit')).toThrow('exited with code 3');
    });

    test('keeps its instance with startsOver, unless it has trapped', () => {
      const peer = load(module, { startsOver: true });
      startServer(peer);
      const server = startServer(peer);
      expect(result(server, 'starts')).toBe(2);
      expect(() => server.fire('assert')).toThrow('unreachable');
      expect(result(startServer(peer), 'starts')).toBe(1);
    });
  },
);
