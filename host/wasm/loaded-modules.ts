/** The modules that peers were made from, by the names of their files. A page has no files, so it takes these along. */
export const loadedModules = new Map<string, Uint8Array>();
