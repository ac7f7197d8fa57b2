/** The GitHub workflow of a new project. */
import { existsSync } from 'node:fs';
import { join, posix, relative, resolve, sep } from 'node:path';
import { folderWith, foldersUp } from '../../../lib/node/find-upwards.ts';
import { packageManagerOf } from '../../../project/files/package-manager.ts';
import type { NewFile } from './write-project.ts';

const SETUP_GO = `
      - uses: actions/setup-go@v7
        with:
          go-version: '1.27'
          cache: false`;

/**
 * A workflow that runs `scripts` of the project in `directory`. GitHub reads workflows only at the root
 * of a repository. A project that is in none is taken to become one. The path is not taken, and is absolute
 * if `directory` is.
 */
export function workflowOf(
  directory: string,
  scripts: readonly string[],
  needsGo: boolean,
): NewFile {
  const project = resolve(directory);
  const root = folderWith(project, '.git') ?? project;
  const fromRoot = (folder: string): string => relative(root, folder).replaceAll(sep, '/') || '.';
  const { name, lockFile } = packageManagerOf(project);
  // The user's code may import the packages of these projects, and raft-sim may be one of them.
  const enclosing = lockedFoldersAbove(project, root).map(
    (folder) => `${installIn(folder)}\n        working-directory: ${quoted(fromRoot(folder))}`,
  );
  // A member of a workspace has no lock file, and is installed with the workspace.
  const install =
    enclosing.length === 0
      ? installIn(project)
      : `if [ -f ${lockFile} ]; then ${installIn(project)}; fi`;
  // A failed step must not skip the later ones, which may find other faults.
  const checks = scripts.map(
    (script, i) => `${name} run ${script}${i === 0 ? '' : '\n        if: ${{ !cancelled() }}'}`,
  );
  const commands = [...enclosing, install, ...checks];
  const defaults = `
    defaults:
      run:
        working-directory: ${quoted(fromRoot(project))}`;
  // A workflow's name cannot hold an expression, not even one that escapes another.
  const title = `raft in ${fromRoot(project).replaceAll('${{', '$ {{')}`;
  const content = `name: ${project === root ? 'raft' : quoted(title)}
on: [push, pull_request]

jobs:
  raft:
    runs-on: ubuntu-latest
    # Nothing else ends a test that hangs.
    timeout-minutes: 30${project === root ? '' : defaults}
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26${needsGo ? SETUP_GO : ''}
      # package.json must take raft-sim from a file that is committed, or from a URL.
${commands.map((command) => `      - run: ${command}`).join('\n')}
      # The runs that failed, for \`replay\`, \`shrink\` and \`step\`.
      - uses: actions/upload-artifact@v7
        if: failure()
        with:
          name: failures
          path: ${quoted(posix.join(fromRoot(project), 'failures'))}
          # Shrunk schedules are in failures/.shrunk.
          include-hidden-files: true
          if-no-files-found: ignore
`;
  return { path: freePath(join(directory, relative(project, root), '.github/workflows')), content };
}

/** The folders above `folder` that have a lock file, from `root` down. */
function lockedFoldersAbove(folder: string, root: string): string[] {
  const above = foldersUp(folder, root).slice(1).toReversed();
  return above.filter((each) => existsSync(join(each, packageManagerOf(each).lockFile)));
}

function installIn(folder: string): string {
  const { name } = packageManagerOf(folder);
  return name === 'npm' ? 'npm ci' : `corepack enable && ${name} install --frozen-lockfile`;
}

function freePath(folder: string, number = 1): string {
  const path = join(folder, number === 1 ? 'raft.yml' : `raft-${number}.yml`);
  return existsSync(path) ? freePath(folder, number + 1) : path;
}

/**
 * Writes `text` so that it stays text. YAML may read a bare word as a number, a boolean or null, and
 * GitHub evaluates `${{` even inside quotes.
 */
function quoted(text: string): string {
  const isPlain = /^(?!(?:true|false|null)$)[a-z][\w ./-]*(?<! )$/i.test(text);
  return isPlain ? text : JSON.stringify(text.replaceAll('${{', () => "${{ '$' }}{{"));
}
