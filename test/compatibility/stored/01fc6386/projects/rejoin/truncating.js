import { peerOf, Step } from './raft.js';

/** Cuts its log after the entries of a request, even if none conflicts. A late request then loses entries. */
class Truncating extends Step {
  onAppend(from, request, isCurrent) {
    const { prev, prevTerm, entries } = request;
    const { log } = this.state;
    const fits = isCurrent && (log[prev - 1]?.term ?? 0) === prevTerm;
    if (fits && entries.length > 0 && prev + entries.length < log.length) this.append(prev, entries);
    super.onAppend(from, request, isCurrent);
  }
}

export default peerOf('truncating', Truncating);
