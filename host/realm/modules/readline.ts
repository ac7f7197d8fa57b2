/** Node's `readline` for guests. It splits a stream into lines, and has no terminal. */
import { EventEmitter } from 'node:events';
import { Readable } from 'node:stream';
import { StringDecoder } from 'node:string_decoder';

export class Interface extends EventEmitter {
  readonly input: Readable;
  closed = false;

  constructor(options: Readable | { readonly input: Readable }) {
    super();
    this.input = 'input' in options ? options.input : options;
    const decoder = new StringDecoder('utf8');
    let rest = '';
    let followsReturn = false;
    const listeners = {
      data: (chunk: Buffer): void => {
        const text = decoder.write(chunk);
        const lines = (rest + (followsReturn ? text.replace(/^\n/, '') : text)).split(/\r\n|\r|\n/);
        followsReturn = text.endsWith('\r');
        rest = lines.pop()!;
        for (const line of lines) this.emit('line', line);
      },
      end: (): void => {
        if (rest !== '') this.emit('line', rest);
        this.close();
      },
      error: (error: Error): void => void this.emit('error', error),
    };
    for (const [name, listener] of Object.entries(listeners)) {
      this.input.on(name, listener);
      this.once('close', () => this.input.off(name, listener));
    }
    this.resume();
  }

  pause(): this {
    this.input.pause();
    return this;
  }

  resume(): this {
    this.input.resume();
    return this;
  }

  close(): void {
    if (this.closed) return;
    this.closed = true;
    this.pause().emit('close');
  }

  [Symbol.dispose](): void {
    this.close();
  }

  /** As in Node, the lines that were read before this call are lost. */
  [Symbol.asyncIterator](): AsyncIterator<string> {
    const lines = new Readable({ objectMode: true, read() {} });
    this.on('line', (line) => lines.push(line));
    this.on('close', () => lines.push(null));
    this.on('error', (error: Error) => lines.destroy(error));
    return lines[Symbol.asyncIterator]();
  }
}
raftSim.watch(Interface.prototype, 'readline.Interface.prototype');

export const createInterface = (options: Readable | { readonly input: Readable }): Interface =>
  new Interface(options);
