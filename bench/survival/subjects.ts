/** The projects whose regressions are measured, as sources that need only the public API. */
import { readFileSync } from 'node:fs';
import type { Edit } from '../../tools/mutants/edits.ts';

const ORIGINS = {
  'second.ts': 'tools/mutants/second/raft.ts',
  'raft.ts': 'tools/mutants/class/raft.ts',
  'adapter.ts': 'tools/mutants/class/adapter.ts',
  'bank.ts': 'bench/survival/bank/bank.ts',
  'model.ts': 'bench/survival/bank/model.ts',
};

type FileName = keyof typeof ORIGINS;

/** The edit of each file that a commit changes. A subject ignores those of files that it lacks. */
export type Patch = Partial<Record<FileName, Edit>>;

export const SUBJECTS = {
  pure: {
    files: ['second.ts'],
    peer: "export { second as default } from './second.ts';\n",
  },
  class: {
    files: ['raft.ts', 'adapter.ts'],
    peer: `import { hostRaft } from 'raft-sim/host';

const entry = new URL('./adapter.ts', import.meta.url);
export default await hostRaft({ name: 'class', entry, acknowledges: 'committed', showsLog: true });
`,
  },
  service: {
    files: ['second.ts', 'bank.ts', 'model.ts'],
    peer: `import { openBank } from './bank.ts';
import { model } from './model.ts';
import { second } from './second.ts';

export default { ...second, name: 'bank', service: { ...model, replica: openBank(model.initial) } };
`,
  },
} as const;

export type Subject = keyof typeof SUBJECTS;

export function touches(patch: Patch, subject: Subject): boolean {
  return SUBJECTS[subject].files.some((file) => file in patch);
}

/** Returns the text of each file of the patched project. Throws if an edit does not apply. */
export function sources(subject: Subject, patches: readonly Patch[]): Record<string, string> {
  const { files, peer } = SUBJECTS[subject];
  const texts: Record<string, string> = { 'peer.ts': peer };
  for (const file of files) {
    const original = readFileSync(ORIGINS[file], 'utf8')
      .replace('../../../contract/peer.ts', 'raft-sim/raft')
      .replace('../../../host/index.ts', 'raft-sim/host');
    texts[file] = patches.reduce((text, patch) => patch[file]?.(text) ?? text, original);
  }
  return texts;
}
