// Everything that depends on libraft's version; part of adapter.c. Version 0.15
// has no RAFT_VERSION_NUMBER. The other branch is for cowsql/raft 0.22.
#include <raft.h>

static void KeepLogMessage(const char* file, const char* message);

#ifndef RAFT_VERSION_NUMBER

// Of each message, and further ones of each result.
#define VERSION_FIELD(m) (void)(m)
#define RESULT_FIELDS(m) (void)(m)
#define IS_PRE_VOTE(result) ((result)->pre_vote == raft_tribool_true)
#define RunCallbacks(raft) (void)(raft)
#define FillInRejection(message, request_type) (void)(message)

// `tracer->impl` is the library's own tracer, which LIBRAFT_TRACE=1 enables.
static void Log(struct raft_tracer* tracer, const char* file, int line,
                const char* message) {
  struct raft_tracer* standard = tracer->impl;
  if (standard->enabled) standard->emit(standard, file, line, message);
  KeepLogMessage(file, message);
}

static void Prepare(struct raft* raft, struct raft_tracer* tracer) {
  *tracer =
      (struct raft_tracer){.impl = raft->tracer, .enabled = true, .emit = Log};
  raft->tracer = tracer;
}

static raft_index Offset(struct raft* raft) { return raft->log.offset; }

static raft_term TermAtOffset(struct raft* raft) {
  const struct raft_log* log = &raft->log;
  return log->snapshot.last_index == log->offset ? log->snapshot.last_term : 0;
}

// Null after the last entry.
static const struct raft_entry* EntryAt(struct raft* raft, raft_index index) {
  const struct raft_log* log = &raft->log;
  if (log->size == 0) return NULL;
  const size_t i = (log->front + index - log->offset - 1) % log->size;
  return i == log->back ? NULL : &log->entries[i];
}

static raft_index MatchOf(struct raft* raft, unsigned i) {
  return raft->leader_state.progress[i].match_index;
}

static raft_index NextOf(struct raft* raft, unsigned i) {
  return raft->leader_state.progress[i].next_index;
}

#else

#define RAFT_IO_APPEND_ENTRIES RAFT_APPEND_ENTRIES
#define RAFT_IO_APPEND_ENTRIES_RESULT RAFT_APPEND_ENTRIES_RESULT
#define RAFT_IO_REQUEST_VOTE RAFT_REQUEST_VOTE
#define RAFT_IO_REQUEST_VOTE_RESULT RAFT_REQUEST_VOTE_RESULT
#define RAFT_IO_INSTALL_SNAPSHOT RAFT_INSTALL_SNAPSHOT
#define VERSION_FIELD(m) FIELD((m)->version)
#define RESULT_FIELDS(m) FIELD((m)->features), FIELD((m)->capacity)
#define IS_PRE_VOTE(result) ((result)->pre_vote)

// Only the static library has these symbols.
const struct raft_entry* logGet(struct raft_log*, raft_index);
raft_index progressMatchIndex(struct raft*, unsigned);
raft_index progressNextIndex(struct raft*, unsigned);
void LegacyFireCompletedRequests(struct raft*);
#define RunCallbacks LegacyFireCompletedRequests
#define EntryAt(raft, index) logGet((raft)->legacy.log, index)
#define MatchOf progressMatchIndex
#define NextOf progressNextIndex

// The response to a request of an earlier term has uninitialized fields, which
// usually hold an address.
static void FillInRejection(struct raft_message* message, int request_type) {
  if (message->type != RAFT_APPEND_ENTRIES_RESULT) return;
  struct raft_append_entries_result* result = &message->append_entries_result;
  result->last_log_index = (raft_index)1 << 40;
  if (request_type == RAFT_INSTALL_SNAPSHOT) {
    result->rejected = result->last_log_index;
  }
}

static void Log(struct raft_tracer* tracer, int type, const void* event) {
  struct raft_tracer* standard = tracer->impl;
  const struct raft_tracer_info* info = event;
  if (standard != NULL) standard->emit(standard, type, event);
  if (type != RAFT_TRACER_DIAGNOSTIC) return;
  KeepLogMessage(info->diagnostic.file, info->diagnostic.message);
}

static void Prepare(struct raft* raft, struct raft_tracer* tracer) {
  *tracer =
      (struct raft_tracer){.impl = raft->tracer, .version = 2, .emit = Log};
  raft->tracer = tracer;
  raft->io->capacity = 0xffff;  // The free space on the disk, in KiB.
}

static raft_index Offset(struct raft* raft) { return raft->trail.offset; }

static raft_term TermAtOffset(struct raft* raft) {
  const struct raft_trail* trail = &raft->trail;
  return trail->snapshot.index == trail->offset ? trail->snapshot.term : 0;
}

#endif
