/*
 * Raft in C, as a WebAssembly module that answers each line of JSON with one line. It has elections,
 * replication and persistence, but no snapshots. Section numbers refer to the Raft paper.
 */
#include "json.h"

enum { MAX_SERVERS = 64 };

/* An entry of the log. `text` locates its JSON in `texts`. */
struct slot {
  uint64_t term;
  uint64_t write; /* the write that stores it; 0 if it was on disk at the start */
  size_t text, length;
};

static struct {
  uint64_t id, servers, batch;
  uint64_t election_min_us, election_max_us, heartbeat_us;
  enum role role;
  uint64_t term, voted_for, leader, commit_index;
  uint64_t writes; /* how many writes were issued since the start */
  uint64_t votes;  /* a bit for each server */
  uint64_t next[MAX_SERVERS + 1], match[MAX_SERVERS + 1];
} raft;

static struct block slots, texts, input, out;

/* The log. Slot 0 stands for the empty log. */

static uint64_t last_index(void) { return slots.length / sizeof(struct slot) - 1; }

static struct slot *slot_at(uint64_t index) { return (struct slot *)slots.bytes + index; }

/* Appends the entry whose JSON was just added to `texts`, at offset `text`. */
static void push(uint64_t term, size_t text) {
  *(struct slot *)extend(&slots, sizeof(struct slot)) = (struct slot){term, 0, text, texts.length - text};
}

static void push_json(const char *entry) {
  size_t text = texts.length;
  put(&texts, "%v", entry);
  push(get_number(entry, "term"), text);
}

static void put_entries(uint64_t first, uint64_t last) {
  put(&out, "'entries':[");
  for (uint64_t index = first; index <= last; index++) {
    put_comma(&out);
    put_bytes(&out, texts.bytes + slot_at(index)->text, slot_at(index)->length);
  }
  put(&out, "]");
}

/* Effects */

#define EFFECT(...) (put_comma(&out), put(&out, __VA_ARGS__))

/* Starts a message, which leaves once all earlier writes are durable. The caller closes it. */
static void begin_send(uint64_t to, const char *type) {
  EFFECT("{'type':'send','dest':%n,'body':{'type':'%s','term':%u,", to, type, raft.term);
}

static void save_vote(uint64_t term, uint64_t voted_for) {
  raft.term = term;
  raft.voted_for = voted_for;
  raft.writes++;
  EFFECT("{'type':'saveHardState','term':%u,'votedFor':%n}", term, voted_for);
}

/* Stores the entries after index `after`. */
static void save_entries(uint64_t after) {
  raft.writes++;
  for (uint64_t index = after + 1; index <= last_index(); index++) slot_at(index)->write = raft.writes;
  EFFECT("{'type':'appendEntries','after':%u,", after);
  put_entries(after + 1, last_index());
  put(&out, "}");
}

static void set_timer(const char *name, uint64_t min_us, uint64_t max_us) {
  EFFECT("{'type':'setTimer','timer':'%s','minUs':%u,'maxUs':%u}", name, min_us, max_us);
}

static void await_leader(void) { set_timer("election", raft.election_min_us, raft.election_max_us); }

static void commit(uint64_t index) {
  if (index <= raft.commit_index) return;
  EFFECT("{'type':'apply','first':%u,", raft.commit_index + 1);
  put_entries(raft.commit_index + 1, index);
  put(&out, "}");
  raft.commit_index = index;
}

/* Replication (§5.3) */

static uint64_t min(uint64_t a, uint64_t b) { return a < b ? a : b; }

static void send_entries(uint64_t to) {
  uint64_t previous = raft.next[to] - 1;
  begin_send(to, "append");
  put(&out, "'previous':%u,'previous_term':%u,'commit':%u,", previous, slot_at(previous)->term, raft.commit_index);
  put_entries(previous + 1, min(last_index(), previous + raft.batch));
  put(&out, "}}");
}

static void replicate(void) {
  for (uint64_t to = 1; to <= raft.servers; to++) {
    if (to != raft.id) send_entries(to);
  }
  set_timer("heartbeat", raft.heartbeat_us, raft.heartbeat_us);
}

static void follow(uint64_t term, uint64_t leader) {
  if (term > raft.term) save_vote(term, 0);
  if (raft.role == LEADER) {
    EFFECT("{'type':'cancelTimer','timer':'heartbeat'}");
    await_leader();
  }
  raft.role = FOLLOWER;
  raft.leader = leader;
}

static void answer_append(uint64_t to, bool ok, uint64_t index) {
  begin_send(to, "appended");
  put(&out, "'ok':%s,'index':%u}}", ok ? "true" : "false", index);
}

static void on_append(uint64_t from, const char *body) {
  uint64_t index = get_number(body, "previous");
  if (get_number(body, "term") < raft.term) {
    answer_append(from, false, last_index());
    return;
  }
  follow(raft.term, from);
  await_leader();
  if (index > last_index() || slot_at(index)->term != get_number(body, "previous_term")) {
    answer_append(from, false, min(index - 1, last_index()));
    return;
  }
  const char *entry = json_first(json_get(body, "entries"));
  while (entry != NULL && index < last_index() && slot_at(index + 1)->term == get_number(entry, "term")) {
    entry = json_next(entry);
    index++;
  }
  if (entry != NULL) {
    slots.length = (index + 1) * sizeof(struct slot);
    for (; entry != NULL; entry = json_next(entry)) push_json(entry);
    save_entries(index);
    index = last_index();
  }
  answer_append(from, true, index);
  commit(min(get_number(body, "commit"), index));
}

/* Notes that `server` has stored the log up to `index`. A majority commits an entry of this term (§5.4.2). */
static void stored(uint64_t server, uint64_t index) {
  if (index <= raft.match[server]) return;
  raft.match[server] = index;
  raft.next[server] = index + 1;
  for (; index > raft.commit_index && slot_at(index)->term == raft.term; index--) {
    uint64_t copies = 0;
    for (uint64_t each = 1; each <= raft.servers; each++) copies += raft.match[each] >= index;
    if (2 * copies > raft.servers) commit(index);
  }
}

static void on_appended(uint64_t from, const char *body) {
  uint64_t index = get_number(body, "index");
  if (raft.role != LEADER || get_number(body, "term") < raft.term) return;
  if (get_flag(body, "ok")) {
    bool is_new = index > raft.match[from];
    stored(from, index);
    if (is_new && index < last_index()) send_entries(from);
  } else if (raft.match[from] <= index && index + 1 < raft.next[from]) {
    raft.next[from] = index + 1;
    send_entries(from);
  }
}

static void on_persisted(const char *body) {
  if (raft.role != LEADER) return;
  uint64_t index = last_index(), token = get_number(body, "token");
  while (slot_at(index)->write > token) index--;
  stored(raft.id, index);
}

static void on_propose(const char *body) {
  const char *id = json_get(body, "id");
  if (raft.role != LEADER) {
    EFFECT("{'type':'requestDropped','id':%v,'leader':%n}", id, raft.leader);
    return;
  }
  size_t text = texts.length;
  put(&texts, "{'term':%u,'command':%v}", raft.term, json_get(body, "command"));
  push(raft.term, text);
  save_entries(last_index() - 1);
  EFFECT("{'type':'proposalAccepted','id':%v,'index':%u,'term':%u}", id, last_index(), raft.term);
  replicate();
}

/* Elections (§5.2) */

static void count_vote(uint64_t voter) {
  raft.votes |= 1ull << (voter - 1);
  if (2 * (uint64_t)__builtin_popcountll(raft.votes) <= raft.servers) return;
  raft.role = LEADER;
  raft.leader = raft.id;
  for (uint64_t server = 1; server <= raft.servers; server++) {
    raft.next[server] = last_index() + 1;
    raft.match[server] = 0;
  }
  EFFECT("{'type':'cancelTimer','timer':'election'}");
  size_t text = texts.length;
  put(&texts, "{'term':%u,'kind':'noop'}", raft.term); /* §8 */
  push(raft.term, text);
  save_entries(last_index() - 1);
  replicate();
}

static void campaign(void) {
  raft.role = CANDIDATE;
  raft.leader = raft.votes = 0;
  save_vote(raft.term + 1, raft.id);
  await_leader();
  for (uint64_t to = 1; to <= raft.servers; to++) {
    if (to == raft.id) continue;
    begin_send(to, "request_vote");
    put(&out, "'last':%u,'last_term':%u}}", last_index(), slot_at(last_index())->term);
  }
  count_vote(raft.id);
}

static void on_request_vote(uint64_t from, const char *body) {
  uint64_t theirs = get_number(body, "last_term"), ours = slot_at(last_index())->term;
  bool is_complete = theirs > ours || (theirs == ours && get_number(body, "last") >= last_index()); /* §5.4.1 */
  bool is_free = raft.voted_for == 0 || raft.voted_for == from;
  bool granted = get_number(body, "term") == raft.term && is_complete && is_free;
  if (granted) {
    save_vote(raft.term, from);
    await_leader();
  }
  begin_send(from, "vote");
  put(&out, "'granted':%s}}", granted ? "true" : "false");
}

static void on_vote(uint64_t from, const char *body) {
  if (raft.role == CANDIDATE && get_number(body, "term") == raft.term && get_flag(body, "granted")) count_vote(from);
}

/* The line protocol */

/* The memory is as it was when the module loaded, so everything else is zero. */
static void on_init(const char *body) {
  const char *durable = json_get(body, "durable");
  raft.id = json_server(json_get(body, "node_id"));
  for (const char *id = json_first(json_get(body, "node_ids")); id != NULL; id = json_next(id)) raft.servers++;
  if (raft.servers > MAX_SERVERS) FAIL("too many servers");
  raft.batch = get_number(body, "maxEntriesPerMessage");
  raft.election_min_us = get_number(body, "electionTimeoutMinUs");
  raft.election_max_us = get_number(body, "electionTimeoutMaxUs");
  raft.heartbeat_us = get_number(body, "heartbeatUs");
  raft.term = get_number(durable, "term");
  raft.voted_for = json_server(json_get(durable, "votedFor"));
  push(0, 0);
  for (const char *entry = json_first(json_get(durable, "entries")); entry != NULL; entry = json_next(entry)) {
    push_json(entry);
  }
  await_leader();
}

static void on_message(uint64_t from, const char *type, const char *body) {
  if (get_number(body, "term") > raft.term) follow(get_number(body, "term"), 0);
  if (json_is(type, "request_vote")) on_request_vote(from, body);
  else if (json_is(type, "vote")) on_vote(from, body);
  else if (json_is(type, "append")) on_append(from, body);
  else if (json_is(type, "appended")) on_appended(from, body);
}

static void put_view(void) {
  static const char *const ROLES[] = {"follower", "candidate", "leader"};
  put(&out, "'view':{'role':'%s','term':%u,'votedFor':%n,'leader':%n,'commitIndex':%u", ROLES[raft.role], raft.term,
      raft.voted_for, raft.leader, raft.commit_index);
  if (raft.role == LEADER) {
    put(&out, ",'progress':{");
    for (uint64_t server = 1; server <= raft.servers; server++) {
      put_comma(&out);
      put(&out, "%n:{'matchIndex':%u,'nextIndex':%u}", server, raft.match[server], raft.next[server]);
    }
    put(&out, "}");
  }
  put(&out, "}");
}

char *EXPORT(buffer)(uint32_t size) {
  input.length = 0;
  return extend(&input, size);
}

const char *EXPORT(line)(const char *text, uint32_t size) {
  (void)size;
  const char *body = json_get(text, "body"), *type = json_get(body, "type");
  uint64_t from = json_server(json_get(text, "src"));
  out.length = 0;
  put(&out, "{'effects':[");
  if (from != 0) on_message(from, type, body);
  else if (json_is(type, "init")) on_init(body);
  else if (json_is(type, "propose")) on_propose(body);
  else if (json_is(type, "persisted")) on_persisted(body);
  else if (json_is(type, "timer")) json_is(json_get(body, "timer"), "election") ? campaign() : replicate();
  put(&out, "],");
  put_view();
  put(&out, "}\n");
  return out.bytes;
}
