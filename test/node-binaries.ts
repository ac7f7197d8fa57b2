/**
 * Finds other versions of Node in npx's cache, without using the network. To fetch one, run `npx -y
 * -p node@22 node --version`.
 */
import { execFileSync } from 'node:child_process';

/** Returns the path of that major version of Node, or null if it is not on this machine. */
export function nodeBinary(major: string): string | null {
  if (process.versions.node.startsWith(`${major}.`)) return process.execPath;
  const args = ['--offline', '-y', '-p', `node@${major}`, '--', 'node', '-p', 'process.execPath'];
  try {
    return execFileSync('npx', args, { encoding: 'utf8', stdio: 'pipe' }).trim();
  } catch {
    return null;
  }
}
