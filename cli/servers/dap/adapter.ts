/** The wire of the Debug Adapter Protocol: requests are answered in turn, each before the events that follow from it. */
import { DebugSession, Event, Response } from '@vscode/debugadapter';
import type { DebugProtocol as Dap } from '@vscode/debugprotocol';
import { refuse } from '../../../debugger/stepper/command.ts';
import { endOfInput, errorText, keepStdoutClean } from '../../terminal/protocol.ts';
import { Controller, type Client } from './controller.ts';
import { REQUESTS } from './requests.ts';

/** Serves one editor on stdin and stdout. Resolves when it has gone. */
export async function serve(): Promise<void> {
  keepStdoutClean();
  const adapter = new Adapter();
  adapter.start(process.stdin, process.stdout);
  await endOfInput();
  await adapter.answered;
}

class Adapter extends DebugSession implements Client {
  /** Resolves when all requests so far have their responses. */
  answered = Promise.resolve();
  private readonly controller = new Controller(this);
  private readonly later: (() => void)[] = [];

  notify(event: string, body?: object): void {
    this.sendEvent(new Event(event, body));
  }

  afterwards(act: () => void): void {
    this.later.push(act);
  }

  /** The library would end the process, which is for the command line to do. */
  override shutdown(): void {
    process.stdin.destroy();
  }

  protected override dispatchRequest(request: Dap.Request): void {
    this.answered = this.answered.then(() => this.answer(request));
  }

  private async answer(request: Dap.Request): Promise<void> {
    const { command } = request;
    const response: Dap.Response = new Response(request);
    try {
      if (!Object.hasOwn(REQUESTS, command))
        refuse('dap', `'${command}'`, 'a request that this adapter supports');
      response.body = await REQUESTS[command]!(this.controller, (request.arguments ?? {}) as never);
    } catch (error) {
      response.success = false;
      response.message = errorText(error);
    }
    this.sendResponse(response);
    for (const act of this.later.splice(0)) act();
    if (command === 'disconnect') this.shutdown();
  }
}
