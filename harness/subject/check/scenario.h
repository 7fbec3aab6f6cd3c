// Scenario: a cluster of a subject that `check-subject` steers step by step.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "harness/action/apply.h"
#include "harness/action/liveness/core.h"
#include "harness/action/liveness/rounds.h"
#include "harness/backends/subject/protocol/protocol.h"
#include "harness/backends/subject/subject_backend.h"
#include "harness/world/world.h"

namespace harness::subject {

// After the first failure, all steps do nothing. A scenario can therefore be
// written as a plain list of steps.
class Scenario final : private Doer {
 public:
  // Starts the nodes. `backend` must outlive this.
  Scenario(SubjectBackend& backend, const Cluster& cluster);
  Scenario(const Scenario&) = delete;
  Scenario& operator=(const Scenario&) = delete;

  const World& world() const { return world_; }
  // Empty so far as all is well. Otherwise several lines.
  const std::string& failure() const { return failure_; }
  // The node that last led. Some node if there was none.
  raft::NodeId leader() const { return leader_; }
  // Another one of the first two nodes.
  raft::NodeId follower() const { return leader_ == 1 ? 2 : 1; }
  // True if some reply so far has an event for which `matches` is true.
  bool Saw(const std::function<bool(const Event&)>& matches) const;

  // Applies an action, and all that follows without time passing.
  void Do(const Action& action);
  void Require(bool holds, std::string_view otherwise);
  // Lets time pass until `done`. Calls `nudge`, if given, at once and after
  // each election timeout. Fails with `otherwise` after 40 election timeouts.
  void Await(std::string_view otherwise, const std::function<bool()>& done,
             const std::function<void()>& nudge = nullptr);
  // Waits for a leader other than `old`.
  void Elect(raft::NodeId old = raft::kNone);
  // Sends a kPropose or a kRead to the leader, and waits for the response.
  void Operate(Verb verb = Verb::kPropose);
  // Waits until `node` (kNone: each initial voter) has the leader's list.
  void CatchUp(raft::NodeId node = raft::kNone);

 private:
  // Ends the rounds with an empty violation after any failure.
  std::optional<invariants::Violation> Apply(World& world,
                                             const Action& action) override;

  SubjectBackend& backend_;
  World world_;
  Applier applier_;
  const Outside healthy_;
  const SettleWatch unwatched_;
  Rounds rounds_{world_, healthy_, *this, unwatched_};
  raft::NodeId leader_ = 1;
  std::string failure_;
};

}  // namespace harness::subject
