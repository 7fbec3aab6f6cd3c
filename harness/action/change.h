// The membership changes and batches that actions propose.
#pragma once

#include <optional>
#include <span>
#include <vector>

#include "harness/action/action.h"
#include "harness/world/world.h"
#include "raft/types.h"

namespace harness {

// True if some of the entries change the membership.
bool HoldChanges(std::span<const raft::Entry> entries);

// True if the node appends every change that it is asked for, and the harness
// sees to it that they do not overlap.
bool MustNotOverlap(const World& world, raft::NodeId node);

// What a kChange, kReconfigure or kLeave proposes to its node; nothing if it
// makes no sense: nodes that are not there, ids that must not come back,
// nothing to change or to leave, or a change that must not be proposed there
// now. Changes that name nobody, or leave no voter, are proposed: they are to
// change nothing.
// REQUIRES: the node is up.
std::optional<raft::ConfChangeV2> ChangeOf(const World& world,
                                           const Action& action);

// Makes `change` one that names nobody twice: gives it a number (see World in
// the design), and notes who may be leaving.
void Register(World& world, raft::ConfChangeV2& change);

// A part of a batch: the call of a client, or a membership change.
struct BatchPart {
  uint64_t client = 0;  // 0: it is a change.
  raft::ConfChangeV2 change;
};

// The parts, calls and changes by turns, a call first; nothing if the batch
// makes no sense: if it is empty, names a client that reads, or asks for a
// change that makes none (see ChangeOf). A client without a call is to begin
// one.
std::optional<std::vector<BatchPart>> PartsOf(const World& world,
                                              const Action& action);

// The batch without those of its clients and changes that make no sense. It
// may be empty then.
Action Fitting(const World& world, Action action);

}  // namespace harness
