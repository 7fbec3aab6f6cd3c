// Applying in two parts, as an apply thread does it.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <memory>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "raft/base/check.h"
#include "raft/base/error.h"
#include "raft/base/fingerprint.h"
#include "raft/base/payload.h"
#include "raft/core/config.h"
#include "raft/driver.h"
#include "raft/raw_node.h"
#include "raft/storage/memory_storage.h"
#include "raft/types.h"

namespace raft {
namespace {

using Lines = std::vector<std::string>;

SnapshotPtr SnapshotAt(Index index, Term term, IdList voters) {
  Snapshot snapshot;
  snapshot.index = index;
  snapshot.term = term;
  snapshot.conf_state.voters = std::move(voters);
  return std::make_shared<const Snapshot>(std::move(snapshot));
}

// Node 1 of one voter, and notes of what its driver asks for.
class Machine : public Effects {
 public:
  Machine() {
    (void)storage_.ApplySnapshot(SnapshotAt(1, 1, {1}));
    storage_.SetHardState({.term = 1, .vote = kNone, .commit = 1});
    Config config;
    config.id = 1;
    config.pre_vote = false;
    config.batch_appends = false;
    config.max_inflight_messages = 8;
    config.max_size_per_message = kUnlimited;
    config.async_storage_writes = true;
    driver.emplace(std::move(*RawNode::Create(config, storage_)));
  }
  Machine(const Machine& other) : storage_(other.storage_) {
    driver.emplace(*other.driver, storage_);
  }

  void Lead() {
    driver->node().Campaign();
    driver->Run(*this);
    lines_.clear();
  }
  void Propose() { EXPECT_TRUE(driver->node().Propose(Payload("p"))); }
  void ProposeMember(NodeId id) {
    ConfChangeV2 change;
    change.changes.push_back({ConfChangeType::kAddLearnerNode, id});
    EXPECT_TRUE(driver->node().ProposeConfChange(change));
  }
  // Node 2, which leads in term 3, sends a snapshot.
  void Receive(SnapshotPtr snapshot) {
    Message message;
    message.type = MessageType::kSnap;
    message.to = 1;
    message.from = 2;
    message.term = 3;
    message.snapshot = std::move(snapshot);
    EXPECT_TRUE(driver->node().Step(std::move(message)));
  }
  // Writes and commits all there is, and applies nothing.
  void Commit() {
    while (driver->CanTake() || driver->CanSync()) {
      if (driver->CanTake()) driver->Take(*this);
      if (driver->CanSync()) driver->Synced(*this);
    }
  }
  // What is handed out, and what was asked for meanwhile.
  Lines Start() {
    std::string batch = "batch";
    for (const Entry& entry : driver->StartApplying(*this)) {
      batch += fmt::format(" {}", entry.index);
    }
    lines_.push_back(std::move(batch));
    return std::exchange(lines_, {});
  }
  Lines Finish() {
    driver->FinishApplying(*this);
    return std::exchange(lines_, {});
  }
  Lines Run() {
    driver->Run(*this);
    return std::exchange(lines_, {});
  }
  uint64_t GetFingerprint() const {
    Fingerprint fingerprint;
    driver->AddTo(fingerprint);
    return fingerprint.Get();
  }

  Result<void> Write(const SnapshotPtr& snapshot,
                     std::span<const Entry> entries,
                     const HardState* hard_state, bool /*waits*/) override {
    if (snapshot != nullptr) (void)storage_.ApplySnapshot(snapshot);
    storage_.Append(entries);
    if (hard_state != nullptr) storage_.SetHardState(*hard_state);
    return {};
  }
  void Send(Message&& /*message*/) override {}
  void Apply(const Entry& entry) override {
    lines_.push_back(fmt::format("apply {}", entry.index));
  }
  bool Accepts(const Entry& entry, const ConfChangeV2&) override {
    lines_.push_back(fmt::format("accepts {}", entry.index));
    return true;
  }
  void ChangeFailed(const Entry&, const Error&) override {}
  void Install(const Snapshot& snapshot) override {
    lines_.push_back(fmt::format("install {}", snapshot.index));
  }
  void Read(const Payload& context) override {
    lines_.push_back(fmt::format("read {}", context.view()));
  }

  std::optional<Driver> driver;

 private:
  MemoryStorage storage_;
  Lines lines_;
};

TEST(ApplyingInParts, ABatchEndsBeforeAMembershipChangeWhichWaitsForAllBefore) {
  Machine machine;
  machine.Lead();
  machine.Propose();         // 3
  machine.Propose();         // 4
  machine.ProposeMember(2);  // 5
  machine.Propose();         // 6
  machine.Commit();
  EXPECT_EQ(machine.Start(), Lines({"batch 3 4"}));
  EXPECT_FALSE(machine.driver->CanStartApplying());
  EXPECT_TRUE(machine.driver->conf_state().learners.empty());
  EXPECT_EQ(machine.driver->applied(), 2u);
  EXPECT_EQ(machine.Finish(), Lines());
  EXPECT_EQ(machine.driver->applied(), 4u);
  EXPECT_EQ(machine.Start(), Lines({"accepts 5", "batch 5 6"}));
  EXPECT_EQ(machine.driver->conf_state().learners, IdList({2}));
  EXPECT_EQ(machine.driver->applied(), 4u);
  machine.Finish();
  EXPECT_EQ(machine.driver->applied(), 6u);
  EXPECT_FALSE(machine.driver->CanFinishApplying());
  EXPECT_EQ(machine.driver->node().core().log().applied(), 6u);
}

TEST(ApplyingInParts, BatchesAreHandedOutWhileEarlierOnesAreApplied) {
  Machine machine;
  machine.Lead();
  for (Index index = 3; index <= 5; ++index) {
    machine.Propose();
    machine.Commit();
    EXPECT_EQ(machine.Start(), Lines({fmt::format("batch {}", index)}));
    EXPECT_FALSE(machine.driver->CanApply());
  }
  EXPECT_TRUE(machine.driver->HasWork());
  for (Index index = 3; index <= 5; ++index) {
    machine.Finish();
    EXPECT_EQ(machine.driver->applied(), index);
  }
  EXPECT_FALSE(machine.driver->HasWork());
}

TEST(ApplyingInParts, AReadIsAnsweredWhenAllBeforeItIsFinished) {
  Machine machine;
  machine.Lead();
  machine.Propose();
  machine.Commit();
  EXPECT_EQ(machine.Start(), Lines({"batch 3"}));
  machine.driver->node().ReadIndex(Payload("r"));
  machine.Commit();
  EXPECT_EQ(machine.Finish(), Lines({"read r"}));
}

TEST(ApplyingInParts, WhatASnapshotCoversIsNotHandedOutNorTakenForApplied) {
  Machine machine;
  machine.Lead();
  machine.Propose();
  machine.Commit();
  machine.Propose();
  machine.Commit();
  EXPECT_EQ(machine.Start(), Lines({"batch 3"}));
  machine.Receive(SnapshotAt(10, 3, {1, 2}));
  machine.driver->Take(machine);
  EXPECT_EQ(machine.Start(), Lines({"batch"}));
  machine.Finish();
  machine.Finish();
  EXPECT_EQ(machine.driver->applied(), 3u);
  EXPECT_EQ(machine.Run().front(), "install 10");
  EXPECT_EQ(machine.driver->applied(), 10u);
}

TEST(ApplyingInParts, ASnapshotMayComeWhileABatchIsOut) {
  Machine machine;
  machine.Lead();
  machine.Propose();
  machine.Commit();
  EXPECT_EQ(machine.Start(), Lines({"batch 3"}));
  machine.Receive(SnapshotAt(10, 3, {1, 2}));
  machine.Commit();
  EXPECT_EQ(machine.driver->applied(), 10u);
  machine.Finish();
  EXPECT_EQ(machine.driver->applied(), 10u);
  EXPECT_FALSE(machine.driver->HasWork());
}

TEST(ApplyingInParts, ACopyGoesOnFromThePartThatIsOut) {
  Machine machine;
  machine.Lead();
  machine.Propose();
  machine.ProposeMember(2);
  machine.Propose();
  machine.Commit();
  machine.Start();
  machine.Finish();
  machine.Start();
  Machine copy(machine);
  EXPECT_EQ(copy.GetFingerprint(), machine.GetFingerprint());
  copy.Finish();
  EXPECT_NE(copy.GetFingerprint(), machine.GetFingerprint());
  machine.Finish();
  EXPECT_EQ(copy.GetFingerprint(), machine.GetFingerprint());
}

TEST(ApplyingInParts, BothPartsCanTakeTurnsWithWholeBatches) {
  Machine machine;
  machine.Lead();
  machine.Propose();
  machine.ProposeMember(2);
  machine.Propose();
  machine.Commit();
  machine.Start();
  EXPECT_THROW(machine.driver->ApplyNext(machine), Panic);
  machine.Finish();
  EXPECT_EQ(machine.Run(), Lines({"accepts 4", "apply 4", "apply 5"}));
}

TEST(ApplyingInParts, WhatIsNotThereCannotBeStartedOrFinished) {
  Machine machine;
  EXPECT_THROW(machine.Start(), Panic);
  EXPECT_THROW(machine.Finish(), Panic);
  machine.Lead();
  machine.Propose();
  machine.Commit();
  machine.Start();
  machine.Propose();
  machine.driver->Take(machine);
  machine.driver->Failed();
  EXPECT_FALSE(machine.driver->CanFinishApplying());
  EXPECT_FALSE(machine.driver->HasWork());
}

}  // namespace
}  // namespace raft
