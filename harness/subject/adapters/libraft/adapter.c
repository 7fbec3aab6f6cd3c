// The adapter for libraft: a raft_io and a raft_fsm on the subject protocol.
#include <raft.h>
#include <stdlib.h>
#include <string.h>

#include "codec.inc"
#include "failures.inc"
#include "raftproof_kit.h"

// The compiler's command may define it, as a string.
#ifndef LIBRAFT_VERSION
#define LIBRAFT_VERSION "(unknown version)"
#endif

static const char kHello[] =
    "{\"name\":\"libraft\",\"version\":\"" LIBRAFT_VERSION
    "\",\"network\":\"datagrams\",\"applies\":\"at_most_once\","
    "\"can\":[\"log\",\"disk\",\"compact\",\"change\",\"learners\","
    "\"transfer\"],\"options\":{\"pre_vote\":[0,1],"
    "\"uneven_snapshots\":[0,1],\"snapshot_timeouts\":[2,30]}}";

enum { kTickMs = 50, kDefaultThreshold = 1024 };
enum { kVoteRecord, kEntryRecord, kTruncateRecord, kSnapshotRecord };

// A request whose callback is due. Exactly one of the requests is set.
typedef struct Pending {
  struct raft_io_send* send;
  struct raft_io_snapshot_get* get;
  struct raft_io_append* append;
  struct raft_io_snapshot_put* put;
  KitBytes snapshot;  // Of `put`.
  struct Pending* next;
} Pending;

typedef struct Node {
  struct raft raft;
  struct raft_io io;
  struct raft_fsm fsm;
  struct raft_tracer tracer;
  raft_io_tick_cb tick;
  raft_io_recv_cb receive;
  uint64_t ticks, random;
  raft_term term;     // The last one written.
  KitBytes snapshot;  // The newest durable snapshot record.
  uint64_t* commands;
  size_t command_count;
  Pending* soon;     // Completed before the reply.
  Pending* flushes;  // Completed by `flushed` requests.
} Node;

static Node* nodes[kKitMaxNodes + 1];
static Node* node;  // The node of `request`.
static const KitRequest* request;
static int stale_type;  // Of the message being received, if its term is over.

// A crash must not run raft_close, so all memory lives until the next cluster.
typedef struct Block {
  struct Block* next;
  size_t size;
} Block;
static Block* blocks;

static void* Allocate(void*, size_t size) {
  Block* block = calloc(1, sizeof(Block) + size);
  if (block == NULL) abort();
  *block = (Block){blocks, size};
  return (blocks = block) + 1;
}

static void* AllocateArray(void*, size_t count, size_t size) {
  return Allocate(NULL, count * size);
}

static void* Reallocate(void*, void* old, size_t size) {
  if (old == NULL) return Allocate(NULL, size);
  const size_t had = ((Block*)old)[-1].size;
  return size <= had ? old : memcpy(Allocate(NULL, 2 * size), old, had);
}

static void Keep(void*, void*) {}

static void Enqueue(Pending** queue, Pending pending) {
  while (*queue != NULL) queue = &(*queue)->next;
  *(*queue = NEW(Pending, 1)) = pending;
}

static void Complete(Pending** queue) {
  const Pending done = **queue;
  *queue = done.next;
  if (done.send && done.send->cb) done.send->cb(done.send, 0);
  if (done.append) done.append->cb(done.append, 0);
  if (done.put) node->snapshot = done.snapshot;
  if (done.put) done.put->cb(done.put, 0);
  if (done.get && node->snapshot.size == 0) {
    done.get->cb(done.get, NULL, RAFT_NOTFOUND);
  } else if (done.get) {
    done.get->cb(done.get, DecodeSnapshot(node->snapshot, &(unsigned){0}), 0);
  }
}

static void WriteRecord(void) { KitWrite(encoded.data, encoded.size); }

static int SetVote(struct raft_io*, raft_id vote) {
  Encode(kVoteRecord), Number(node->term), Number(vote), WriteRecord();
  KitSync();
  return 0;
}

static int SetTerm(struct raft_io* io, raft_term term) {
  node->term = term;
  return SetVote(io, 0);
}

static int Append(struct raft_io*, struct raft_io_append* append,
                  const struct raft_entry entries[], unsigned count,
                  raft_io_append_cb callback) {
  for (unsigned i = 0; i < count; ++i) {
    struct raft_entry entry = entries[i];
    Encode(kEntryRecord), Entry(&entry), WriteRecord();
  }
  KitFlush();
  append->cb = callback;
  Enqueue(&node->flushes, (Pending){.append = append});
  return 0;
}

static int Truncate(struct raft_io*, raft_index index) {
  Encode(kTruncateRecord), Number(index), WriteRecord();
  return 0;
}

static int PutSnapshot(struct raft_io*, unsigned trailing,
                       struct raft_io_snapshot_put* put,
                       const struct raft_snapshot* snapshot,
                       raft_io_snapshot_put_cb callback) {
  struct raft_snapshot copy = *snapshot;
  Encode(kSnapshotRecord), Number(trailing), Snapshot(&copy), WriteRecord();
  KitFlush();
  put->cb = callback;
  Enqueue(&node->flushes, (Pending){.put = put, .snapshot = Copy(encoded)});
  return 0;
}

static int GetSnapshot(struct raft_io*, struct raft_io_snapshot_get* get,
                       raft_io_snapshot_get_cb callback) {
  get->cb = callback;
  Enqueue(&node->soon, (Pending){.get = get});
  return 0;
}

// Writes the entry that raft_bootstrap gives an initial voter. Returns whether
// the node is one.
static bool Bootstrap(struct raft_entry* entry) {
  struct raft_configuration members = {0};
  bool is_voter = false;
  for (size_t i = 0; i < KitSettings()->voter_count; ++i) {
    const raft_id id = KitSettings()->voters[i];
    raft_configuration_add(&members, id, Address(id), RAFT_VOTER);
    is_voter |= id == request->node;
  }
  *entry = (struct raft_entry){.term = 1, .type = RAFT_CHANGE};
  raft_configuration_encode(&members, &entry->buf);
  return is_voter;
}

static int Load(struct raft_io*, raft_term* term, raft_id* vote,
                struct raft_snapshot** snapshot, raft_index* first,
                struct raft_entry** entries, size_t* count) {
  struct raft_entry* log = NEW(struct raft_entry, request->disk_count + 1);
  *term = *count = Bootstrap(log);
  *vote = 0, *snapshot = NULL, *first = 1;
  for (size_t i = 0; i < request->disk_count; ++i) {
    const uint64_t type = Decode(request->disk[i]);
    if (type == kVoteRecord) FIELD(*term), FIELD(*vote);
    if (type == kEntryRecord) Entry(&log[(*count)++]);
    if (type == kTruncateRecord) *count = Number(0) - *first;
    if (type != kSnapshotRecord) continue;
    unsigned trailing;  // 0: the snapshot replaces the log.
    node->snapshot = Copy(request->disk[i]);
    *snapshot = DecodeSnapshot(node->snapshot, &trailing);
    if (trailing == 0) *count = 0, *first = (*snapshot)->index + 1;
    while (*count > 0 && *first + trailing <= (*snapshot)->index) {
      ++log, ++*first, --*count;
    }
  }
  *entries = *count > 0 ? log : NULL;
  node->term = *term;
  return 0;
}

static int Send(struct raft_io*, struct raft_io_send* send,
                const struct raft_message* message, raft_io_send_cb callback) {
  struct raft_message copy = *message;
  if (stale_type != 0) FillInRejection(&copy, stale_type);
  Encode(message->type);
  const KitLabels labels = Message(&copy);
  // When a write completes, libraft responds to its current leader. That is id
  // 0 on a follower without one, and unrelated memory in another role.
  if (message->server_id > kKitMaxNodes) {
    KitPanic("the server sent a message to a garbage id");
  } else if (message->server_id != 0) {
    KitSend(message->server_id, encoded.data, encoded.size, labels);
  }
  send->cb = callback;
  Enqueue(&node->soon, (Pending){.send = send});
  return 0;
}

static int Init(struct raft_io*, raft_id, const char*) { return 0; }

static int Listen(struct raft_io*, unsigned, raft_io_tick_cb tick,
                  raft_io_recv_cb receive) {
  node->tick = tick, node->receive = receive;
  return 0;
}

// The library takes time 0 for "never", so the clock starts later.
static raft_time Time(struct raft_io*) {
  return 1000000 + node->ticks * kTickMs;
}

static int Random(struct raft_io*, int low, int high) {
  node->random = node->random * 6364136223846793005u + 1442695040888963407u;
  return low + (int)((node->random >> 33) % (unsigned)(high - low));
}

static int Apply(struct raft_fsm*, const struct raft_buffer* data, void** out) {
  const uint64_t command = *(uint64_t*)data->base;
  node->commands = raft_realloc(node->commands, 8 * (node->command_count + 1));
  node->commands[node->command_count++] = command;
  KitApply(command);
  // NOLINTNEXTLINE(performance-no-int-to-ptr): libraft passes it back.
  *out = (void*)node->command_count;
  return 0;
}

// With the option `uneven_snapshots`, nodes with an even id compact after every
// applied entry. Their logs then start far ahead of the others'.
static bool SnapshotsEagerly(void) {
  return KitOption("uneven_snapshots") != 0 && request->node % 2 == 0;
}

static int Save(struct raft_fsm*, struct raft_buffer** data, unsigned* count) {
  const KitBytes list =
      Copy((KitBytes){(char*)node->commands, 8 * node->command_count});
  *(*data = NEW(struct raft_buffer, *count = 1)) =
      (struct raft_buffer){(void*)list.data, list.size};
  if (!SnapshotsEagerly()) {
    raft_set_snapshot_threshold(&node->raft, kDefaultThreshold);
  }
  return 0;
}

static int Restore(struct raft_fsm*, struct raft_buffer* data) {
  node->commands = data->base, node->command_count = data->len / 8;
  KitRestore(node->commands, node->command_count);
  return 0;
}

// The snapshot is taken at the next applied entry.
static void Compact(struct raft* raft, uint64_t keep) {
  raft_set_snapshot_threshold(raft, 1);
  raft_set_snapshot_trailing(raft, keep + 1);
}

static void Start(void) {
  node = nodes[request->node] = NEW(Node, 1);
  node->random = request->seed;
  node->io = (struct raft_io){.version = 1,
                              .init = Init,
                              .load = Load,
                              .start = Listen,
                              .set_term = SetTerm,
                              .set_vote = SetVote,
                              .send = Send,
                              .append = Append,
                              .truncate = Truncate,
                              .snapshot_put = PutSnapshot,
                              .snapshot_get = GetSnapshot,
                              .time = Time,
                              .random = Random};
  node->fsm = (struct raft_fsm){
      .version = 1, .apply = Apply, .snapshot = Save, .restore = Restore};
  struct raft* raft = &node->raft;
  const unsigned election_ms = KitSettings()->election_tick * kTickMs;
  raft_init(raft, &node->io, &node->fsm, request->node, Address(request->node));
  Prepare(raft, &node->tracer);
  raft_set_election_timeout(raft, election_ms);
  raft_set_heartbeat_timeout(raft, KitSettings()->heartbeat_tick * kTickMs);
  raft_set_install_snapshot_timeout(
      raft, KitOption("snapshot_timeouts") * election_ms);
  raft_set_pre_vote(raft, KitOption("pre_vote"));
  if (SnapshotsEagerly()) Compact(raft, 0);
  if (raft_start(raft) != 0) KitPanic(raft_errmsg(raft));
}

static void Answer(struct raft_apply* apply, int status, void* position) {
  if (status == 0) KitAnswer((uintptr_t)apply->data, (uintptr_t)position);
}

static void Call(struct raft* raft) {
  struct raft_apply* apply = NEW(struct raft_apply, 1);
  const struct raft_buffer data = {NEW(uint64_t, 1), sizeof(uint64_t)};
  *(uint64_t*)data.base = request->command;
  // NOLINTNEXTLINE(performance-no-int-to-ptr): libraft passes it back.
  apply->data = (void*)request->call;
  if (raft_apply(raft, apply, &data, 1, Answer) != 0) KitRefuse(request->call);
}

// A server joins in two steps: it is added as a spare, then assigned a role.
static void Change(struct raft* raft, raft_id peer) {
  unsigned other_voters = 0;
  for (unsigned i = 0; i < raft->configuration.n; ++i) {
    const struct raft_server* server = &raft->configuration.servers[i];
    other_voters += server->role == RAFT_VOTER && server->id != peer;
  }
  if (other_voters == 0) return;  // libraft would drop its last voter.
  struct raft_change* change = NEW(struct raft_change, 1);
  const int role = request->how == kKitVoter ? RAFT_VOTER : RAFT_STANDBY;
  if (request->how == kKitRemove) {
    raft_remove(raft, change, peer, NULL);
  } else if (raft_assign(raft, change, peer, role, NULL) == RAFT_NOTFOUND) {
    raft_add(raft, change, peer, Address(peer), NULL);
  }
}

static void Handle(struct raft* raft) {
  const KitKind kind = request->kind;
  if (kind == kKitTick && ++node->ticks % KitSettings()->heartbeat_tick == 0) {
    node->tick(&node->io);
  } else if (kind == kKitDeliver) {
    struct raft_message message = {.type = Decode(request->data),
                                   .server_id = request->from,
                                   .server_address = Address(request->from)};
    if (Message(&message).term < raft->current_term) stale_type = message.type;
    node->receive(&node->io, &message);
    stale_type = 0;
  } else if (kind == kKitCompact) {
    Compact(raft, request->keep);
  } else if (kind == kKitTransfer) {
    raft_transfer(raft, NEW(struct raft_transfer, 1), request->peer, NULL);
  }
  if (kind == kKitFlushed) Complete(&node->flushes);
  if (kind == kKitCall) Call(raft);
  if (kind == kKitChange) Change(raft, request->peer);
  // The library expects callbacks only after its own call has returned.
  while (node->soon != NULL) Complete(&node->soon);
  RunCallbacks(raft);
  if (raft->state == RAFT_UNAVAILABLE) ReportShutdown();
}

static void Report(struct raft* raft) {
  raft_id leader;
  raft_leader(raft, &leader, &(const char*){NULL});
  KitReport((KitStatus){raft->state == RAFT_LEADER          ? "leader"
                        : raft->state != RAFT_CANDIDATE     ? "follower"
                        : raft->candidate_state.in_pre_vote ? "pre_candidate"
                                                            : "candidate",
                        raft->current_term, raft->voted_for, leader,
                        raft->commit_index, Offset(raft) + 1,
                        TermAtOffset(raft)});
  const struct raft_entry* entry;
  for (raft_index i = Offset(raft) + 1; (entry = EntryAt(raft, i)) != NULL;
       ++i) {
    KitReportEntry(entry->term, entry->type == RAFT_COMMAND
                                    ? *(int64_t*)entry->buf.base
                                : entry->type == RAFT_CHANGE ? kKitMembership
                                                             : kKitNoCommand);
  }
  for (unsigned i = 0; i < raft->configuration.n; ++i) {
    const struct raft_server* server = &raft->configuration.servers[i];
    if (server->role == RAFT_VOTER) KitReportVoter(server->id);
    if (raft->state != RAFT_LEADER || server->id == raft->id) continue;
    KitReportPeer(server->id, MatchOf(raft, i), NextOf(raft, i));
  }
}

int main(void) {
  ExplainCrashes();
  raft_heap_set(&(struct raft_heap){.malloc = Allocate,
                                    .free = Keep,
                                    .calloc = AllocateArray,
                                    .realloc = Reallocate});
  while ((request = KitNext(kHello)) != NULL) {
    while (request->kind == kKitBegin && blocks != NULL) {
      Block* block = blocks;
      blocks = block->next;
      free(block);
    }
    if (request->kind == kKitBegin || request->kind == kKitStop) continue;
    ForgetLogMessage();
    if (request->kind == kKitStart) Start();
    node = nodes[request->node];
    Handle(&node->raft);
    Report(&node->raft);
  }
}
