/** Finds the edits that report each write to a solution's persister. No edit adds a line. */
import { HOST } from '../../host/toolchain/scheduling-points.ts';
import { closing, type Edit, type Token } from '../../host/toolchain/tokens.ts';

/** Makes each method of Persister that assigns to one of `fields` report the write when it returns. */
export function persisterEdits(
  tokens: readonly Token[],
  fields: readonly [state: string, snapshot: string],
): readonly Edit[] {
  return tokens.flatMap((_, i) => {
    const head = tokens.slice(i, i + 6).map(({ text }) => text);
    const [, receiver] = /^func \( (\S+) \* Persister \)$/.exec(head.join(' ')) ?? [];
    if (receiver === undefined) return [];
    const open = tokens.findIndex(({ text }, at) => at > i && text === '{');
    const body = tokens.slice(open, closing(tokens, open)).map(({ text }) => text);
    const writes = body.some(
      (text, at) =>
        text === receiver && fields.includes(body[at + 2]!) && /^[=,]$/.test(body[at + 3] ?? ''),
    );
    if (!writes) return [];
    const stored = `${HOST}.Stored(${fields.map((field) => `${receiver}.${field}`).join(', ')})`;
    return [{ at: tokens[open]!.at + 1, length: 0, text: `defer func() { ${stored} }();` }];
  });
}
