/** Serves the tools on stdin and stdout, and keeps their answers short. */
import { McpServer } from '@modelcontextprotocol/server';
import { serveStdio } from '@modelcontextprotocol/server/stdio';
import { printable } from '../../../lib/errors.ts';
import { packageVersion } from '../../../project/files/package-version.ts';
import { endOfInput, errorText, keepStdoutClean } from '../../terminal/protocol.ts';
import { TOOLS, type Desk } from './tools.ts';

const INSTRUCTIONS = `Debugs a run of a Raft cluster that raft-sim simulates. Start with open, which goes to the likely cause of the failure, then ask for code.
Position k means that events #0 to #k-1 have happened. Servers are n1, n2, ...; messages m0, m1, ...
In lines of events, /5 is the leader of term 5, ?5 a candidate, \\5 a follower, x down. 4/2 is the entry at index 4 of term 2; c3 is commit index 3; w7 is a write to disk.`;

/** Resolves when the client has gone. */
export async function serve(): Promise<void> {
  keepStdoutClean();
  const served = serveStdio(createServer);
  await endOfInput();
  await served.close();
}

function createServer(): McpServer {
  const server = new McpServer(
    { name: 'raft-sim', version: packageVersion() },
    { instructions: INSTRUCTIONS },
  );
  const desk: Desk = { stepper: null };
  for (const [name, { description, input: inputSchema, run }] of Object.entries(TOOLS)) {
    const annotations = { readOnlyHint: true, openWorldHint: false };
    server.registerTool(name, { description, inputSchema, annotations }, async (args) => {
      try {
        return { content: [{ type: 'text', text: bounded(await run(desk, args)) }] };
      } catch (error) {
        return {
          content: [{ type: 'text', text: bounded(errorText(error).split('\n')) }],
          isError: true,
        };
      }
    });
  }
  return server;
}

/** An agent pays for each byte that it reads, and a peer may put anything into a state. */

export const MOST_BYTES = 6_000;
const LONGEST_LINE = 500;
/** Room for the remark on what is left out. */
const REMARK_BYTES = 60;

/** The lines as a text of at most {@link MOST_BYTES}, which says what it leaves out. */
export function bounded(lines: readonly string[]): string {
  const kept: string[] = [];
  let room = MOST_BYTES - REMARK_BYTES;
  for (const line of lines) {
    const safe = printable(line, LONGEST_LINE);
    room -= Buffer.byteLength(safe) + 1;
    if (room < 0)
      return [...kept, `[${lines.length - kept.length} more lines: ask for less]`].join('\n');
    kept.push(safe);
  }
  return kept.join('\n');
}
