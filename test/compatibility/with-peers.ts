/** Groups the tests of stored files, so that those which need Go or a library are skipped without it. */
import { describe } from '@jest/globals';
import { describeWithGo } from '../../lab/go/testing/go.ts';
import { describeWithHashicorp, LACKS_ETCD } from '../go-libraries/tools.ts';

interface Case {
  /** The path of a file or folder in stored/. */
  readonly name: string;
  readonly peer?: string;
}

const GROUPS = {
  JavaScript: describe,
  Go: describeWithGo,
  'etcd/raft': LACKS_ETCD ? describe.skip : describe,
  'hashicorp/raft': describeWithHashicorp,
};

/** What the peer of a stored file needs. */
export function needOf({ name, peer = '' }: Case): keyof typeof GROUPS {
  if (/\/projects\/(?:lab|go-tests)\//.test(name)) return 'Go';
  if (!/\/projects\/(?:go|etcd)\//.test(name)) return 'JavaScript';
  return /hashicorp|store/.test(peer) ? 'hashicorp/raft' : 'etcd/raft';
}

/** Calls `declare` in the block of each group, with the name and the case of each of its members. */
export function withPeers<C extends Case>(
  cases: readonly C[],
  declare: (rows: [string, C][]) => void,
): void {
  for (const [need, group] of Object.entries(GROUPS)) {
    const own = cases.filter((each) => needOf(each) === need);
    if (own.length > 0) group(`with ${need}`, () => declare(own.map((each) => [each.name, each])));
  }
}
