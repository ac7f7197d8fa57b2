export { ExitCode, exitCodeFor } from '../../lib/exit-codes.ts';
