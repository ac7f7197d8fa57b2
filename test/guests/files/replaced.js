/** A correct storage that replaces one file with the whole state, through synchronous calls. */
import fs from 'node:fs';

export class Wal {
  saved = { term: 0, votedFor: null, snapshot: null, log: [] };

  load() {
    if (fs.existsSync('state.json')) this.saved = JSON.parse(fs.readFileSync('state.json', 'utf8'));
    // A killed process may have renamed the file without syncing the directory.
    this.save({});
    return Promise.resolve(structuredClone(this.saved));
  }

  saveVote(term, votedFor) {
    this.save({ term, votedFor });
  }

  saveEntries(entries, first) {
    const kept = this.saved.log.slice(0, first - (this.saved.snapshot?.index ?? 0) - 1);
    this.save({ log: [...kept, ...entries] });
  }

  saveSnapshot(snapshot) {
    const { log } = this.saved;
    const covered = snapshot.index - (this.saved.snapshot?.index ?? 0);
    this.save({
      snapshot,
      log: log[covered - 1]?.term === snapshot.term ? log.slice(covered) : [],
    });
  }

  save(change) {
    this.saved = { ...this.saved, ...change };
    fs.writeFileSync('state.tmp', JSON.stringify(this.saved), { flush: true });
    fs.renameSync('state.tmp', 'state.json');
    const directory = fs.openSync('.', 'r');
    fs.fsyncSync(directory);
    fs.closeSync(directory);
  }
}
