/**
 * Tells the course's tester from the user's code. The tester is spared stalls and some of its tests
 * run on an idle machine, so a mistake here silently weakens the search.
 */

/** The packages of the tester. */
const PACKAGES =
  /^(?:labrpc|tester|demux|sockrpc|kvtest|porcupine|linearizability)\/(?!persister\.go)/;

/** Since 2025 these belong to the tester too. */
const RAFT_TESTER = /^raft\/(?:server|proxy)\.go$/;

/** A test in the course's tree that uses none of its harness is the student's own. */
const USES_HARNESS =
  /\b(?:make_?[cC]onfig|[mM]akeTest\w*|MakeNetwork)\(|\*(?:config|Test)\b|\/(?:tester1|labrpc)"/;

/** `test` is a file of tests or their helpers that is not the course's. */
export type Role = 'code' | 'test' | 'tester';

/**
 * `name` is the name of the package and that of the file, such as `raft/config.go`. `isCourse` tells whether the
 * build has the course's tester.
 */
export function roleOf(name: string, text: string, isCourse: boolean): Role {
  // Students have files named config.go and latest.go too.
  const isHelper = /test\.go$|\/config\.go$/.test(name) && text.includes('"testing"');
  const isOfHarness =
    isCourse && (PACKAGES.test(name) || (RAFT_TESTER.test(name) && text.includes('/tester1"')));
  if (isOfHarness) return 'tester';
  if (!name.endsWith('_test.go') && !isHelper) return 'code';
  return isCourse && USES_HARNESS.test(text) ? 'tester' : 'test';
}

/**
 * These tests run in Go's order on an idle machine. Those of speed and memory make thousands of calls
 * in turn, and in those that count RPCs or bytes a delay makes a correct leader send entries again.
 */
const MEASURES =
  /^Test(?:(?:Speed|RPCBytes|Count)\d[A-D]|Mem(?:(?:Get|Put|Append)2|(?:Get|Put)ManyClients(?:Reliable)?|ManyAppends))$/;

/** These tests allow the leader to change at any time, so a stall may cost a heartbeat. */
const TOLERATES_ELECTIONS = /Unreliable|Churn|Figure8|Snapshot(?:Basic|Install)/;

/** `courseTests` lists the tests that the tester's files declare. */
export interface Suite {
  readonly courseTests: readonly string[];
}

export function isMeasure(test: string, suite: Suite): boolean {
  return suite.courseTests.includes(test) && MEASURES.test(test);
}

export function toleratesElections(test: string, suite: Suite): boolean {
  return suite.courseTests.includes(test) && TOLERATES_ELECTIONS.test(test);
}
