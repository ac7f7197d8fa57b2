/** The modules of the product that would start a thread or a process. Each has a stand-in of the same name here. */
export const REPLACED: readonly string[] = [
  'campaign/engine/threads.ts',
  'project/source/trace-in-child.ts',
  'host/optional-runs/notes-in-child.ts',
];
