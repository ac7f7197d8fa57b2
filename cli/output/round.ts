/** Lets a command tell `fuzz --watch` what it is doing, if it runs as one of its rounds. */

export interface RoundListener {
  /** Called once the user's code has loaded. */
  onLoaded(): void;
  /** Called once the options are accepted, with the files and directories that will be written. */
  onStarted(outputs: readonly string[]): void;
}

/** `listener` is set only in the process of a round. */
export const watchRound: { listener?: RoundListener } = {};
