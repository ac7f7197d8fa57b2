/** The payload of the page of a directory's own Go test. It has no peer, only what the servers did. */
import type { SourceLocation } from '../../contract/peer.ts';
import type { MessageData, RunData } from './run-data.ts';

/** A value that does not exist has an empty text. */
export type TestChange = readonly [path: string, before: string, after: string];

export interface TestEvent {
  readonly timeUs: number;
  /** The lane, from 1, or 0 for the tester. */
  readonly node: number;
  /** `deliver`, `crash` and `restart` mean what they do in other runs. */
  readonly name: string;
  readonly what: string;
  /** The delivered message, or -1. */
  readonly message: number;
  /** The number of messages that were sent before it. */
  readonly firstSent: number;
  /** An index into `stacks`. */
  readonly stack: number;
  readonly changes: readonly TestChange[];
  /** Whether the code of a killed server acts. It changes nothing in the server that replaces it. */
  readonly isKilled: boolean;
  /** Set if the event makes a new object: the prefix of its paths. */
  readonly makes?: string;
  /** The server's term afterwards, or 0 if no field is known to hold it. */
  readonly term: number;
  readonly up: boolean;
}

export interface TestOutline {
  /** The name of each lane, from lane 1. */
  readonly names: readonly string[];
  /** The lines that describe the failure. Empty if the test did not fail. */
  readonly failure: readonly string[];
  /** The last changes before the failure or the wrong answer, newest first, and then the overtaken pauses. */
  readonly suspects: readonly number[];
  /** The number of steps that are left out before the first event. */
  readonly omitted: number;
}

export interface TestRunData extends Pick<
  RunData,
  'scenario' | 'seed' | 'peer' | 'hash' | 'commands' | 'opensAt'
> {
  readonly test: TestOutline;
  readonly events: readonly TestEvent[];
  readonly messages: readonly MessageData[];
  /** For each lane from 1, its values before the first event. */
  readonly earlier: readonly (readonly TestChange[])[];
  /** The user's frames, innermost first. */
  readonly stacks: readonly (readonly SourceLocation[])[];
  /** The lines of the files that `stacks` name, or null if the page holds no code. */
  readonly files: Readonly<Record<string, readonly string[]>> | null;
}
