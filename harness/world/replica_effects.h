// What a simulated node does for its driver: a part of replica.cc.
#pragma once

#include <memory>
#include <span>

#include "harness/world/output.h"
#include "harness/world/replica.h"
#include "harness/world/replica_bytes.h"
#include "raft/base/check.h"
#include "raft/base/error.h"
#include "raft/driver.h"
#include "raft/example/kv/command.h"
#include "raft/types.h"

namespace harness {

// The world's side of the driver.
class Replica::Effecter : public raft::Effects {
 public:
  Effecter(Replica& replica, Output& output)
      : replica_(replica), output_(output) {}

  raft::Result<void> Write(const raft::SnapshotPtr& snapshot,
                           std::span<const raft::Entry> entries,
                           const raft::HardState* hard_state,
                           bool waits) override {
    auto written = replica_.disk_.Write(snapshot, entries, hard_state, waits,
                                        output_);
    if (!written || entries.empty()) return written;
    const raft::Index first = entries.front().index;
    if (output_.written_from == 0 || first < output_.written_from) {
      output_.written_from = first;
    }
    return {};
  }
  void Send(raft::Message&& message) override {
    output_.sent.push_back(std::move(message));
  }
  void Apply(const raft::Entry& entry) override {
    output_.applied.push_back(entry);
    if (entry.type != raft::EntryType::kNormal || entry.data.empty()) return;
    const auto command = kv::Decode(entry.data.view());
    RAFT_CHECK(command.has_value(), "entry {} is not a command: {}",
               entry.index, command.error().Text());
    if (replica_.store_.LastOf(command->client) == command->sequence) {
      output_.Note(invariants::Event::kRepeatedCommand);
    }
    if (replica_.sessions_) replica_.sessions_->Apply(*command, output_);
    output_.outcomes.push_back({{command->client, command->sequence},
                                entry.index,
                                replica_.store_.Apply(*command)});
  }
  bool Accepts(const raft::Entry& entry,
               const raft::ConfChangeV2& change) override {
    const bool accepts = IsNew(change);
    output_.asked_changes.push_back({entry.index, accepts});
    if (!accepts) output_.Note(invariants::Event::kChangeRefused);
    return accepts;
  }
  void ChangeFailed(const raft::Entry& entry,
                    const raft::Error& error) override {
    output_.failed_changes.push_back({entry.index, error});
  }
  void Install(const raft::Snapshot& snapshot) override {
    const auto loaded = replica_.LoadState(snapshot.data);
    RAFT_CHECK(loaded.has_value(), "cannot load snapshot {}: {}",
               snapshot.index, loaded.error().Text());
    replica_.SkipHandedOut();
    output_.installed = std::make_shared<const raft::Snapshot>(snapshot);
  }
  void Read(const raft::Payload& context) override {
    output_.reads.push_back(DecodeCall(context));
  }

 private:
  // Changes are numbered. One that was made, or that a later one overtook, is
  // not made again: its proposal was doubled or delayed on the way.
  bool IsNew(const raft::ConfChangeV2& change) {
    if (change.context.empty()) return true;  // Leaves a joint configuration.
    const uint64_t number = DecodeNumber(change.context.view());
    if (number <= replica_.last_change_) return false;
    replica_.last_change_ = number;
    return true;
  }

  Replica& replica_;
  Output& output_;
};

}  // namespace harness
