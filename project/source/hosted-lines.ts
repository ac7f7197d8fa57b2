/**
 * What a trace needs to know about the script of a hosted class: where to pause, and which functions
 * are the two halves of a transpiled async function. It relies on the layout of esbuild's output.
 */
import type { Debugger, Profiler } from 'node:inspector';
import { countBelow } from '../../lib/arrays.ts';
import { breakLocationsFrom, inspectorSession, request, scripts } from './own-inspector.ts';
import { IN_REALM } from './scripts.ts';

/** The files of our substitutes for Node's modules. */
export const SUBSTITUTE = /[/\\]realm[/\\]modules[/\\][\w-]+\.[jt]s$/;

/** The lines of each script are cached by script id. */
const texts = new Map<string, readonly string[]>();

/**
 * Runs `body`, and returns where to pause in the functions of hosted classes that it has called.
 * Breakpoints in all functions would take seconds for a class that imports packages.
 */
export function pausePointsIn(body: () => void): Debugger.Location[] {
  const session = inspectorSession();
  request(session, 'Profiler.enable');
  request(session, 'Profiler.startPreciseCoverage', { callCount: true });
  try {
    body();
    const taken = request(session, 'Profiler.takePreciseCoverage');
    return (taken as Profiler.TakePreciseCoverageReturnType).result
      .filter(({ url }) => IN_REALM.test(url))
      .flatMap(({ scriptId, functions }) => {
        let end = 0;
        const ends = linesOf(scriptId).map((text) => (end += text.length + 1));
        return functions.flatMap(({ ranges: [whole] }) => {
          const { count, startOffset } = whole!;
          const lineNumber = countBelow(ends, startOffset + 1);
          const columnNumber = startOffset - (ends[lineNumber - 1] ?? 0);
          return count === 0 ? [] : pausePointsOf({ scriptId, lineNumber, columnNumber });
        });
      });
  } finally {
    request(session, 'Profiler.stopPreciseCoverage');
  }
}

/** The first location in each line of a function, and each location at which it returns. */
function pausePointsOf(start: Debugger.Location): Debugger.Location[] {
  return breakLocationsFrom(start)
    .filter(
      ({ type, lineNumber }, at, all) =>
        type === 'return' ||
        all[at - 1]?.lineNumber !== lineNumber ||
        // V8 does not pause at a `yield` that begins a statement, but at the calls after it.
        /^\s*yield\b/.test(linesOf(start.scriptId)[lineNumber]!),
    )
    .filter((location) => {
      const source = scripts.locate(location)?.source;
      return source !== undefined && !SUBSTITUTE.test(source);
    });
}

function linesOf(scriptId: string): readonly string[] {
  return texts.getOrInsertComputed(scriptId, () => {
    const answer = request(inspectorSession(), 'Debugger.getScriptSource', { scriptId });
    return (answer as Debugger.GetScriptSourceReturnType).scriptSource.split('\n');
  });
}

export function isPackage(file: string): boolean {
  return /[/\\]node_modules[/\\]/.test(file);
}

/** Whether the top frame only starts the generator that holds the body of its async function. */
export function isAsyncShell(frames: readonly Debugger.CallFrame[]): boolean {
  const { scriptId, lineNumber, columnNumber } = frames[0]!.functionLocation!;
  const [head = '', next = ''] = linesOf(scriptId).slice(lineNumber, lineNumber + 2);
  const start = `${head.slice(columnNumber)}${next.trimStart()}`;
  return /^(?:\([^()]*\)|[\w$]+) (?:=> |\{return )__async\(/.test(start);
}

/** Whether the top frame is the body of an async function, which `runAsync` in the realm drives. */
export function asyncBodyIn([, driver, starter]: readonly Debugger.CallFrame[]):
  | 'begun'
  | 'resumed'
  | null {
  if (!/^(?:fulfilled|rejected)$/.test(driver?.functionName ?? '')) return null;
  return starter?.functionName === 'runAsync' ? 'begun' : 'resumed';
}
