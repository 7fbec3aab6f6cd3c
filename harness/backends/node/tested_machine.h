// TestedMachine: one instance of a workload's state machine. All calls of the
// simulator pass through it, and see the instance's clock.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "harness/backends/node/clock/wall_clock.h"
#include "harness/backends/node/workload.h"
#include "raft/base/error.h"
#include "raft/cluster/state_machine.h"

namespace harness::node_sim {

enum class Release : uint8_t { kCurrent, kPrevious };

bool HasPreviousRelease(const Workload& workload);
// Returns "current release" or "previous release".
std::string_view NameOf(Release release);
// Returns `name`, and the release too if the workload has two.
std::string WithRelease(const Workload& workload, std::string name,
                        Release release);

// What may differ between instances with the same calls. The default is that of
// a reference.
struct Environment {
  // A member's instances share one, which lasts across its restarts.
  std::shared_ptr<WallClock> clock = std::make_shared<WallClock>();
  Release release = Release::kCurrent;
};

class TestedMachine final : public raft::StateMachine {
 public:
  TestedMachine(std::unique_ptr<raft::StateMachine> inner,
                Environment environment)
      : inner_(std::move(inner)), environment_(std::move(environment)) {}
  ~TestedMachine() override;
  TestedMachine(const TestedMachine&) = delete;
  TestedMachine& operator=(const TestedMachine&) = delete;

  raft::Result<std::string> Apply(const raft::Entry& entry) override;
  bool Accepts(const raft::Entry& entry,
               const raft::ConfChangeV2& change) override;
  raft::Result<std::string> Changed(
      const raft::Entry& entry, const raft::MembershipChange& change) override;
  std::string Query(std::string_view query) override;
  Picture TakePicture() override;
  raft::Result<void> Restore(const raft::Snapshot& snapshot) override;
  raft::Result<void> RestoreFrom(const raft::Snapshot& head,
                                 raft::SnapshotSource& data) override;
  bool RestoresInPieces() const override { return inner_->RestoresInPieces(); }
  std::optional<raft::Index> DurableIndex() override;
  raft::Result<void> FlushState() override;
  std::optional<raft::StateDigest> CurrentStateDigest() override;
  // Calls the workload's `check`, if it has one. It may cast its argument, so
  // it never gets the previous release.
  CheckResult Check(const Workload& workload);

  Release release() const { return environment_.release; }
  // The workload's own object, which its functions may cast to its class.
  raft::StateMachine& inner() const { return *inner_; }

 private:
  WallClock::Call Enter(WallClock::Era era = WallClock::Era::kFuture) const {
    return WallClock::Call(*environment_.clock, era);
  }

  std::unique_ptr<raft::StateMachine> inner_;
  const Environment environment_;
};

// It may also own the disk of the state machine.
using MachinePtr = std::shared_ptr<TestedMachine>;

}  // namespace harness::node_sim
