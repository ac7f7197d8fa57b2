/** The members of Node's other modules that HTTP packages use as they load or listen. */

type Lookup = (error: null, ...result: unknown[]) => void;

class AsyncResource {
  runInAsyncScope(
    run: (...args: unknown[]) => unknown,
    self: unknown,
    ...args: unknown[]
  ): unknown {
    return run.apply(self, args);
  }

  emitDestroy(): void {}
}
raftSim.watch(AsyncResource.prototype, 'async_hooks.AsyncResource.prototype');

/** A channel has no subscribers, and cannot get any. */
const channel = (): object =>
  raftSim.watch(
    { hasSubscribers: false, publish: () => undefined },
    'diagnostics_channel.Channel.prototype',
  );

const tracingChannel = (): object => ({
  hasSubscribers: false,
  ...Object.fromEntries(
    ['start', 'end', 'asyncStart', 'asyncEnd', 'error'].map((name) => [name, channel()]),
  ),
  ...Object.fromEntries(
    ['subscribe', 'traceCallback', 'tracePromise', 'traceSync'].map((name) => [
      name,
      raftSim.refusing(`TracingChannel.${name}`),
    ]),
  ),
});

/** Every name resolves to itself, because the simulated network routes by name. */
function lookup(host: string, ...args: [Lookup] | [{ readonly all?: boolean }, Lookup]): void {
  const address = host === 'localhost' ? '127.0.0.1' : host;
  const result =
    args.length === 2 && args[0].all === true ? [[{ address, family: 4 }]] : [address, 4];
  process.nextTick(args.at(-1) as Lookup, null, ...result);
}

export const SERVICES = {
  async_hooks: { AsyncResource },
  diagnostics_channel: { channel, tracingChannel },
  dns: { lookup },
  http2: { constants: {} },
  tls: { Server: raftSim.refusing('tls.Server') },
  tty: { isatty: (): boolean => false },
};
