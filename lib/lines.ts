/** Like `chunks.join('').split('\n')`, for a text that may be too long for one string. */
export function* splitLines(chunks: Iterable<string>): Generator<string, void> {
  let rest = '';
  for (const chunk of chunks) {
    let start = 0;
    for (let end; (end = chunk.indexOf('\n', start)) >= 0; start = end + 1) {
      yield rest + chunk.slice(start, end);
      rest = '';
    }
    rest += chunk.slice(start);
  }
  yield rest;
}
