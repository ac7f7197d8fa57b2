/** Shows that the trial runs of a peer are working. They block the thread, so no timer could. */

const INTERVAL_SECONDS = 10;

/** Returns the function to call before each step. It prints a line after every ten seconds of steps. */
export function reportTrialSteps(
  print: (line: string) => void,
  nowSeconds: () => number,
): () => void {
  let [steps, last, unreported] = [0, Infinity, 0];
  return () => {
    const pause = nowSeconds() - last;
    last = nowSeconds();
    // After a longer pause, this is another trial run.
    unreported = pause >= 0 && pause < INTERVAL_SECONDS ? unreported + pause : 0;
    steps++;
    if (unreported < INTERVAL_SECONDS) return;
    unreported = 0;
    print(`raft-sim: the trial run of the peer is still working, at step ${steps}`);
  };
}
