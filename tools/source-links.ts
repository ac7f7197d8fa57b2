/** Turns a bug's sources, such as `owner/repo#12` or `owner/repo commits 12ab, 34cd`, into links. */

const PAPER = 'https://raft.github.io/raft.pdf';
const LAB = 'https://pdos.csail.mit.edu/6.824/labs/lab-raft.html';
const DISSERTATION = 'https://github.com/ongardie/dissertation';
const FLAW = 'https://groups.google.com/g/raft-dev/c/t4xj6dJTP6E';
const GUIDE = 'https://thesquareplanet.com/blog/students-guide-to-raft/';

/** Formats the `source` of a catalogue entry as Markdown, linking every recognized source. */
export function linkSources(source: string): string {
  let repository = '';
  return source
    .split(', ')
    .map((each) => {
      const commit = /^(?:([\w.-]+\/[\w.-]+) commits? )?([0-9a-f]{7,40})$/.exec(each);
      if (commit === null) return linkIssues(linkReading(each));
      const [, named, hash] = commit;
      repository = named ?? repository;
      const text = named === undefined ? hash! : `${named} commit ${hash}`;
      return `[${text}](https://github.com/${repository}/commit/${hash})`;
    })
    .join(', ');
}

function linkReading(source: string): string {
  if (/^Raft (?:§|figure )/.test(source)) return `[${source}](${PAPER})`;
  if (source.startsWith('dissertation §')) return `[${source}](${DISSERTATION})`;
  if (source.startsWith('arXiv ')) return `[${source}](https://arxiv.org/abs/${source.slice(6)})`;
  if (source.startsWith('raft-dev')) return `[${source}](${FLAW})`;
  if (source === "Students' Guide to Raft") return `[${source}](${GUIDE})`;
  if (source.endsWith('6.824 lab')) return `[${source}](${LAB})`;
  if (/^[\w.-]+\/[\w.-]+$/.test(source)) return `[${source}](https://github.com/${source})`;
  return source;
}

/** Links every issue in a text. GitHub redirects the link if the number is a pull request. */
export function linkIssues(text: string): string {
  return text.replaceAll(
    /(?<![\w/[])([\w.-]+\/[\w.-]+)#(\d+)/g,
    '[$1#$2](https://github.com/$1/issues/$2)',
  );
}
