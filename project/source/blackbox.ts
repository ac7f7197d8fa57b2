/**
 * Tells V8 not to pause in the simulator's code while a step is traced. A pause takes milliseconds,
 * and the hosts of classes would cause ten times as many as the classes do.
 */
import type { Debugger, Session } from 'node:inspector';
import { request, scripts } from './own-inspector.ts';

interface Layout {
  /** The positions at which the skipped parts begin and end, alternately. */
  readonly positions: readonly Debugger.ScriptPosition[];
  /** The first lines of the peer's generators, into which V8 does not step from a skipped caller. */
  readonly generators: readonly number[];
}

const WHOLE_SCRIPT: Layout = { positions: [{ lineNumber: 0, columnNumber: 0 }], generators: [] };

/** From this many characters, a line may begin with generated code. */
const LONG_LINE = 80;

/** By script id. */
const layouts = new Map<string, Layout>();

/** The first line of a function or method in a bundle, with its name. */
const DEFINITION = /^\s*(?:const |var |function |this\.)?(\w+)\s*(?:[:=].*=>|\(.*\) \{)/;

/** Whether a function of the simulator is one through which a class sends, writes or applies. */
export function isPortOf(source: string, name: string): boolean {
  return (
    /^(?:send|call|store|apply|append|truncate|restore|save)\w*$/.test(name) &&
    /host[/\\]realm[/\\](?:inside|calls|incarnation)|class-solution|persister/.test(source)
  );
}

export class Blackbox {
  private readonly session: Session;
  private readonly own: string;
  private readonly isSkipped: (source: string) => boolean;
  private readonly added = new Set<string>();
  private readonly breakpoints: string[] = [];

  /** The script `own` is never skipped, because the trace must end in it. */
  constructor(session: Session, own: string, isSkipped: (source: string) => boolean) {
    this.session = session;
    this.own = own;
    this.isSkipped = isSkipped;
    for (const scriptId of layouts.keys()) this.add(scriptId);
  }

  /** Skips a script's parts of the simulator, but for its ports. Returns whether it was new. */
  add(scriptId: string): boolean {
    if (scriptId === this.own || this.added.has(scriptId)) return false;
    try {
      if (!layouts.has(scriptId)) layouts.set(scriptId, this.layoutOf(scriptId));
      const { positions, generators } = layouts.get(scriptId)!;
      request(this.session, 'Debugger.setBlackboxedRanges', { scriptId, positions });
      this.added.add(scriptId);
      for (const lineNumber of generators) {
        const location = { scriptId, lineNumber };
        const set = request(this.session, 'Debugger.setBreakpoint', { location });
        this.breakpoints.push((set as Debugger.SetBreakpointReturnType).breakpointId);
      }
      return true;
    } catch {
      // The script has been collected, or is WebAssembly.
      layouts.delete(scriptId);
      return false;
    }
  }

  close(): void {
    for (const scriptId of this.added) {
      request(this.session, 'Debugger.setBlackboxedRanges', { scriptId, positions: [] });
    }
    for (const breakpointId of this.breakpoints) {
      request(this.session, 'Debugger.removeBreakpoint', { breakpointId });
    }
  }

  private layoutOf(scriptId: string): Layout {
    if (scripts.isOpaque({ scriptId, lineNumber: 0 })) return WHOLE_SCRIPT;
    const { scriptSource } = request(this.session, 'Debugger.getScriptSource', {
      scriptId,
    }) as Debugger.GetScriptSourceReturnType;
    const skips = new Map<string, boolean>();
    const positions: Debugger.ScriptPosition[] = [];
    const generators: number[] = [];
    // What a bundler added belongs to the code before it.
    let isSkipped = true;
    for (const [lineNumber, text] of scriptSource.split('\n').entries()) {
      // A loader may put a whole module in one line, after helpers that have no source.
      const columns = [
        text.search(/\S|$/),
        ...(text.length > LONG_LINE ? [text.length >> 1, text.length - 1] : []),
      ];
      const sources = columns.flatMap(
        (columnNumber) => scripts.locate({ scriptId, lineNumber, columnNumber })?.source ?? [],
      );
      for (const source of sources)
        if (!skips.has(source)) skips.set(source, this.isSkipped(source));
      if (sources.length > 0) {
        isSkipped = sources.every(
          (source) => skips.get(source)! && !isPortOf(source, DEFINITION.exec(text)?.[1] ?? ''),
        );
      }
      if (!isSkipped && /function\* ?\(.*\{$/.test(text)) generators.push(lineNumber + 1);
      const wasSkipped = positions.length % 2 === 1;
      if (isSkipped !== wasSkipped) positions.push({ lineNumber, columnNumber: 0 });
    }
    return { positions, generators };
  }
}
