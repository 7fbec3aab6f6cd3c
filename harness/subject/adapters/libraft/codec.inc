// Converts libraft's messages and snapshots to bytes and back; part of
// adapter.c. libraft's own encoding is private to its libuv backend.
//
// One function per type serves both directions: after Encode it appends the
// fields to `encoded`, and after Decode it fills them in.
#include <raft.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "library.inc"
#include "raftproof_kit.h"

#define NEW(type, count) ((type*)raft_calloc(count, sizeof(type)))
#define FIELD(field) ((field) = Number(field))

static KitBytes encoded;
static const char* decoding;  // The next byte to read; NULL while encoding.

// Writes `value`, or reads one, in groups of 7 bits. Returns it.
static uint64_t Number(uint64_t value) {
  static size_t capacity;
  if (decoding != NULL) {
    value = 0;
    for (int shift = 0;; shift += 7) {
      value |= (uint64_t)(*decoding & 127) << shift;
      if ((*decoding++ & 128) == 0) return value;
    }
  }
  char* out = (char*)encoded.data;
  if (encoded.size + 10 > capacity) {
    encoded.data = out = realloc(out, capacity = 2 * capacity + 64);
  }
  uint64_t rest = value;
  for (; rest > 127; rest >>= 7) out[encoded.size++] = (char)(rest | 128);
  out[encoded.size++] = (char)rest;
  return value;
}

static void Encode(uint64_t type) {
  decoding = NULL, encoded.size = 0;
  Number(type);
}

// Returns the type that was passed to Encode.
static uint64_t Decode(KitBytes bytes) {
  decoding = bytes.data;
  return Number(0);
}

static KitBytes Copy(KitBytes bytes) {
  char* copy = NEW(char, bytes.size);
  if (bytes.size > 0) memcpy(copy, bytes.data, bytes.size);
  return (KitBytes){copy, bytes.size};
}

static const char* Address(raft_id id) {
  static char addresses[kKitMaxNodes + 1][8];
  if (addresses[id][0] == '\0') snprintf(addresses[id], 8, "%llu", id);
  return addresses[id];
}

// Commands, configurations and snapshots all consist of 8-byte words.
static void Words(struct raft_buffer* buffer) {
  FIELD(buffer->len);
  if (decoding != NULL) buffer->base = NEW(char, buffer->len);
  for (size_t i = 0; i < buffer->len / 8; ++i) {
    FIELD(((uint64_t*)buffer->base)[i]);
  }
}

// The library expects each received entry to belong to a batch.
static void Entry(struct raft_entry* entry) {
  FIELD(entry->term), FIELD(entry->type), Words(&entry->buf);
  if (decoding != NULL) entry->batch = entry->buf.base;
}

static void Members(struct raft_configuration* members) {
  FIELD(members->n);
  if (decoding != NULL) members->servers = NEW(struct raft_server, members->n);
  for (unsigned i = 0; i < members->n; ++i) {
    struct raft_server* server = &members->servers[i];
    FIELD(server->id), FIELD(server->role);
    if (decoding != NULL) server->address = (char*)Address(server->id);
  }
}

static void Snapshot(struct raft_snapshot* snapshot) {
  FIELD(snapshot->index), FIELD(snapshot->term);
  FIELD(snapshot->configuration_index), Members(&snapshot->configuration);
  Words(&snapshot->bufs[0]);
}

static struct raft_snapshot* DecodeSnapshot(KitBytes record,
                                            unsigned* trailing) {
  struct raft_snapshot* snapshot = NEW(struct raft_snapshot, 1);
  snapshot->bufs = NEW(struct raft_buffer, snapshot->n_bufs = 1);
  Decode(record), FIELD(*trailing), Snapshot(snapshot);
  return snapshot;
}

static KitLabels AppendEntries(struct raft_append_entries* m) {
  VERSION_FIELD(m), FIELD(m->term), FIELD(m->prev_log_index),
      FIELD(m->prev_log_term);
  FIELD(m->leader_commit), FIELD(m->n_entries);
  if (decoding != NULL && m->n_entries > 0) {
    m->entries = NEW(struct raft_entry, m->n_entries);
  }
  for (unsigned i = 0; i < m->n_entries; ++i) Entry(&m->entries[i]);
  return (KitLabels){"append", m->term, m->prev_log_index,
                     m->prev_log_index + m->n_entries, false};
}

static KitLabels Message(struct raft_message* message) {
  if (message->type == RAFT_IO_APPEND_ENTRIES) {
    return AppendEntries(&message->append_entries);
  }
  if (message->type == RAFT_IO_APPEND_ENTRIES_RESULT) {
    struct raft_append_entries_result* m = &message->append_entries_result;
    VERSION_FIELD(m), FIELD(m->term), FIELD(m->rejected),
        FIELD(m->last_log_index), RESULT_FIELDS(m);
    return (KitLabels){"append_reply", m->term,
                       m->rejected ? m->rejected : m->last_log_index, 0,
                       m->rejected != 0};
  }
  if (message->type == RAFT_IO_REQUEST_VOTE) {
    struct raft_request_vote* m = &message->request_vote;
    VERSION_FIELD(m), FIELD(m->term), FIELD(m->candidate_id),
        FIELD(m->last_log_index);
    FIELD(m->last_log_term), FIELD(m->disrupt_leader), FIELD(m->pre_vote);
    return (KitLabels){m->pre_vote ? "pre_vote" : "vote", m->term,
                       m->last_log_index, 0, false};
  }
  if (message->type == RAFT_IO_REQUEST_VOTE_RESULT) {
    struct raft_request_vote_result* m = &message->request_vote_result;
    VERSION_FIELD(m), FIELD(m->term), FIELD(m->vote_granted),
        FIELD(m->pre_vote), RESULT_FIELDS(m);
    return (KitLabels){IS_PRE_VOTE(m) ? "pre_vote_reply" : "vote_reply",
                       m->term, 0, 0, !m->vote_granted};
  }
  if (message->type == RAFT_IO_INSTALL_SNAPSHOT) {
    struct raft_install_snapshot* m = &message->install_snapshot;
    VERSION_FIELD(m), FIELD(m->term), FIELD(m->last_index), FIELD(m->last_term);
    FIELD(m->conf_index), Members(&m->conf), Words(&m->data);
    return (KitLabels){"snapshot", m->term, m->last_index, m->last_index,
                       false};
  }
  struct raft_timeout_now* m = &message->timeout_now;
  VERSION_FIELD(m), FIELD(m->term), FIELD(m->last_log_index),
      FIELD(m->last_log_term);
  return (KitLabels){"timeout_now", m->term, 0, 0, false};
}
