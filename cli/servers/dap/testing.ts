/** A DAP client for tests and benchmarks. It runs the adapter in a child process. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { DebugClient } from '@vscode/debugadapter-testsupport';
import type { DebugProtocol as Dap } from '@vscode/debugprotocol';

export class Editor extends DebugClient {
  private readonly exited: Promise<unknown[]>;
  private readonly received: Buffer[] = [];

  /** `program`: the arguments with which Node runs raft-sim. */
  constructor(program: readonly string[]) {
    super(process.execPath, '', 'raft-sim');
    const adapter = spawn(process.execPath, [...program, 'dap'], {
      stdio: ['pipe', 'pipe', 'ignore'],
    });
    adapter.stdout.on('data', (bytes: Buffer) => this.received.push(bytes));
    this.exited = once(adapter, 'exit');
    this.connect(adapter.stdout, adapter.stdin);
  }

  /** Every message from the adapter, in order. Throws if it printed anything else. */
  get messages(): (Dap.Response & Dap.Event)[] {
    const texts = Buffer.concat(this.received)
      .toString()
      .split(/Content-Length: \d+\r\n\r\n/);
    return texts
      .filter((text) => text !== '')
      .map((text) => JSON.parse(text) as Dap.Response & Dap.Event);
  }

  /** Launches a run, and waits for its first stop. */
  async open(configuration: object): Promise<void> {
    await this.initializeRequest({
      adapterID: 'raft-sim',
      supportsInvalidatedEvent: true,
      supportsProgressReporting: true,
    });
    await this.send('launch', configuration);
    await this.go('configurationDone');
  }

  /** Sends a request that moves, and returns the stop. */
  async go(command: string, args: object = {}): Promise<Dap.StoppedEvent['body']> {
    const [[stopped]] = await Promise.all([
      once(this, 'stopped'),
      this.send(command, { threadId: 1, ...args }),
    ]);
    return (stopped as Dap.StoppedEvent).body;
  }

  async frames(levels = 1, threadId = 1): Promise<Dap.StackFrame[]> {
    return (await this.stackTraceRequest({ threadId, levels })).body.stackFrames;
  }

  /** The handle of the scope whose name starts with `name`, in the frame at `depth`. */
  async scope(name: string, depth = 0): Promise<number> {
    const frameId = (await this.frames(depth + 1))[depth]!.id;
    const { scopes } = (await this.scopesRequest({ frameId })).body;
    return scopes.find((each) => each.name.startsWith(name))!.variablesReference;
  }

  async values(variablesReference: number, more: object = {}): Promise<Record<string, string>> {
    const { variables } = (await this.variablesRequest({ variablesReference, ...more })).body;
    return Object.fromEntries(variables.map(({ name, value }) => [name, value]));
  }

  /** Returns the exit code of the adapter. */
  async close(): Promise<unknown> {
    await this.disconnectRequest();
    return (await this.exited)[0];
  }
}
