/*
 * Runs libraft, the C library behind dqlite, as a program of the line protocol. It implements the
 * library's two public interfaces: raft_io (disk, network, time, randomness) and raft_fsm.
 *
 *   cc -O2 -o libraft-adapter adapter.c -lraft -lcjson
 *
 * libraft's first log entry is the bootstrap configuration, in term 1. The simulator's log starts
 * empty, so its indices are one less than the library's. Messages keep the library's indices.
 */
#include <cjson/cJSON.h>
#include <raft.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

/* The library's time advances by this much per tick, whatever the simulated heartbeat interval. */
enum { TICK_MS = 100 };

/* Timeouts expire only at a tick. With fewer ticks to choose from, candidates keep splitting the vote. */
enum { MIN_ELECTION_TICKS = 4 };

/* A request whose callback is due after this step, or once write number `write` is durable. */
struct pending {
  enum { SEND, APPEND, PUT, GET } kind;
  void *request;
  unsigned write;
  cJSON *snapshot; /* of a PUT */
  struct pending *next;
};

static struct server {
  struct raft raft;
  struct raft_io io;
  struct raft_fsm fsm;
  struct raft_tracer tracer;
  raft_io_tick_cb on_tick;
  raft_io_recv_cb on_message;
  const cJSON *init; /* valid while the server starts */
  unsigned servers, voters;
  uint64_t tick_us;
  raft_time now;
  uint64_t random;

  raft_term term;            /* as last written */
  raft_index last_written;   /* the last index on disk, once all writes are durable */
  unsigned writes, durable;  /* write numbers: the last issued, and the last durable */
  unsigned last_hard_state;  /* the last write of the term or the vote */
  struct pending *pending;   /* in order of issue */
  cJSON *snapshot;           /* the newest durable one */

  raft_index handed;         /* the last index passed to the service */
  raft_index capturing;      /* the index of the snapshot that the library waits for, or 0 */
  struct raft_io_async_work *capture;
  const cJSON *captured;     /* the service's state, valid while `capture` runs */
  cJSON *held;               /* `apply` effects that wait for that snapshot */
  struct raft_transfer transfer;
  const char *failure;       /* why the server cannot continue, or NULL */
} s;

static cJSON *effects;

/* Memory. Every block of the library is in one list, so that `init` can free a crashed server. */

struct block {
  _Alignas(max_align_t) struct block *previous;
  struct block *next;
};

static struct block blocks = {&blocks, &blocks};

static void *link_block(struct block *block) {
  if (block == NULL) abort();
  *block = (struct block){&blocks, blocks.next};
  blocks.next = block->next->previous = block;
  return block + 1;
}

static struct block *unlink_block(void *memory) {
  if (memory == NULL) return NULL;
  struct block *block = (struct block *)memory - 1;
  block->previous->next = block->next;
  block->next->previous = block->previous;
  return block;
}

static void *heap_calloc(void *data, size_t count, size_t size) {
  return link_block(calloc(1, sizeof(struct block) + count * size));
}

static void *heap_malloc(void *data, size_t size) { return heap_calloc(data, 1, size); }

static void *heap_realloc(void *data, void *memory, size_t size) {
  return link_block(realloc(unlink_block(memory), sizeof(struct block) + size));
}

static void heap_free(void *data, void *memory) { free(unlink_block(memory)); }

static void reset(void) {
  for (struct pending *each = s.pending; each != NULL; each = each->next) cJSON_Delete(each->snapshot);
  cJSON_Delete(s.snapshot);
  cJSON_Delete(s.held);
  while (blocks.next != &blocks) heap_free(NULL, blocks.next + 1);
  s = (struct server){.random = s.random, .held = cJSON_CreateArray()};
}

/* JSON */

static cJSON *get(const cJSON *object, const char *key) { return cJSON_GetObjectItemCaseSensitive(object, key); }

static uint64_t number(const cJSON *object, const char *key) {
  return cJSON_IsNumber(get(object, key)) ? (uint64_t)get(object, key)->valuedouble : 0;
}

static bool is(const cJSON *object, const char *key, const char *text) {
  return cJSON_IsString(get(object, key)) && strcmp(get(object, key)->valuestring, text) == 0;
}

/* Returns 2 for "n2", and 0 for null and "sim". */
static raft_id server_id(const cJSON *name) { return cJSON_IsString(name) ? strtoull(name->valuestring + 1, NULL, 10) : 0; }

static const char *server_name(raft_id id) {
  static char name[24];
  snprintf(name, sizeof name, "n%llu", id);
  return name;
}

static void put(cJSON *object, const char *key, cJSON *value) { cJSON_AddItemToObject(object, key, value); }

static void put_number(cJSON *object, const char *key, double value) { cJSON_AddNumberToObject(object, key, value); }

static void put_server(cJSON *object, const char *key, raft_id id) {
  put(object, key, id == 0 ? cJSON_CreateNull() : cJSON_CreateString(server_name(id)));
}

/* Converts an index of the library, or 0 for none, to the simulator's. */
static void put_index(cJSON *object, const char *key, raft_index index) { put_number(object, key, index == 0 ? 0 : index - 1); }

static cJSON *add_effect(cJSON *list, const char *type) {
  cJSON *effect = cJSON_CreateObject();
  cJSON_AddStringToObject(effect, "type", type);
  cJSON_AddItemToArray(list, effect);
  return effect;
}

static cJSON *effect(const char *type) { return add_effect(effects, type); }

/* Commands and service states are JSON text inside the library. */
static struct raft_buffer to_buffer(const cJSON *value) {
  char *text = cJSON_PrintUnformatted(value);
  struct raft_buffer buffer = {raft_malloc(strlen(text)), strlen(text)};
  memcpy(buffer.base, text, buffer.len);
  free(text);
  return buffer;
}

static cJSON *from_buffer(const struct raft_buffer *buffer) { return cJSON_ParseWithLength(buffer->base, buffer->len); }

/* Entries and snapshots */

/* The membership is fixed: the initial voters, and every other server as a standby. */
static struct raft_configuration configuration(void) {
  struct raft_configuration all;
  raft_configuration_init(&all);
  for (raft_id id = 1; id <= s.servers; id++) {
    raft_configuration_add(&all, id, server_name(id), (s.voters >> id & 1) != 0 ? RAFT_VOTER : RAFT_STANDBY);
  }
  return all;
}

static struct raft_entry bootstrap_entry(void) {
  struct raft_entry entry = {.term = 1, .type = RAFT_CHANGE};
  struct raft_configuration all = configuration();
  raft_configuration_encode(&all, &entry.buf);
  raft_configuration_close(&all);
  return entry;
}

static cJSON *encode_entries(const struct raft_entry *entries, unsigned count) {
  cJSON *list = cJSON_CreateArray();
  for (unsigned i = 0; i < count; i++) {
    cJSON *entry = cJSON_CreateObject();
    put_number(entry, "term", entries[i].term);
    if (entries[i].type == RAFT_COMMAND) put(entry, "command", from_buffer(&entries[i].buf));
    else cJSON_AddStringToObject(entry, "kind", "noop");
    if (entries[i].type == RAFT_CHANGE) cJSON_AddStringToObject(entry, "context", "bootstrap");
    cJSON_AddItemToArray(list, entry);
  }
  return list;
}

/* Appends a list of entries to `entries`, which has `count` of them. Returns the new count. */
static unsigned decode_entries(const cJSON *list, struct raft_entry **entries, unsigned count) {
  const cJSON *each;
  cJSON_ArrayForEach(each, list) {
    struct raft_entry entry = {.term = number(each, "term"), .type = RAFT_COMMAND};
    if (is(each, "context", "bootstrap")) entry = bootstrap_entry();
    else if (is(each, "kind", "noop")) entry = (struct raft_entry){entry.term, RAFT_BARRIER, {raft_malloc(8), 8}, NULL};
    else entry.buf = to_buffer(get(each, "command"));
    *entries = raft_realloc(*entries, (count + 1) * sizeof entry);
    (*entries)[count++] = entry;
  }
  return count;
}

/* The library frees the entries of a message as one block. */
static void make_batch(struct raft_entry *entries, unsigned count) {
  size_t size = 0;
  for (unsigned i = 0; i < count; i++) size += entries[i].buf.len;
  char *batch = count == 0 ? NULL : raft_malloc(size), *at = batch;
  for (unsigned i = 0; i < count; at += entries[i++].buf.len) {
    memcpy(at, entries[i].buf.base, entries[i].buf.len);
    raft_free(entries[i].buf.base);
    entries[i].buf.base = at;
    entries[i].batch = batch;
  }
}

static struct raft_snapshot *decode_snapshot(const cJSON *stored) {
  struct raft_snapshot *snapshot = raft_malloc(sizeof *snapshot);
  struct raft_buffer *data = raft_malloc(sizeof *data);
  *data = to_buffer(get(stored, "data"));
  *snapshot = (struct raft_snapshot){number(stored, "index") + 1, number(stored, "term"), configuration(), 1, data, 1};
  return snapshot;
}

/* Messages */

static cJSON *encode_message(const struct raft_message *m) {
  cJSON *body = cJSON_CreateObject();
#define TYPE(name) cJSON_AddStringToObject(body, "type", name)
#define FIELD(part, name) put_number(body, #name, m->part.name)
  switch (m->type) {
    case RAFT_IO_REQUEST_VOTE:
      TYPE(m->request_vote.pre_vote ? "PreVote" : "RequestVote");
      FIELD(request_vote, term);
      FIELD(request_vote, last_log_index);
      FIELD(request_vote, last_log_term);
      FIELD(request_vote, disrupt_leader);
      break;
    case RAFT_IO_REQUEST_VOTE_RESULT:
      TYPE(m->request_vote_result.pre_vote == raft_tribool_true ? "PreVoteResult" : "RequestVoteResult");
      FIELD(request_vote_result, term);
      FIELD(request_vote_result, vote_granted);
      break;
    case RAFT_IO_APPEND_ENTRIES:
      TYPE("AppendEntries");
      FIELD(append_entries, term);
      FIELD(append_entries, prev_log_index);
      FIELD(append_entries, prev_log_term);
      FIELD(append_entries, leader_commit);
      put(body, "entries", encode_entries(m->append_entries.entries, m->append_entries.n_entries));
      break;
    case RAFT_IO_APPEND_ENTRIES_RESULT:
      TYPE("AppendEntriesResult");
      FIELD(append_entries_result, term);
      FIELD(append_entries_result, rejected);
      FIELD(append_entries_result, last_log_index);
      break;
    case RAFT_IO_INSTALL_SNAPSHOT:
      TYPE("InstallSnapshot");
      FIELD(install_snapshot, term);
      FIELD(install_snapshot, last_index);
      FIELD(install_snapshot, last_term);
      put(body, "data", from_buffer(&m->install_snapshot.data));
      break;
    default:
      TYPE("TimeoutNow");
      FIELD(timeout_now, term);
      FIELD(timeout_now, last_log_index);
      FIELD(timeout_now, last_log_term);
  }
#undef TYPE
#undef FIELD
  return body;
}

static struct raft_message decode_message(raft_id from, const cJSON *body) {
  struct raft_message m = {.server_id = from, .server_address = "peer"};
#define FIELD(name) .name = number(body, #name)
  if (is(body, "type", "RequestVote") || is(body, "type", "PreVote")) {
    m.type = RAFT_IO_REQUEST_VOTE;
    m.request_vote = (struct raft_request_vote){FIELD(term), FIELD(last_log_index), FIELD(last_log_term), FIELD(disrupt_leader),
                                                .candidate_id = from, .pre_vote = is(body, "type", "PreVote")};
  } else if (is(body, "type", "RequestVoteResult") || is(body, "type", "PreVoteResult")) {
    m.type = RAFT_IO_REQUEST_VOTE_RESULT;
    m.request_vote_result = (struct raft_request_vote_result){FIELD(term), FIELD(vote_granted),
                                                              .pre_vote = TO_RAFT_TRIBOOL(is(body, "type", "PreVoteResult"))};
  } else if (is(body, "type", "AppendEntries")) {
    struct raft_append_entries *args = &m.append_entries;
    m.type = RAFT_IO_APPEND_ENTRIES;
    *args = (struct raft_append_entries){FIELD(term), FIELD(prev_log_index), FIELD(prev_log_term), FIELD(leader_commit)};
    args->n_entries = decode_entries(get(body, "entries"), &args->entries, 0);
    make_batch(args->entries, args->n_entries);
  } else if (is(body, "type", "AppendEntriesResult")) {
    m.type = RAFT_IO_APPEND_ENTRIES_RESULT;
    m.append_entries_result = (struct raft_append_entries_result){FIELD(term), FIELD(rejected), FIELD(last_log_index)};
  } else if (is(body, "type", "InstallSnapshot")) {
    m.type = RAFT_IO_INSTALL_SNAPSHOT;
    m.install_snapshot = (struct raft_install_snapshot){FIELD(term), FIELD(last_index), FIELD(last_term), .conf = configuration(),
                                                        .conf_index = 1, .data = to_buffer(get(body, "data"))};
  } else {
    m.type = RAFT_IO_TIMEOUT_NOW;
    m.timeout_now = (struct raft_timeout_now){FIELD(term), FIELD(last_log_index), FIELD(last_log_term)};
  }
#undef FIELD
  return m;
}

/* raft_fsm. The state machine is the simulator's service, which works asynchronously. */

static const struct raft_entry *entry_at(raft_index index) {
  const struct raft_log *log = &s.raft.log;
  return &log->entries[(log->front + index - log->offset - 1) % log->size];
}

static void hand_over(const struct raft_entry *entry) {
  cJSON *apply = add_effect(s.capturing == 0 ? effects : s.held, "apply");
  put_index(apply, "first", ++s.handed);
  put(apply, "entries", encode_entries(entry, 1));
}

/* The library applies barriers without calling the state machine, but the service counts them. */
static void hand_over_barriers(void) {
  while (s.handed < s.raft.last_applied) hand_over(entry_at(s.handed + 1));
}

static int fsm_apply(struct raft_fsm *fsm, const struct raft_buffer *command, void **result) {
  hand_over_barriers();
  hand_over(&(struct raft_entry){entry_at(s.handed + 1)->term, RAFT_COMMAND, *command, NULL});
  *result = NULL;
  return 0;
}

/* The service must stop at this index until it has captured its state, so later entries are held. */
static int fsm_snapshot(struct raft_fsm *fsm, struct raft_buffer *buffers[], unsigned *count) {
  hand_over_barriers();
  s.capturing = s.handed;
  return 0;
}

static int fsm_snapshot_async(struct raft_fsm *fsm, struct raft_buffer *buffers[], unsigned *count) {
  *buffers = raft_malloc(sizeof **buffers);
  **buffers = to_buffer(s.captured);
  *count = 1;
  return 0;
}

static void on_captured(const cJSON *data) {
  s.captured = data;
  s.capturing = 0;
  while (s.held->child != NULL) cJSON_AddItemToArray(effects, cJSON_DetachItemFromArray(s.held, 0));
  s.capture->cb(s.capture, s.capture->work(s.capture));
}

/* The library restores only the snapshot that it has just loaded or stored. */
static int fsm_restore(struct raft_fsm *fsm, struct raft_buffer *data) {
  raft_free(data->base);
  s.handed = number(s.snapshot, "index") + 1;
  /* At a start, the simulator has already restored the service. */
  if (s.init == NULL) put(effect("applySnapshot"), "snapshot", cJSON_Duplicate(s.snapshot, true));
  return 0;
}

/* raft_io */

static struct pending *defer(int kind, void *request, unsigned write) {
  struct pending **last = &s.pending;
  while (*last != NULL) last = &(*last)->next;
  *last = raft_malloc(sizeof **last);
  **last = (struct pending){kind, request, write, NULL, NULL};
  return *last;
}

/* Runs the callbacks that are due. The library must not be called back from inside its own call. */
static void run_callbacks(void) {
  for (struct pending **at = &s.pending; *at != NULL;) {
    struct pending due = **at;
    if (due.write > s.durable) {
      at = &(*at)->next;
      continue;
    }
    raft_free(*at);
    *at = due.next;
    hand_over_barriers();
    if (due.kind == SEND) {
      struct raft_io_send *send = due.request;
      send->cb(send, 0);
    } else if (due.kind == APPEND) {
      struct raft_io_append *append = due.request;
      append->cb(append, 0);
    } else if (due.kind == PUT) {
      struct raft_io_snapshot_put *store = due.request;
      cJSON_Delete(s.snapshot);
      s.snapshot = due.snapshot;
      store->cb(store, 0);
    } else {
      struct raft_io_snapshot_get *load = due.request;
      load->cb(load, s.snapshot == NULL ? NULL : decode_snapshot(s.snapshot), s.snapshot == NULL ? RAFT_NOTFOUND : 0);
    }
  }
  hand_over_barriers();
}

static int io_init(struct raft_io *io, raft_id id, const char *address) { return 0; }

static int io_set_vote(struct raft_io *io, raft_id vote) {
  cJSON *write = effect("saveHardState");
  put_number(write, "term", s.term);
  put_server(write, "votedFor", vote);
  s.last_hard_state = ++s.writes;
  return 0;
}

static int io_set_term(struct raft_io *io, raft_term term) {
  s.term = term;
  return io_set_vote(io, 0);
}

/* An empty disk stands for one that holds just the bootstrap entry. */
static int io_load(struct raft_io *io, raft_term *term, raft_id *vote, struct raft_snapshot **snapshot,
                   raft_index *start, struct raft_entry *entries[], size_t *count) {
  const cJSON *disk = get(s.init, "durable");
  s.term = number(disk, "term");
  *term = s.term;
  *vote = server_id(get(disk, "votedFor"));
  *snapshot = NULL;
  *entries = NULL;
  if (cJSON_IsNull(get(disk, "snapshot"))) {
    *entries = raft_malloc(sizeof **entries);
    **entries = bootstrap_entry();
    *start = *count = s.handed = 1;
  } else {
    s.snapshot = cJSON_Duplicate(get(disk, "snapshot"), true);
    *snapshot = decode_snapshot(s.snapshot);
    *count = decode_entries(get(disk, "trailing"), entries, 0);
    *start = (*snapshot)->index + 1 - *count;
  }
  *count = decode_entries(get(disk, "entries"), entries, *count);
  s.last_written = *start + *count - 1;
  return 0;
}

static void set_tick_timer(void) {
  cJSON *timer = effect("setTimer");
  cJSON_AddStringToObject(timer, "timer", "tick");
  put_number(timer, "minUs", s.tick_us);
  put_number(timer, "maxUs", s.tick_us);
}

static int io_start(struct raft_io *io, unsigned tick_ms, raft_io_tick_cb on_tick, raft_io_recv_cb on_message) {
  s.on_tick = on_tick;
  s.on_message = on_message;
  set_tick_timer();
  return 0;
}

/* The library stores its term and vote synchronously, and waits for its other writes itself. */
static int io_send(struct raft_io *io, struct raft_io_send *request, const struct raft_message *message, raft_io_send_cb cb) {
  /* The ID may be a stray pointer, so the report omits it. */
  if (message->server_id == 0 || message->server_id > s.servers) {
    s.failure = "libraft sent a message to a server that does not exist";
    return RAFT_NOCONNECTION;
  }
  cJSON *send = effect("send");
  put_server(send, "dest", message->server_id);
  put(send, "body", encode_message(message));
  put_number(send, "requires", s.last_hard_state);
  request->cb = cb;
  if (cb != NULL) defer(SEND, request, 0);
  return 0;
}

static int io_append(struct raft_io *io, struct raft_io_append *request, const struct raft_entry entries[], unsigned count,
                     raft_io_append_cb cb) {
  cJSON *write = effect("appendEntries");
  put_index(write, "after", s.last_written);
  put(write, "entries", encode_entries(entries, count));
  s.last_written += count;
  request->cb = cb;
  defer(APPEND, request, ++s.writes);
  return 0;
}

/* An append always follows in the same step, and its write truncates the log. */
static int io_truncate(struct raft_io *io, raft_index index) {
  s.last_written = index - 1;
  return 0;
}

/* `trailing` is 0 for a snapshot from the leader, which replaces the whole log. */
static int io_snapshot_put(struct raft_io *io, unsigned trailing, struct raft_io_snapshot_put *request,
                           const struct raft_snapshot *snapshot, raft_io_snapshot_put_cb cb) {
  cJSON *write = effect("saveSnapshot"), *stored = cJSON_AddObjectToObject(write, "snapshot");
  put_index(stored, "index", snapshot->index);
  put_number(stored, "term", snapshot->term);
  put(stored, "data", from_buffer(&snapshot->bufs[0]));
  put_number(write, "keep", trailing);
  if (trailing == 0) s.last_written = snapshot->index;
  request->cb = cb;
  defer(PUT, request, ++s.writes)->snapshot = cJSON_Duplicate(stored, true);
  return 0;
}

static int io_snapshot_get(struct raft_io *io, struct raft_io_snapshot_get *request, raft_io_snapshot_get_cb cb) {
  request->cb = cb;
  defer(GET, request, 0);
  return 0;
}

static int io_async_work(struct raft_io *io, struct raft_io_async_work *request, raft_io_async_work_cb cb) {
  request->cb = cb;
  s.capture = request;
  return 0;
}

static raft_time io_time(struct raft_io *io) { return s.now; }

static int io_random(struct raft_io *io, int min, int max) {
  s.random = s.random * 6364136223846793005ull + 1442695040888963407ull;
  return min + (int)((s.random >> 33) % (unsigned)(max - min));
}

static void trace(struct raft_tracer *tracer, const char *file, int line, const char *message) {
  fprintf(stderr, "%s:%d %s\n", file, line, message);
}

/* Inputs */

static void on_init(const cJSON *init) {
  const cJSON *options = get(init, "options"), *voter;
  reset();
  s.init = init;
  s.servers = cJSON_GetArraySize(get(init, "node_ids"));
  cJSON_ArrayForEach(voter, get(init, "voters")) s.voters |= 1u << server_id(voter);
  uint64_t election_us = number(init, "electionTimeoutMinUs");
  s.tick_us = number(init, "heartbeatUs");
  if (MIN_ELECTION_TICKS * s.tick_us > election_us) s.tick_us = (election_us + MIN_ELECTION_TICKS - 1) / MIN_ELECTION_TICKS;
  /* The library takes a time of 0 for "never". */
  s.now = 1000 * TICK_MS;
  s.io = (struct raft_io){.version = 2, .init = io_init, .load = io_load, .start = io_start, .set_term = io_set_term,
                          .set_vote = io_set_vote, .send = io_send, .append = io_append, .truncate = io_truncate,
                          .snapshot_put = io_snapshot_put, .snapshot_get = io_snapshot_get, .time = io_time,
                          .random = io_random, .async_work = io_async_work};
  s.fsm = (struct raft_fsm){.version = 3, .apply = fsm_apply, .snapshot = fsm_snapshot, .restore = fsm_restore,
                            .snapshot_async = fsm_snapshot_async};
  raft_id id = server_id(get(init, "node_id"));
  if (raft_init(&s.raft, &s.io, &s.fsm, id, server_name(id)) != 0) return;
  s.tracer = (struct raft_tracer){.enabled = cJSON_IsTrue(get(init, "diagnostics")), .emit = trace};
  s.raft.tracer = &s.tracer;
  unsigned election_ms = TICK_MS * ((election_us + s.tick_us - 1) / s.tick_us);
  raft_set_heartbeat_timeout(&s.raft, TICK_MS);
  raft_set_election_timeout(&s.raft, election_ms);
  raft_set_install_snapshot_timeout(&s.raft, election_ms);
  raft_set_pre_vote(&s.raft, cJSON_IsTrue(get(options, "preVote")));
  raft_set_snapshot_threshold(&s.raft, number(options, "snapshotThreshold"));
  raft_set_snapshot_trailing(&s.raft, number(options, "snapshotTrailing"));
  /* A sole voter leads without an election, in a term of which the simulator has seen no start. */
  if ((s.voters & (s.voters - 1)) == 0) s.failure = "the adapter needs two voters or more";
  else raft_start(&s.raft);
  s.init = NULL;
}

static raft_id leader(void) {
  raft_id id;
  const char *address;
  raft_leader(&s.raft, &id, &address);
  return id;
}

static cJSON *answer(const char *type, const char *id) {
  cJSON *reply = effect(type);
  cJSON_AddStringToObject(reply, "id", id);
  return reply;
}

static void drop(const char *id, raft_id hint) { put_server(answer("requestDropped", id), "leader", hint); }

/* The client gets its answer from the service. */
static void on_applied(struct raft_apply *request, int status, void *result) { raft_free(request); }

static void on_propose(const char *id, const cJSON *command) {
  struct raft_apply *request = raft_malloc(sizeof *request);
  struct raft_buffer buffer = to_buffer(command);
  if (raft_apply(&s.raft, request, &buffer, 1, on_applied) != 0) {
    raft_free(buffer.base);
    raft_free(request);
    drop(id, leader());
    return;
  }
  cJSON *accepted = answer("proposalAccepted", id);
  put_index(accepted, "index", request->index);
  put_number(accepted, "term", s.raft.current_term);
}

static void on_transferred(struct raft_transfer *request) {
  cJSON *result = effect("transferResult");
  put_server(result, "to", request->id);
  cJSON_AddBoolToObject(result, "succeeded", s.raft.state == RAFT_FOLLOWER && s.raft.follower_state.current_leader.id == request->id);
}

static void handle(raft_id from, const cJSON *body) {
  if (from != 0) {
    struct raft_message message = decode_message(from, body);
    s.on_message(&s.io, &message);
  } else if (is(body, "type", "init")) {
    on_init(body);
  } else if (is(body, "type", "timer")) {
    s.now += TICK_MS;
    set_tick_timer();
    s.on_tick(&s.io);
  } else if (is(body, "type", "persisted")) {
    s.durable = number(body, "token");
  } else if (is(body, "type", "applied")) {
    if (number(body, "index") + 1 == s.capturing) effect("requestSnapshot");
  } else if (is(body, "type", "snapshot")) {
    if (number(body, "index") + 1 == s.capturing) on_captured(get(body, "data"));
  } else if (is(body, "type", "propose")) {
    on_propose(get(body, "id")->valuestring, get(body, "command"));
  } else if (is(body, "type", "transfer")) {
    raft_transfer(&s.raft, &s.transfer, server_id(get(body, "to")), on_transferred);
  }
  run_callbacks();
}

static cJSON *view(void) {
  const struct raft *r = &s.raft;
  bool is_pre_candidate = r->state == RAFT_CANDIDATE && r->candidate_state.in_pre_vote;
  const char *role = r->state == RAFT_LEADER ? "leader" : r->state == RAFT_FOLLOWER || is_pre_candidate ? "follower" : "candidate";
  cJSON *shown = cJSON_CreateObject();
  cJSON_AddStringToObject(shown, "role", role);
  cJSON_AddBoolToObject(shown, "preCandidate", is_pre_candidate);
  put_number(shown, "term", r->current_term);
  put_server(shown, "votedFor", r->voted_for);
  /* raft_leader hides a leader that is transferring its leadership. */
  put_server(shown, "leader", r->state == RAFT_LEADER ? r->id : leader());
  put_index(shown, "commitIndex", r->commit_index);
  if (r->state == RAFT_LEADER) {
    cJSON *all = cJSON_AddObjectToObject(shown, "progress");
    for (unsigned i = 0; i < r->configuration.n; i++) {
      cJSON *progress = cJSON_AddObjectToObject(all, server_name(r->configuration.servers[i].id));
      put_index(progress, "matchIndex", r->leader_state.progress[i].match_index);
      put_index(progress, "nextIndex", r->leader_state.progress[i].next_index);
    }
  }
  if (s.tracer.enabled) {
    cJSON *state = cJSON_AddObjectToObject(shown, "state");
    put_index(state, "last_stored", r->last_stored);
    put_index(state, "last_applied", r->last_applied);
    put_server(state, "transferee", r->transfer == NULL ? 0 : r->transfer->id);
  }
  return shown;
}

int main(void) {
  static struct raft_heap heap = {.malloc = heap_malloc, .free = heap_free, .calloc = heap_calloc, .realloc = heap_realloc};
  raft_heap_set(&heap);
  char *text = NULL;
  for (size_t capacity = 0; getline(&text, &capacity, stdin) > 0;) {
    cJSON *line = cJSON_Parse(text), *reply = cJSON_CreateObject();
    effects = cJSON_AddArrayToObject(reply, "effects");
    s.random = number(line, "random");
    handle(server_id(get(line, "src")), get(line, "body"));
    if (s.failure != NULL || raft_state(&s.raft) == RAFT_UNAVAILABLE) {
      const char *reason = s.failure != NULL ? s.failure : "libraft shut itself down";
      cJSON_AddStringToObject(cJSON_AddObjectToObject(reply, "panic"), "reason", reason);
    } else {
      put(reply, "view", view());
    }
    char *printed = cJSON_PrintUnformatted(reply);
    puts(printed);
    fflush(stdout);
    free(printed);
    cJSON_Delete(reply);
    cJSON_Delete(line);
  }
  return 0;
}
