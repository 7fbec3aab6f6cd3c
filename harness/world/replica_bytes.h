// What a replica keeps and hands to its node as bytes: proposals, the contexts
// of reads, the images in its snapshots, and the first disk.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <variant>

#include "harness/world/output.h"
#include "harness/world/setup.h"
#include "raft/base/error.h"
#include "raft/base/payload.h"
#include "raft/example/kv/command.h"
#include "raft/example/kv/store.h"
#include "raft/storage/memory_storage.h"
#include "raft/types.h"

namespace harness {

// Up to eight bytes as a number, the lowest first: the context of a change.
uint64_t DecodeNumber(std::string_view bytes);

// The context of the read that a call asks for. Other bytes than those are a
// panic: only replicas ask.
raft::Payload EncodeCall(const CallId& call);
CallId DecodeCall(const raft::Payload& context);

// A state machine: the number of the last membership change that it let
// happen, and the store.
struct StateImage {
  uint64_t last_change = 0;
  kv::Store store;
  std::string sessions = {};  // Of BoundedSessions; empty if there is none.
};
raft::Payload EncodeImage(uint64_t last_change, const kv::Store& store,
                          std::string_view sessions = {});
// kBadBytes for what EncodeImage does not make.
raft::Result<StateImage> DecodeImage(const raft::Payload& bytes);

// The disk of node `id` as the cluster begins: with a snapshot of index and
// term 1 for a member, else empty.
raft::MemoryStorage FirstDisk(const Setup& setup, raft::NodeId id);

// Of a client, or of those who run the cluster.
using Proposal = std::variant<kv::Command, raft::ConfChangeV2>;

// True if the old form can say it: one node, and no joint configuration.
bool HasOldForm(const raft::ConfChangeV2& change);

// The change in its old form. REQUIRES: HasOldForm(change).
raft::ConfChange OldForm(const raft::ConfChangeV2& change);

// The entry, without its place in the log; a change in the old form if
// `old_form`, where that is possible.
raft::Entry EntryOf(const Proposal& proposal, bool old_form);

}  // namespace harness
