// The commits of harness/bench/library_bench.cc, done by Canonical's raft, for
// ci/compare_peers. Prints how many messages the rounds took.
//
//   canonical --nodes N --payload BYTES --batch PROPOSALS --rounds R
//
// The library has its log in memory and reads none back while it runs, so the
// storage here keeps nothing: it only says, later, that it has written.
#include <raft.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

enum {
  kNodesMax = 9,
  kBatchMax = 256,
  kEventsMax = 2 * kNodesMax * kBatchMax,
  kCompactEvery = 10000,
  kWarmUpRounds = 200,
};

// What the library is told once the call that caused it has returned.
typedef struct {
  enum { kReceived, kSent, kAppended, kSnapshotPut } kind;
  union {
    struct raft_message message;
    struct raft_io_send* send;
    struct raft_io_append* append;
    struct raft_io_snapshot_put* put;
  };
} Event;

typedef struct Cluster Cluster;

typedef struct {
  Cluster* cluster;
  struct raft raft;
  struct raft_io io;
  struct raft_fsm fsm;
  raft_io_tick_cb tick;
  raft_io_recv_cb receive;
  Event events[kEventsMax];
  size_t event_count;
  // Of the payloads applied. Each begins with its number, from 1.
  uint64_t count, sum;
} Node;

// Does all there is to do after each round of proposals. Its first node leads.
struct Cluster {
  Node nodes[kNodesMax];
  size_t size;
  struct raft_configuration voters;
  raft_time now;
  uint64_t proposed, messages;
};

static void Check(bool holds, const char* otherwise) {
  if (holds) return;
  fprintf(stderr, "%s\n", otherwise);
  exit(1);
}

static void CheckStatus(int status) {
  if (status != 0) Check(false, raft_strerror(status));
}

static Event* AddEvent(Node* node, int kind) {
  Check(node->event_count < kEventsMax, "too many events at once");
  Event* event = &node->events[node->event_count++];
  event->kind = kind;
  return event;
}

// Who receives entries owns them, and frees their payloads as one block.
static struct raft_entry* CopyEntries(const struct raft_entry* from, size_t n) {
  if (n == 0) return NULL;
  size_t bytes = 0;
  for (size_t i = 0; i < n; ++i) bytes += from[i].buf.len;
  struct raft_entry* to = raft_malloc(n * sizeof *to);
  char* block = raft_malloc(bytes);
  for (size_t i = 0, at = 0; i < n; at += from[i++].buf.len) {
    to[i] = from[i];
    to[i].batch = block;
    to[i].buf.base = memcpy(block + at, from[i].buf.base, from[i].buf.len);
  }
  return to;
}

static int Send(struct raft_io* io, struct raft_io_send* request,
                const struct raft_message* message, raft_io_send_cb done) {
  Node* from = io->impl;
  Node* to = &from->cluster->nodes[message->server_id - 1];
  struct raft_message* copy = &AddEvent(to, kReceived)->message;
  *copy = *message;
  copy->server_id = from->raft.id;
  copy->server_address = from->raft.address;
  if (copy->type == RAFT_IO_APPEND_ENTRIES) {
    struct raft_append_entries* append = &copy->append_entries;
    append->entries = CopyEntries(append->entries, append->n_entries);
  }
  ++from->cluster->messages;
  request->cb = done;
  AddEvent(from, kSent)->send = request;
  return 0;
}

static int Append(struct raft_io* io, struct raft_io_append* request,
                  const struct raft_entry*, unsigned, raft_io_append_cb done) {
  request->cb = done;
  AddEvent(io->impl, kAppended)->append = request;
  return 0;
}

static int PutSnapshot(struct raft_io* io, unsigned,
                       struct raft_io_snapshot_put* request,
                       const struct raft_snapshot*,
                       raft_io_snapshot_put_cb done) {
  request->cb = done;
  AddEvent(io->impl, kSnapshotPut)->put = request;
  return 0;
}

// Every log begins with one entry, which names the voters.
static int Load(struct raft_io* io, raft_term* term, raft_id* vote,
                struct raft_snapshot** snapshot, raft_index* first,
                struct raft_entry** entries, size_t* count) {
  const Node* node = io->impl;
  struct raft_entry entry = {.term = 1, .type = RAFT_CHANGE};
  CheckStatus(raft_configuration_encode(&node->cluster->voters, &entry.buf));
  *term = *first = *count = 1;
  *vote = 0;
  *snapshot = NULL;
  *entries = CopyEntries(&entry, 1);
  raft_free(entry.buf.base);
  return 0;
}

static int Start(struct raft_io* io, unsigned, raft_io_tick_cb tick,
                 raft_io_recv_cb receive) {
  Node* node = io->impl;
  node->tick = tick;
  node->receive = receive;
  return 0;
}

static raft_time Now(struct raft_io* io) {
  const Node* node = io->impl;
  return node->cluster->now;
}

static int Init(struct raft_io*, raft_id, const char*) { return 0; }
static int SetTerm(struct raft_io*, raft_term) { return 0; }
static int SetVote(struct raft_io*, raft_id) { return 0; }
static int Least(struct raft_io*, int least, int) { return least; }

static int Apply(struct raft_fsm* fsm, const struct raft_buffer* payload,
                 void** result) {
  Node* node = fsm->data;
  uint64_t number;
  memcpy(&number, payload->base, sizeof number);
  ++node->count;
  node->sum += number;
  *result = NULL;
  return 0;
}

// Only a snapshot makes the library compact its log. Nobody reads it.
static int TakeSnapshot(struct raft_fsm*, struct raft_buffer** parts,
                        unsigned* count) {
  *parts = raft_calloc(1, sizeof **parts);
  *count = 1;
  return 0;
}

static void Tell(Node* node, Event* event) {
  switch (event->kind) {
    case kReceived:
      node->receive(&node->io, &event->message);
      break;
    case kSent:
      if (event->send->cb) event->send->cb(event->send, 0);
      break;
    case kAppended:
      event->append->cb(event->append, 0);
      break;
    case kSnapshotPut:
      event->put->cb(event->put, 0);
      break;
  }
}

static void Stabilize(Cluster* cluster) {
  for (bool worked = true; worked;) {
    worked = false;
    for (size_t n = 0; n < cluster->size; ++n) {
      Node* node = &cluster->nodes[n];
      for (size_t i = 0; i < node->event_count; ++i) {
        worked = true;
        Tell(node, &node->events[i]);
      }
      node->event_count = 0;
    }
  }
}

// Lets time pass, which only the first node notices.
static void Wait(Cluster* cluster, unsigned milliseconds) {
  cluster->now += milliseconds;
  cluster->nodes[0].tick(&cluster->nodes[0].io);
  Stabilize(cluster);
}

static void StartNode(Cluster* cluster, const struct raft_server* voter) {
  Node* node = &cluster->nodes[voter->id - 1];
  node->cluster = cluster;
  node->io = (struct raft_io){.version = 1,
                              .impl = node,
                              .init = Init,
                              .load = Load,
                              .start = Start,
                              .set_term = SetTerm,
                              .set_vote = SetVote,
                              .send = Send,
                              .append = Append,
                              .snapshot_put = PutSnapshot,
                              .time = Now,
                              .random = Least};
  node->fsm = (struct raft_fsm){
      .version = 1, .data = node, .apply = Apply, .snapshot = TakeSnapshot};
  CheckStatus(
      raft_init(&node->raft, &node->io, &node->fsm, voter->id, voter->address));
  raft_set_snapshot_threshold(&node->raft, kCompactEvery);
  raft_set_snapshot_trailing(&node->raft, kBatchMax);
  CheckStatus(raft_start(&node->raft));
}

static void StartCluster(Cluster* cluster, size_t size) {
  cluster->size = size;
  struct raft_configuration* voters = &cluster->voters;
  raft_configuration_init(voters);
  for (raft_id id = 1; id <= size; ++id) {
    const char address[] = {'0' + id, '\0'};
    CheckStatus(raft_configuration_add(voters, id, address, RAFT_VOTER));
  }
  for (size_t n = 0; n < size; ++n) StartNode(cluster, &voters->servers[n]);
  Wait(cluster, cluster->nodes[0].raft.election_timeout);
}

static void Commit(Cluster* cluster, uint64_t rounds, size_t batch,
                   size_t payload) {
  Node* leader = &cluster->nodes[0];
  struct raft_apply requests[kBatchMax];
  for (; rounds > 0; --rounds) {
    for (size_t i = 0; i < batch; ++i) {
      const uint64_t number = ++cluster->proposed;
      const struct raft_buffer data = {raft_malloc(payload), payload};
      memset(data.base, 0, payload);
      memcpy(data.base, &number, sizeof number);
      CheckStatus(raft_apply(&leader->raft, &requests[i], &data, 1, NULL));
    }
    Stabilize(cluster);
    Check(leader->count == cluster->proposed, "a round was not committed");
  }
}

// Returns the number after `name`, which must be there and in [least, most].
static uint64_t Option(char** words, const char* name, uint64_t least,
                       uint64_t most) {
  for (; words[0] && words[1]; ++words) {
    if (strcmp(words[0], name) != 0) continue;
    const uint64_t value = strtoull(words[1], NULL, 10);
    if (least <= value && value <= most) return value;
  }
  fprintf(stderr, "it takes %s, from %lu to %lu\n", name, least, most);
  exit(2);
}

int main(int, char** words) {
  const size_t payload = Option(words, "--payload", 8, 1 << 20);
  const size_t batch = Option(words, "--batch", 1, kBatchMax);
  const uint64_t rounds = Option(words, "--rounds", 1, UINT32_MAX / batch / 2);
  static Cluster cluster;
  StartCluster(&cluster, Option(words, "--nodes", 1, kNodesMax));
  const raft_index first = raft_last_index(&cluster.nodes[0].raft);
  Commit(&cluster, kWarmUpRounds, batch, payload);
  cluster.messages = 0;
  Commit(&cluster, rounds, batch, payload);
  const uint64_t messages = cluster.messages;
  // Followers hear of the last round's commit only with a heartbeat.
  Wait(&cluster, cluster.nodes[0].raft.heartbeat_timeout);
  const uint64_t count = (kWarmUpRounds + rounds) * batch;
  for (size_t n = 0; n < cluster.size; ++n) {
    Node* node = &cluster.nodes[n];
    Check(node->count == count, "a node applied too few entries, or too many");
    Check(node->sum == count * (count + 1) / 2, "a node applied other entries");
    Check(raft_last_applied(&node->raft) == first + count,
          "a node ended at another index");
  }
  printf("%lu\n", messages);
  return 0;
}
