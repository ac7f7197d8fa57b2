export { ExitCode, exitCodeFor } from '../../lib/node/exit-codes.ts';
