/** Sends one message to every thread that listens on the channel `name`. */
export function broadcast(name: string, message: unknown): void {
  const channel = new BroadcastChannel(name);
  // oxlint-disable-next-line unicorn/require-post-message-target-origin -- this is no window
  channel.postMessage(message);
  channel.close();
}
