/**
 * The modules loaded so far, by file name. An explorer page embeds them, as it cannot read files.
 */
export const loadedModules = new Map<string, Uint8Array>();
