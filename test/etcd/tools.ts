/**
 * Tests that need Go and etcd/raft 3.4.23. They start at the CI tier, and are reported as skipped
 * without those tools unless `ETCD_TESTS` is set. `source .ci/install-etcd` provides them.
 */
import { spawnSync } from 'node:child_process';
import { delimiter } from 'node:path';
import { test } from '@jest/globals';
import { tierOf } from '../tier.ts';
import { nightlyTest } from '../tiered-test.ts';

const GOPATH = [process.env['GOPATH'], '/usr/share/gocode'].filter(Boolean).join(delimiter);

/** The directory of a Go package in GOPATH; '' if it or Go is missing. */
export function goPackage(path: string): string {
  const env = { ...process.env, GO111MODULE: 'off', GOPATH };
  const args = ['list', '-find', '-f', '{{.Dir}}', path];
  const { status, stdout } = spawnSync('go', args, { env, encoding: 'utf8' });
  return status === 0 ? stdout.trim() : '';
}

const hasEtcd =
  tierOf() !== 'check' &&
  (process.env['ETCD_TESTS'] !== undefined || goPackage('go.etcd.io/etcd/raft') !== '');

if (tierOf() !== 'check' && !hasEtcd) console.warn('no Go or etcd/raft: their tests are skipped');

export const etcdTest: typeof test.skip = hasEtcd ? test : test.skip;
export const nightlyEtcdTest: typeof test.skip = hasEtcd ? nightlyTest : test.skip;
