/**
 * A replicated key/value store as a whole Express program. It keeps its state in memory, and knows
 * nothing of raft-sim.
 *
 *   PORT=3001 PEERS=http://localhost:3002,http://localhost:3003 node waiting.js
 */
import express from 'express';

/** @typedef {{ term: number, key?: string, value?: unknown }} Entry */

const HEARTBEAT_MS = 100;
const ELECTION_MS = 300;
const REQUEST_MS = 2000;
/** The entries of one request have at most this size, and so has each entry. */
const BATCH_BYTES = 100_000;

const self = `http://localhost:${process.env.PORT}`;
const peers = process.env.PEERS ? process.env.PEERS.split(',') : [];

let role = 'follower';
let term = 0;
/** @type {string | null} */
let votedFor = null;
/** @type {Entry[]} */
const log = [];
let commitIndex = 0;
/** @type {Map<string, number>} */
const matchIndex = new Map();
/** @type {ReturnType<typeof setTimeout>} */
let timer;
/** @type {Map<string | undefined, unknown>} */
const store = new Map();
/** @type {Map<number, express.Response>} The clients that wait, by the index of their entry. */
const waiting = new Map();

/** @param {number} count */
const isMajority = (count) => 2 * count > peers.length + 1;
/** @param {number} index Indices start at 1. */
const termAt = (index) => log[index - 1]?.term ?? 0;
/** @param {Entry} entry It is followed by a comma. */
const bytesOf = (entry) => Buffer.byteLength(JSON.stringify(entry)) + 1;

function restartElectionTimer() {
  clearTimeout(timer);
  timer = setTimeout(startElection, ELECTION_MS * (1 + Math.random()));
}

/** @param {number} seen The term of a request or a reply. */
function adoptTerm(seen) {
  if (seen <= term) return;
  if (role === 'leader') restartElectionTimer();
  role = 'follower';
  term = seen;
  votedFor = null;
  for (const response of waiting.values()) response.status(503).json({ error: 'outcome unknown' });
  waiting.clear();
}

/**
 * Resolves to the reply, or to null if none comes.
 *
 * @param {string} url
 * @param {object} request
 */
async function call(url, request) {
  const response = await fetch(url, {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify(request),
    signal: AbortSignal.timeout(REQUEST_MS),
  }).catch(() => null);
  const reply = response?.ok ? await response.json().catch(() => null) : null;
  if (reply !== null) adoptTerm(reply.term);
  return reply;
}

/** Counts the votes only once every request has ended, which takes long at a silent server. */
async function startElection() {
  role = 'candidate';
  term++;
  votedFor = self;
  restartElectionTimer();
  const voters = new Set([self]);
  const asked = term;
  await Promise.all(peers.map((peer) => requestVote(peer, voters)));
  if (role !== 'candidate' || term !== asked) return;
  if (isMajority(voters.size)) becomeLeader();
}

/**
 * @param {string} peer
 * @param {Set<string>} voters
 */
async function requestVote(peer, voters) {
  const request = { term, candidate: self, lastIndex: log.length, lastTerm: termAt(log.length) };
  const reply = await call(`${peer}/vote`, request);
  if (!reply?.granted || role !== 'candidate' || term !== request.term) return;
  voters.add(peer);
}

function becomeLeader() {
  role = 'leader';
  for (const peer of peers) matchIndex.set(peer, 0);
  // Entries of earlier terms commit only together with one of this term.
  log.push({ term });
  sendHeartbeats();
}

function sendHeartbeats() {
  clearTimeout(timer);
  timer = setTimeout(sendHeartbeats, HEARTBEAT_MS);
  for (const peer of peers) void replicate(peer);
  advanceCommit();
}

/** @param {number} index */
function batchAfter(index) {
  let end = index;
  for (let bytes = 0; end < log.length; end++) {
    bytes += bytesOf(log[end]);
    if (bytes > BATCH_BYTES) break;
  }
  return log.slice(index, end);
}

/**
 * Sends the first entries that the follower has not confirmed in this term, which needs no backtracking.
 *
 * @param {string} peer
 */
async function replicate(peer) {
  const prevIndex = matchIndex.get(peer);
  const entries = batchAfter(prevIndex);
  const request = { term, prevIndex, prevTerm: termAt(prevIndex), entries, commitIndex };
  const reply = await call(`${peer}/append`, request);
  if (!reply?.success || term !== request.term) return;
  matchIndex.set(peer, Math.max(matchIndex.get(peer), prevIndex + entries.length));
  advanceCommit();
}

function advanceCommit() {
  for (let index = log.length; index > commitIndex && termAt(index) === term; index--) {
    const holders = peers.filter((peer) => matchIndex.get(peer) >= index);
    if (isMajority(holders.length + 1)) commitUpTo(index);
  }
}

/** @param {number} index */
function commitUpTo(index) {
  while (commitIndex < index) {
    const { key, value } = log[commitIndex++];
    if (value !== undefined) store.set(key, value);
    waiting.get(commitIndex)?.json({ value: store.get(key) });
    waiting.delete(commitIndex);
  }
}

/** @type {express.RequestHandler} */
function onVote({ body }, response) {
  adoptTerm(body.term);
  const lastTerm = termAt(log.length);
  const isUpToDate =
    body.lastTerm === lastTerm ? body.lastIndex >= log.length : body.lastTerm > lastTerm;
  const granted = body.term === term && votedFor === null && isUpToDate;
  if (granted) {
    votedFor = body.candidate;
    restartElectionTimer();
  }
  response.json({ term, granted });
}

/** @type {express.RequestHandler} */
function onAppend({ body }, response) {
  adoptTerm(body.term);
  if (body.term < term) return void response.json({ term, success: false });
  role = 'follower';
  restartElectionTimer();
  if (termAt(body.prevIndex) !== body.prevTerm) return void response.json({ term, success: false });
  let index = body.prevIndex;
  for (const entry of body.entries) {
    index++;
    // A late request repeats entries. It must not remove those that came after them.
    if (termAt(index) === entry.term) continue;
    log.splice(index - 1, Infinity, entry);
  }
  commitUpTo(Math.min(body.commitIndex, index));
  response.json({ term, success: true });
}

/**
 * Writes the key if the body has a `value`. A read passes through the log too, so it is never stale.
 *
 * @type {express.RequestHandler}
 */
function onClient({ params, body }, response) {
  if (role !== 'leader') return void response.status(421).json({ error: 'not the leader' });
  const entry = { term, key: params.key, value: body?.value };
  if (bytesOf(entry) > BATCH_BYTES) return void response.status(413).json({ error: 'too large' });
  log.push(entry);
  waiting.set(log.length, response);
  sendHeartbeats();
}

const app = express();
// A full batch must fit, together with the other fields of its request.
app.use(express.json({ limit: 2 * BATCH_BYTES }));
app.post('/vote', onVote);
app.post('/append', onAppend);
app.post('/keys/:key', onClient);
app.listen(process.env.PORT, restartElectionTimer);
