// Events: what happened during one request to the simulated nodes.
#pragma once

#include <fmt/format.h>

#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "harness/subject/protocol/protocol.h"
#include "invariants/milestones.h"

namespace harness::node_sim {

// See invariants/node_invariants.cc. A check that reports under the name of one
// of the library's invariants needs an entry in harness/subject/rules.cc.
inline constexpr std::string_view kCallsEndOnce = "calls_end_once";
inline constexpr std::string_view kFailuresStopTheNode =
    "failures_stop_the_node";
inline constexpr std::string_view kLostMembersStop = "lost_members_stop";
inline constexpr std::string_view kForeignPeersAreRefused =
    "foreign_peers_are_refused";
inline constexpr std::string_view kResourcesAreBounded =
    "resources_are_bounded";
inline constexpr std::string_view kSnapshotsMatchTheLog =
    "snapshots_match_the_log";
inline constexpr std::string_view kThreadingContract = "threading_contract";
inline constexpr std::string_view kReplicasMatchReference =
    "replicas_match_reference";
inline constexpr std::string_view kWorkloadCheck = "workload_check";
inline constexpr std::string_view kNoMachineFailure = "no_machine_failure";

class Events {
 public:
  using Event = subject::Event;

  // Events after a violation are dropped, because they may result from it.
  void Add(Event event) {
    if (!violated_) events_.push_back(std::move(event));
  }

  template <typename... Args>
  void Note(fmt::format_string<Args...> format, Args&&... args) {
    Add({.kind = Event::Kind::kNote,
         .text = fmt::format(format, std::forward<Args>(args)...)});
  }

  // As Note, about a call of the workload's state machine.
  template <typename... Args>
  void NoteCall(fmt::format_string<Args...> format, Args&&... args) {
    Note("{}{}", subject::kMachineCallPrefix,
         fmt::format(format, std::forward<Args>(args)...));
  }

  // As NoteCall, without an effect on the fingerprints.
  void NoteUnhashedCall(std::string_view text) {
    Add({.kind = Event::Kind::kNote,
         .text = fmt::format("{}{}", subject::kMachineCallPrefix, text),
         .hashed = false});
  }

  // `key` names the kind of evidence. Campaign stores keep it.
  template <typename... Args>
  void Violate(std::string_view invariant, std::string_view key,
               fmt::format_string<Args...> format, Args&&... args) {
    Add({.kind = Event::Kind::kViolation,
         .text = fmt::format(format, std::forward<Args>(args)...),
         .invariant = std::string(invariant),
         .key = std::string(key)});
    violated_ = true;
  }

  void Panic(std::string text) {
    Add({.kind = Event::Kind::kPanic, .text = std::move(text)});
    violated_ = true;
  }

  void Reach(invariants::Milestone goal) { goals_.push_back(goal); }
  std::vector<invariants::Milestone> TakeGoals() {
    return std::exchange(goals_, {});
  }

  bool violated() const { return violated_; }
  std::vector<Event> Take() {
    violated_ = false;
    return std::exchange(events_, {});
  }

 private:
  std::vector<Event> events_;
  std::vector<invariants::Milestone> goals_;
  bool violated_ = false;
};

}  // namespace harness::node_sim
