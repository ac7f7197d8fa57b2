/** Adds to a project's package.json what a skeleton needs. What it says already stays as it is. */
import { z } from 'zod';
import { describeValue, RaftSimError } from '../../../lib/errors.ts';

const texts = z.record(z.string(), z.string()).optional();
const PACKAGE = z.looseObject({
  type: z.string().optional(),
  scripts: texts,
  dependencies: texts,
  devDependencies: texts,
});
type Package = z.infer<typeof PACKAGE>;

/** What `npm init` writes where it knows nothing. */
const NO_TEST = 'echo "Error: no test specified" && exit 1';

export interface CompletedPackage {
  readonly text: string;
  /** What it says otherwise than the skeleton needs it, such as `package.json (scripts.test)`. */
  readonly inTheWay: readonly string[];
  /** Whether the project has raft-sim among its dependencies. */
  readonly hasRaftSim: boolean;
}

/** `text` is null if there is no such file yet. Throws RaftSimError E_SYNTAX or E_SCHEMA if it is no package.json. */
export function completePackage(
  text: string | null,
  wanted: string,
  path: string,
): CompletedPackage {
  const theirs = text === null ? {} : withoutDefaults(parse(text, path));
  const ours = parse(wanted, path);
  const inTheWay = Object.entries(ours.scripts ?? {})
    .filter(([name, script]) => (theirs.scripts?.[name] ?? script) !== script)
    .map(([name]) => `${path} (scripts.${name})`);
  if ((theirs.type ?? ours.type) !== ours.type) inTheWay.unshift(`${path} (type)`);
  const { dependencies = {} } = theirs;
  const missing = Object.entries(ours.devDependencies ?? {}).filter(
    ([name]) => !(name in dependencies),
  );
  const completed: Package = {
    ...(text === null ? { private: true } : {}),
    ...theirs,
    type: ours.type,
    scripts: { ...theirs.scripts, ...ours.scripts },
    devDependencies: { ...Object.fromEntries(missing), ...theirs.devDependencies },
  };
  return {
    text: `${JSON.stringify(completed, null, 2)}\n`,
    inTheWay,
    hasRaftSim: 'raft-sim' in { ...dependencies, ...theirs.devDependencies },
  };
}

/** `npm init` calls each package CommonJS and gives it a test that fails. Neither is anybody's decision. */
function withoutDefaults(found: Package): Package {
  if (found.scripts?.['test'] !== NO_TEST) return found;
  const { type: _type, scripts, ...rest } = found;
  const { test: _test, ...others } = scripts;
  return { ...rest, scripts: others };
}

function parse(text: string, source: string): Package {
  let value: unknown;
  try {
    value = JSON.parse(text);
  } catch {
    throw new RaftSimError('E_SYNTAX', { source, found: 'no JSON', expected: 'a package.json' });
  }
  const { success, data, error } = PACKAGE.safeParse(value);
  if (success) return data;
  throw new RaftSimError('E_SCHEMA', {
    source,
    path: error.issues[0]!.path.join('.'),
    found: describeValue(value),
    expected: 'a package.json',
  });
}
