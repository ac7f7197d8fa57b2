/** The user's line for an event, as plain data. project/source/ finds it. */
import type { PeerId, SourceAction, SourceLocation } from '../contract/peer.ts';
import type { Recording } from './recording.ts';

/** One of the tests with which Raft guards a change of state. */
export type Guard =
  | 'request-term'
  | 'reply-term'
  | 'one-vote'
  | 'up-to-date'
  | 'previous-entry'
  | 'conflict'
  | 'majority'
  | 'own-term'
  | 'bound'
  | 'back-off';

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
  /** A guess at the test that should have prevented the action, or at where it is missing, with that line's text. */
  readonly guard?: (SourceLocation & { readonly kind: Guard; readonly code: string }) | undefined;
  /** Whether the line is right in itself, and something is missing near it. */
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
}

/** Returns the line for each request, or null where it is unknown. It never throws. */
export type Locator = (
  recording: Recording,
  requests: readonly SourceRequest[],
) => readonly (SourceExcerpt | null)[];
