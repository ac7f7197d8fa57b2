/** Resolves the return addresses that guest/shared/record.go records into the user's lines. */
import type { SourceLocation, SourceNote } from '../../contract/index.ts';
import { withoutLeading } from '../../lib/arrays.ts';
import { withoutPackage, type NamedFrame } from '../../lib/node/go-stacks.ts';
import type { GoCrash } from './stacks.ts';

export type Stack = readonly SourceLocation[];

/** Addresses are the same in every instance of a module. */
export class Symbols {
  private readonly files: Readonly<Record<string, string>>;
  private readonly omitted: RegExp | undefined;
  private readonly applicationFiles: ReadonlySet<string> | undefined;
  private readonly helperPlaces: readonly string[];
  private readonly frames = new Map<string, SourceLocation | null>();
  private readonly stacks = new Map<string, Stack>();

  /**
   * `files` has the absolute path of each of the user's files, by its path in stack traces. Functions
   * that match `omitted` do not count as the user's. If there is an application, `applicationFiles`
   * has the absolute paths of its files, and the others are the library's. An action at one
   * of `helperPlaces`, which are absolute paths with lines, belongs to the caller.
   */
  constructor(
    files: Readonly<Record<string, string>>,
    omitted?: RegExp,
    applicationFiles?: ReadonlySet<string>,
    helperPlaces: readonly string[] = [],
  ) {
    this.helperPlaces = helperPlaces;
    this.applicationFiles = applicationFiles;
    this.files = files;
    this.omitted = omitted;
  }

  /** `text` is a line number and addresses. `lookUp` returns an address's file, line and function. */
  stackOf(text: string, lookUp: (address: number) => string): Stack {
    const frameAt = (address: string): SourceLocation | null => this.parse(lookUp(+address));
    return this.stacks.getOrInsertComputed(text, () => {
      const [line, ...addresses] = text.split(' ');
      const stack = addresses.flatMap((at) => this.frames.getOrInsertComputed(at, frameAt) ?? []);
      return line === '0'
        ? withoutLeading(stack, (at) => this.helperPlaces.includes(`${at.file}:${at.line}`))
        : stack.map((frame, i) => (i === 0 ? { ...frame, line: Number(line) } : frame));
    });
  }

  /** Whether a frame of a stack trace is at one of the `helperPlaces`. */
  readonly isHelper = ({ path, line }: NamedFrame): boolean =>
    this.helperPlaces.includes(`${this.files[path]}:${line}`);

  notesOfCrash({ name, frames }: GoCrash): SourceNote[] {
    const stack = frames.flatMap((each) => this.locate(each.path, each.line, each.function) ?? []);
    return [{ action: 'handle', text: name === 'panic' ? 'panics' : 'fails', stack }];
  }

  private parse(frame: string): SourceLocation | null {
    const [path = '', line, symbol = ''] = frame.split('\n');
    return this.locate(path, Number(line), withoutPackage(symbol));
  }

  /** Returns null for a frame that is not the user's. */
  private locate(path: string, line: number, symbol: string): SourceLocation | null {
    const file = this.files[path];
    if (file === undefined || this.omitted?.test(symbol)) return null;
    // A function literal counts as part of the function that contains it.
    const name = symbol
      .replace(/(?:\.(?:func|gowrap|deferwrap)?\d+|-range\d+|-fm)+$/, '')
      .replace(/^.*\.(?=\(\*)/, '');
    const { applicationFiles } = this;
    const owner = applicationFiles?.has(file) ? 'application' : 'library';
    return { file, line, function: name, ...(applicationFiles && { owner }) };
  }
}
