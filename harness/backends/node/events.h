// Events: the notes, coverage goals and first violation of a run of nodes.
#pragma once

#include <fmt/format.h>

#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "harness/action/host.h"
#include "harness/backends/causes/table.h"
#include "invariants/keys/message_key.h"
#include "invariants/milestones.h"
#include "invariants/view.h"

namespace harness::node_sim {

// See invariants/node_invariants.cc.
inline constexpr std::string_view kCallsEndOnce = "calls_end_once";
using causes::kRefusalsHaveACause;
inline constexpr std::string_view kAnswersAreTrue = "answers_are_true";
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

// Notes after a violation are dropped, because they may result from it.
class Events {
 public:
  // Directs goals, notes and violations to the world whose action runs.
  void Attach(invariants::Milestones& goals, std::vector<std::string>& notes,
              ViolationFilter* filter = nullptr) {
    filter_ = filter;
    goals_ = &goals;
    notes_ = &notes;
  }

  void DropNotes() { notes_ = nullptr; }
  // False if a note would be dropped.
  bool takes_notes() const { return notes_ != nullptr && !ended_; }

  template <typename... Args>
  void Note(fmt::format_string<Args...> format, Args&&... args) {
    if (!takes_notes()) return;
    notes_->push_back(fmt::format(format, std::forward<Args>(args)...));
  }

  // As Note, about a call of the workload's state machine.
  template <typename... Args>
  void NoteCall(fmt::format_string<Args...> format, Args&&... args) {
    if (!takes_notes()) return;
    Note("{}{}", kMachineCallPrefix,
         fmt::format(format, std::forward<Args>(args)...));
  }

  // `key` names the kind of evidence. Campaign stores keep it.
  template <typename... Args>
  void Violate(std::string_view invariant, std::string_view key,
               fmt::format_string<Args...> format, Args&&... args) {
    Report(invariants::Violation{
        std::string(invariant),
        fmt::format(format, std::forward<Args>(args)...), std::string(key)});
  }

  void Panic(raft::NodeId node, std::string_view text) {
    Violate("no_panic", "panic: " + invariants::WithoutNumbers(text), "{}: {}",
            Name(node), text);
  }

  // A run of calls alone has no nodes.
  void SetCallsOnly(bool calls_only) { calls_only_ = calls_only; }
  // How evidence names the state machine of a node.
  std::string Name(raft::NodeId node) const {
    return calls_only_ ? "the instance" : fmt::format("node {}", node);
  }

  void Report(std::optional<invariants::Violation> violation) {
    if (!violation || ended_) return;
    violation_ = filter_ == nullptr ? violation : filter_->Pass(violation);
    // The oracle has one log, so it cannot follow replicas that have diverged.
    const std::string& name = violation->invariant;
    if (!violation_ &&
        (name == "state_machine_safety" || name == "only_calls_are_applied")) {
      filter_->SkipKnown(name, name + ": " + violation->key);
    }
    ended_ = violation_ || filter_->ended();
  }
  // Runs `check`. Returns the violation that it has reported, or null.
  template <typename Check>
  invariants::Violation* During(const Check& check) {
    const bool had_ended = ended_;
    check();
    return !had_ended && violation_ ? &*violation_ : nullptr;
  }
  // Drops all later notes and violations.
  void End() { ended_ = true; }

  void Reach(invariants::Milestone goal) { goals_->Add(goal); }

  // Also true after an ignored violation that ends the run.
  bool violated() const { return ended_; }
  const std::optional<invariants::Violation>& violation() const {
    return violation_;
  }

 private:
  invariants::Milestones* goals_ = nullptr;
  std::vector<std::string>* notes_ = nullptr;
  ViolationFilter* filter_ = nullptr;
  bool calls_only_ = false;
  bool ended_ = false;
  std::optional<invariants::Violation> violation_;
};

}  // namespace harness::node_sim
