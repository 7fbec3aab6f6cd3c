// Stall: where a subject is stuck when its liveness phase fails.
//
// The result extends the key of the violation, so that bugs with one symptom
// get different signatures. It describes the second half of the phase and not
// its last moment, and holds no ids, terms or counts: one bug must have few
// signatures. Campaign stores keep them, so the words must never change.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "harness/action/action.h"
#include "harness/action/host.h"
#include "harness/action/liveness/rounds.h"
#include "invariants/ghost.h"
#include "raft/types.h"

namespace harness::subject {

class Stall final : public StallWatch {
 public:
  // `rounds` runs the phase, and must outlive this.
  explicit Stall(const Rounds& rounds);

  void Observe(const Action& action) override;
  // Returns a symptom and its details, separated by dots. That is `symptom`,
  // the key of the failed phase, unless chance decides among several.
  std::string Key(std::string_view symptom) const override;

 private:
  enum class Kind : uint8_t {
    kVoteRequest,
    kVoteRefusal,
    kVoteGrant,
    kSnapshot,
    kRejection,
    kAppend,
    kOther,
  };
  static constexpr size_t kKinds = static_cast<size_t>(Kind::kOther) + 1;
  // When something last happened. Action 0: never.
  struct Moment {
    uint64_t round = 0;
    uint64_t action = 0;
  };
  using Link = std::array<Moment, kKinds>;  // The last delivery of each kind.

  static Kind KindOf(const raft::Message& message);
  size_t LinkOf(raft::NodeId from, raft::NodeId to) const;
  bool IsRecent(Moment moment) const;
  bool Delivered(Kind kind, raft::NodeId from, raft::NodeId to) const;
  bool DeliveredAnywhere(Kind kind) const;

  std::string_view Storm() const;
  std::string_view Election() const;
  std::string_view Exchange(raft::NodeId peer) const;
  std::string Uncommitted() const;
  std::string Write() const;
  std::string Member(raft::NodeId id) const;

  const Rounds& rounds_;
  const World& world_;
  Moment now_;
  std::vector<Link> links_;
  invariants::Ghost::Leader leader_;
  Moment leader_changed_;
  raft::Term highest_term_ = 0;
  Moment term_rose_;
  Moment campaigned_;  // A node was a candidate or a pre-candidate.
};

}  // namespace harness::subject
