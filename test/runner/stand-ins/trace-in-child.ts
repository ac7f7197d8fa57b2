/**
 * Replaces project/source/trace-in-child.ts, whose child takes seconds to load the sources. The reports of a
 * pure peer then have no source lines.
 */
export const loadedCopies = new Map<string, unknown>();
export const traceInChild = (): never[] => [];
export const codeInChild = (): null => null;
