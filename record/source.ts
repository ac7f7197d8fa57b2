/** The user's line for an event, as plain data. project/source/ finds it. */
import type { PeerId, SourceAction, SourceLocation } from '../contract/peer.ts';
import type { Recording } from './recording.ts';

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
