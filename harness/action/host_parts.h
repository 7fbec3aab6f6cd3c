// The parts of a Host that only one backend has.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "harness/action/host.h"
#include "harness/action/timeline.h"
#include "harness/action/workload_counts.h"
#include "raft/transport/node_messages.h"

namespace raft {
class StateMachine;
}

namespace harness {

// A run with Capability::kCallsOnly.
struct CallsRun {
  Cluster cluster;
  std::vector<Action> actions;
};

// Of the running process of a threaded node.
struct CallCounts {
  uint64_t open = 0;
  // They have met their deadline, although no leader has changed and no link
  // was full.
  uint64_t undisturbed_timeouts = 0;
};

// Of the snapshots that travel in chunks.
struct ChunkCounts {
  uint64_t stored = 0;        // By any follower, each after the previous one.
  uint64_t per_snapshot = 0;  // Of the largest one that was sent.
};

// Of one file site (named/file_sites.h).
struct SiteCounts {
  uint64_t calls = 0;
  uint64_t struck = 0;  // By a fault that was aimed at the site.
};
// By site. Only sites with calls are listed.
using FileSiteCounts = std::map<uint64_t, SiteCounts>;

// What a user's state machine has returned in one run.
struct ReturnedResults {
  WorkloadCounts counts;
  // Of each command and query, as the reference returns it, in order.
  std::vector<uint32_t> digests;
  // The position there of the first one that the violation names.
  size_t first_named = SIZE_MAX;
};

// An input is `NAME:BYTES`.
inline std::string_view NameOfInput(std::string_view input) {
  return input.substr(0, input.find(':'));
}
// Ends the name of a request whose generator has looked at an earlier result.
inline constexpr std::string_view kAfterAResult = " after a result";

// Of threaded nodes with a workload (Capability::kWorkload).
class WorkloadHost : public Host {
 public:
  // Returns the entry as the viewer shows it, with a text as its data.
  virtual raft::Entry Shown(const raft::Entry& entry) const = 0;
  // The network has only a label of each message.
  virtual raft::MessageKind KindOf(const raft::Message& label) const = 0;
  // A hash of the history that sent the message.
  virtual uint64_t OriginOf(const raft::Message& label) const = 0;
  // What a trace of the run so far stores as SubjectSettings::inputs.
  virtual std::vector<std::string> Inputs() const = 0;
  // Adds those that an isolated child has used in the action in which it died.
  virtual void KeepFatalInputs(std::vector<std::string> inputs) = 0;
  // The workload's text for the request of that action. May be empty.
  virtual std::string_view fatal_request() const = 0;
  // How many requests a user's generator has drawn, because the cluster's
  // inputs lack them.
  virtual uint64_t drawn() const = 0;
  // Returns the `index` of a call that sends `bytes` instead of a draw.
  virtual uint64_t AddRequest(std::string_view bytes) = 0;
  virtual std::string ResponseTo(uint64_t command) const = 0;
  // Null while the node is down. REQUIRES: no other copy of the world has
  // continued.
  virtual raft::StateMachine* MachineOf(raft::NodeId id) const = 0;
  // The node's election timeout in ticks if it has accepted a read that has not
  // ended. Otherwise 0. REQUIRES: the same.
  virtual uint64_t TimeoutIfReading(raft::NodeId id) const = 0;
  // REQUIRES for both: the same.
  virtual CallCounts CountCalls(raft::NodeId id) const = 0;
  // True if the member has a directory id that the committed log lacks.
  virtual bool LacksPublishedId(raft::NodeId id) const = 0;
  // True if the node's disk has less room than the log part of the reserve and
  // the margin need (docs/operations.md). REQUIRES: the same.
  virtual bool LacksSpace(raft::NodeId id) const = 0;
  // True if a client can send the write again without applying it twice.
  // REQUIRES: the same.
  virtual bool MayRepeat(uint64_t command) const = 0;
  // Null for the library's own workloads. REQUIRES: the same.
  virtual const ReturnedResults* results() const = 0;
  virtual ChunkCounts chunks() const = 0;
  // The membership after the last change that has returned with the promise
  // that its quorum suffices. Null without one, or if a log has had a later
  // change.
  virtual const raft::ConfState* promised_members() const = 0;
  // True if the run's disks may stay full, and its nodes then refuse writes.
  virtual bool RefusesOnFullDisks() const = 0;
  // Of all nodes together. REQUIRES: no other copy of the world has continued.
  virtual FileSiteCounts file_sites() const = 0;
  // After a violation: runs that may repeat it without a cluster.
  virtual std::vector<CallsRun> AsCalls() const = 0;
};

// Of whole servers (Capability::kVirtualTime).
class VirtualTimeHost : public Host {
 public:
  virtual Timeline timeline() const = 0;
  virtual std::vector<Measurement> measurements() const = 0;
};

// These return null for another backend.
inline const WorkloadHost* WorkloadOf(const World& world) {
  return dynamic_cast<const WorkloadHost*>(world.host.get());
}
inline const VirtualTimeHost* VirtualTimeOf(const World& world) {
  return dynamic_cast<const VirtualTimeHost*>(world.host.get());
}

// Empty without a workload.
inline std::vector<std::string> InputsOf(const World& world) {
  const WorkloadHost* const host = WorkloadOf(world);
  return host == nullptr ? std::vector<std::string>() : host->Inputs();
}

// Empty except for threaded nodes.
inline FileSiteCounts FileSitesOf(const World& world) {
  const WorkloadHost* const host = WorkloadOf(world);
  return host == nullptr ? FileSiteCounts() : host->file_sites();
}

// Null except for threaded nodes.
inline const raft::ConfState* PromisedMembersOf(const World& world) {
  const WorkloadHost* const host = WorkloadOf(world);
  return host == nullptr ? nullptr : host->promised_members();
}

// Null without a user's state machine.
inline const ReturnedResults* ResultsOf(const World& world) {
  return world.can(Capability::kWorkload) && WorkloadOf(world) != nullptr
             ? WorkloadOf(world)->results()
             : nullptr;
}

// Only the threaded node has messages of its own.
inline raft::MessageKind KindOfLabel(const World& world,
                                     const raft::Message& label) {
  const WorkloadHost* const host = WorkloadOf(world);
  return host == nullptr ? raft::MessageKind::kCore : host->KindOf(label);
}

}  // namespace harness
