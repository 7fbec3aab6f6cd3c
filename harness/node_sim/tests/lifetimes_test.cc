// An argument of a state machine lives only as long as on a real node.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstdint>
#include <deque>
#include <memory>
#include <string>
#include <string_view>

#include "harness/node_sim/simulation.h"
#include "raft/base/block_pool.h"
#include "raft/base/payload.h"
#include "raft/cluster/state_machine.h"

namespace harness {
namespace {

enum class Keeps : uint8_t {
  kPayloads,  // The only correct one.
  kViewOfEntry,
  kViewOfReleasedPayload,
  kPointerToEntry,
  kViewOfContext,
  kViewOfQuery,
  kViewOfSnapshot,
  kViewOfPiece,
  kViewInPicture,
};

// Each command returns the one before it.
class Echo final : public raft::StateMachine {
 public:
  explicit Echo(Keeps keeps) : keeps_(keeps) {}

  raft::Result<std::string> Apply(const raft::Entry& entry) override {
    std::string before(entry_ != nullptr ? entry_->data.view() : last_);
    if (keeps_ == Keeps::kViewOfContext) before += context_;
    Keep(entry.data, Keeps::kViewOfEntry);
    saved_ = keeps_ == Keeps::kViewInPicture ? entry.data.view() : last_;
    if (keeps_ == Keeps::kPointerToEntry) entry_ = &entry;
    return before;
  }
  raft::Result<std::string> Changed(
      const raft::Entry&, const raft::MembershipChange& change) override {
    context_ = change.change.context.view();
    return "";
  }
  std::string Query(std::string_view query) override {
    if (keeps_ == Keeps::kViewOfQuery && query_.empty()) query_ = query;
    if (keeps_ == Keeps::kViewOfReleasedPayload) payloads_.clear();
    return std::string(query_.empty() ? query : query_);
  }
  Picture TakePicture() override {
    return Bytes([bytes = std::string(saved_)] { return bytes; });
  }
  raft::Result<void> Restore(const raft::Snapshot& from) override {
    Keep(from.data, Keeps::kViewOfSnapshot);
    saved_ = last_;
    entry_ = nullptr;
    return {};
  }
  raft::Result<void> RestoreFrom(const raft::Snapshot& head,
                                 raft::SnapshotSource& data) override {
    if (keeps_ != Keeps::kViewOfPiece)
      return StateMachine::RestoreFrom(head, data);
    saved_ = last_ = data.Next().value();  // It has the whole command.
    return {};
  }

 private:
  void Keep(const raft::Payload& bytes, Keeps bug) {
    if (keeps_ == Keeps::kViewInPicture) {
      last_ = payloads_.emplace_back(bytes.view()).view();
      return;
    }
    if (keeps_ != bug) payloads_.push_back(bytes);
    last_ = bytes.view();
  }

  const Keeps keeps_;
  std::deque<raft::Payload> payloads_;
  std::string_view last_;
  std::string_view saved_;
  std::string_view context_;
  std::string_view query_;
  const raft::Entry* entry_ = nullptr;
};

SimulationResult SimulateEcho(Keeps keeps, SimulationOptions options) {
  options.out = testing::TempDir();
  return Simulate(
      {.make = [keeps] { return std::make_unique<Echo>(keeps); },
       .command = [](Draw& draw) { return std::to_string(draw.Below(100)); },
       .query = [](Draw&) { return "ping"; }},
      options);
}

TEST(Lifetimes, AStateMachineMayKeepPayloads) {
  EXPECT_TRUE(SimulateEcho(Keeps::kPayloads, {.runs = 20}));
  // This has the longest run of calls.
  EXPECT_TRUE(SimulateEcho(Keeps::kPayloads, {.seed = 64, .runs = 1}));
}

void ExpectKeptView(Keeps keeps, const std::string& only) {
  SCOPED_TRACE(static_cast<int>(keeps));
  SimulationOptions options = {.only = only};
  if (raft::PoolBytesMax() == 0) {  // AddressSanitizer reports it first.
    options.minimize_seconds = 1e-9;
    EXPECT_THAT(SimulateEcho(keeps, options).evidence,
                testing::HasSubstr("heap-use-after-free"));
    return;
  }
  EXPECT_THAT(SimulateEcho(keeps, options).evidence,
              testing::HasSubstr("Cause: the state machine keeps a view"));
}

TEST(Lifetimes, EachKeptViewIsFoundAndNamed) {
  using enum Keeps;
  for (const Keeps keeps :
       {kViewOfEntry, kViewOfReleasedPayload, kPointerToEntry, kViewOfContext,
        kViewOfQuery, kViewOfSnapshot, kViewOfPiece, kViewInPicture}) {
    ExpectKeptView(keeps, "calls");
  }
  ExpectKeptView(kViewOfEntry, "clusters");
}

}  // namespace
}  // namespace harness
