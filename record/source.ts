/** The user's line for an event, as plain data. project/source/ finds it. */
import type { PeerId, SourceAction, SourceLocation } from '../contract/peer.ts';
import type { Recording } from './recording.ts';

/** @internal The tests with which Raft guards its changes of state, as reports call them. */
export const GUARDS = {
  'request-term': 'the rejection of a request of an older term',
  'reply-term': 'the test for an outdated or repeated reply',
  'one-vote': 'the test for an earlier vote',
  'up-to-date': "the comparison with the candidate's log",
  conflict: "the comparison with the leader's entries",
  majority: 'the count of a majority',
  'own-term': "the test that the entry is of the leader's term",
  bound: 'the limit of the commit index to the entries that match',
  'back-off': 'the lowering of the next index',
};

/** @internal */
export type Guard = keyof typeof GUARDS;

/** The actions of a step that a finding is about. */
export interface Focus {
  /** Most relevant first. */
  readonly actions: readonly SourceAction[];
  /** The receiver, if a message to one server is meant. */
  readonly to?: PeerId | undefined;
  /** @internal The type of the message, if one is meant. */
  readonly type?: string | undefined;
  /** The id of the request, if the answer to one is meant. */
  readonly request?: string | undefined;
  /** @internal Whether the match index is meant, and not the next index that usually changes with it. */
  readonly isMatch?: boolean | undefined;
  /**
   * @internal Set if something is missing after the last of the actions, which is right in itself. With
   * `unsaved`, that is so only if the step does not go on to write to the disk.
   */
  readonly write?: 'incomplete' | 'unsaved' | undefined;
  /** @internal Whether no line is wanted unless the step took one of the actions. */
  readonly isExact?: boolean | undefined;
  /** @internal The test that should have prevented the action. */
  readonly guard?: Guard | undefined;
  /** @internal Whether no line is wanted if the step only completes a change on which an earlier one decided. */
  readonly isDeferred?: boolean | undefined;
  /** The function whose line is wanted. If no action passed through it, no line is named. */
  readonly within?: string | undefined;
}

/** A line of the user's code. Its `file` is relative to the working directory, if it is inside. */
export interface SourceExcerpt extends SourceLocation {
  /** What the line did. */
  readonly action: SourceAction;
  /** The same in the program's own names, such as `sets votedFor from 2 to -1`, if known. */
  readonly text?: string | undefined;
  /** The helpers through which the line acted, outermost first. */
  readonly helpers: readonly SourceLocation[];
  /** The lines that led to it, innermost first. */
  readonly callers: readonly SourceLocation[];
  /** The last function before it that returned true or false, at its `return`, if known. */
  readonly condition?: Condition | undefined;
  /** A guess at the test that should have prevented the action, or at where it is missing. `test` says which in words. */
  readonly guard?: (SourceLocation & { readonly test: string }) | undefined;
  /** Whether the line may be right in itself, and something is missing near it. */
  readonly isIncomplete?: boolean | undefined;
  /** The text around the line, from line `first` on. Null if the file cannot be read. */
  readonly code: { readonly first: number; readonly lines: readonly string[] } | null;
}

export interface Condition extends SourceLocation {
  readonly returned: string;
}

/** An event whose line is wanted. Without a focus, its most important action is chosen. */
export interface SourceRequest {
  readonly event: number;
  readonly focus?: Focus | undefined;
  /** @internal The stacks of a file call (see `FileCall`), which then is the line that is wanted. */
  readonly stacks?: readonly (readonly SourceLocation[])[] | undefined;
}

/** Returns the line for each request, or null where it is unknown. It never throws. */
export type Locator = (
  recording: Recording,
  requests: readonly SourceRequest[],
) => readonly (SourceExcerpt | null)[];
