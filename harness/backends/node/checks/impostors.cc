#include "harness/backends/node/checks/impostors.h"

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <utility>

#include "harness/backends/node/events.h"
#include "harness/backends/node/node_disk.h"
#include "harness/backends/node/settings.h"
#include "raft/base/check.h"
#include "raft/base/error.h"
#include "raft/base/payload.h"
#include "raft/cluster/node/durable_state.h"
#include "raft/cluster/node/node_options.h"
#include "raft/cluster/state_machine.h"
#include "raft/transport/peer_identity.h"

namespace harness::node_sim {
namespace {

// Higher than any term of a run, so that a running node would grant the vote.
constexpr raft::Term kHighTerm = raft::Term{1} << 40U;

// The workload's state machine could not read the wrapped commands in a backup.
class InertMachine : public raft::StateMachine {
 public:
  raft::Result<std::string> Apply(const raft::Entry& /*entry*/) override {
    return {};
  }
  raft::Result<std::string> Changed(
      const raft::Entry& /*entry*/,
      const raft::MembershipChange& /*change*/) override {
    return {};
  }
  std::string Query(std::string_view /*question*/) override { return {}; }
  Picture TakePicture() override {
    return []() -> raft::Result<std::string> { return "inert"; };
  }
  raft::Result<void> Restore(const raft::Snapshot& /*snapshot*/) override {
    return {};
  }
};

// A state on disk that has nothing but its index.
class IndexMachine final : public InertMachine {
 public:
  IndexMachine(RunState& run, raft::Index index) : run_(run), index_(index) {}

  raft::Result<std::string> Apply(const raft::Entry& entry) override {
    if (HasAllThrough(entry.index - 1)) index_ = entry.index;
    return {};
  }
  bool Accepts(const raft::Entry& entry,
               const raft::ConfChangeV2& /*change*/) override {
    return !run_.accepted.contains(entry.index) || run_.accepted[entry.index];
  }
  raft::Result<std::string> Changed(
      const raft::Entry& entry,
      const raft::MembershipChange& /*change*/) override {
    return Apply(entry);
  }
  raft::Result<void> Restore(const raft::Snapshot& snapshot) override {
    if (snapshot.data.view() != raft::kCheckpointData) index_ = snapshot.index;
    return {};
  }
  std::optional<raft::Index> DurableIndex() override { return index_; }

  bool HasAllThrough(raft::Index index) const {
    return run_.oracle.PositionAt(index_) >= run_.oracle.PositionAt(index);
  }

 private:
  RunState& run_;
  raft::Index index_;
};

class Impostor {
 public:
  Impostor(RunState& run, raft::NodeId id, SimFileSystem files,
           uint64_t cluster = 0)
      : run_(run),
        options_(NodeOptionsOf(run.settings, id)),
        cluster_(cluster),
        disk_(std::move(files)) {}

  raft::NodeOptions& options() { return options_; }
  Process& process() { return *process_; }

  raft::Result<void> TryStart() {
    process_.reset();

    process_ = std::make_unique<Process>(disk_, ++starts_, cluster_);
    Process::OpenLog open_log;
    if (run_.has_volatile_logs())
      open_log = [](raft::Executor&) { return NewVolatileLog(); };
    raft::Result<void> started = process_->Launch(
        options_, DiskOptionsOf(run_.settings), machine_, open_log);
    if (started) process_->Drain();
    return started;
  }

  void Start() {
    const raft::Result<void> started = TryStart();
    RAFT_CHECK(started.has_value(), "a copy of node {} cannot start: {}",
               options_.config.id, started.error().Text());
  }

  // Checks that `evidence` stops it, and that a durable log keeps it stopped.
  void ExpectStop(const Packet& evidence, std::string_view loss) {
    const raft::NodeId id = options_.config.id;
    process_->sent().clear();
    process_->Receive(evidence);
    process_->executor().Advance(kTickLength);
    process_->FireTimer();
    process_->Drain();
    process_->Receive(VoteRequest(evidence.sender));
    process_->Drain();
    for (const Packet& packet : process_->sent()) {
      const raft::MessageType type = packet.message.type;
      if (type != raft::MessageType::kVoteResp &&
          type != raft::MessageType::kAppResp) {
        continue;
      }
      run_.events.Violate(kLostMembersStop, "responds",
                          "node {} still responds after a message showed that "
                          "its directory was {}",
                          id, loss);
    }
    if (process_->failures().empty()) {
      run_.events.Violate(kLostMembersStop, "keeps_running",
                          "node {} keeps running after a message showed that "
                          "its directory was {}",
                          id, loss);
    }
    (void)process_->Exit();
    if (!run_.has_volatile_logs() && TryStart()) {
      run_.events.Violate(kLostMembersStop, "restarts",
                          "node {} starts again after a message showed that "
                          "its directory was {}",
                          id, loss);
    }
  }

 private:
  // From a peer that has no record of this member's directory.
  Packet VoteRequest(raft::PeerIdentity sender) const {
    sender.receiver_directory = 0;
    Packet packet = {.message = {}, .sender = sender};
    packet.message.type = raft::MessageType::kVote;
    packet.message.from = sender.from;
    packet.message.to = options_.config.id;
    packet.message.term = kHighTerm;
    packet.message.log_term = kHighTerm - 1;
    packet.message.index = kHighTerm;
    return packet;
  }

  RunState& run_;
  raft::NodeOptions options_;
  const uint64_t cluster_;
  uint64_t starts_ = 0;
  NodeDisk disk_;
  InertMachine machine_;
  std::unique_ptr<Process> process_;
};

Packet Heartbeat(const raft::PeerIdentity& sender) {
  Packet packet = {.message = {}, .sender = sender};
  packet.message.type = raft::MessageType::kHeartbeat;
  packet.message.from = sender.from;
  packet.message.to = sender.to;
  packet.message.term = kHighTerm;
  return packet;
}

}  // namespace

bool TestWipedMember(RunState& run, raft::NodeId id, Process& peer) {
  const raft::PeerIdentity known = peer.IdentityFor(id);
  if (known.receiver_directory == 0) return false;
  run.events.Note(
      "A copy of node {} starts with an empty directory and meets node {}.", id,
      known.from);
  Impostor impostor(run, id, SimFileSystem());
  impostor.Start();
  Packet response = Heartbeat(impostor.process().IdentityFor(known.from));
  response.message.type = raft::MessageType::kHeartbeatResp;
  if (peer.Admits(response)) {
    run.events.Violate(kLostMembersStop, "accepted",
                       "node {} knows the directory of node {}, but accepts a "
                       "message from an empty one",
                       known.from, id);
  }
  impostor.ExpectStop(Heartbeat(known), "wiped");
  return true;
}

bool TestRolledBackMember(RunState& run, raft::NodeId id,
                          const SimFileSystem& backup,
                          const Packet& heartbeat) {
  Impostor impostor(run, id, backup);
  impostor.Start();
  Process& process = impostor.process();
  if (heartbeat.message.commit <= process.log().LastIndex() ||
      heartbeat.message.term < process.node().GetGlance().term ||
      !process.Admits(heartbeat)) {
    return false;
  }
  run.events.Note(
      "A copy of node {} starts from a backup whose log ends at index {}, and "
      "receives a heartbeat with the commit index {}.",
      id, process.log().LastIndex(), heartbeat.message.commit);
  impostor.ExpectStop(heartbeat, "replaced by an older copy");
  return true;
}

bool TestOlderState(RunState& run, raft::NodeId id, SimFileSystem files,
                    size_t position) {
  const raft::Index index =
      position == 0 ? 0 : run.oracle.log()[position - 1].entry.index;
  run.events.Note("A copy of node {} starts with its state of index {}.", id,
                  index);
  IndexMachine machine(run, index);
  NodeDisk disk(std::move(files));
  Process process(disk, id);
  const raft::Result<void> started = process.Launch(
      NodeOptionsOf(run.settings, id), DiskOptionsOf(run.settings), machine);
  if (!started) {
    run.events.Note("It refuses: {}.", started.error().Text());
    if (index <= disk.NewestSnapshot()) {
      run.events.Reach(invariants::Milestone::kOlderStateRefused);
    } else {
      run.events.Panic(
          id, fmt::format("a copy cannot start: {}", started.error().Text()));
    }
    return true;
  }
  process.Drain();
  const raft::Index applied = process.node().GetGlance().applied;
  if (!machine.HasAllThrough(applied)) {
    run.events.Violate(
        kLostMembersStop, "older_state",
        "node {} starts with a state of index {} and reports index "
        "{} as applied, but the state lacks entries in between",
        id, index, applied);
  }
  return true;
}

bool TestForeignMember(RunState& run, raft::NodeId id, Process& peer,
                       bool other_members) {
  const raft::PeerIdentity own = peer.IdentityFor(id);
  if (own.version == 0 || own.joining || own.founders == 0) return false;
  Impostor impostor(run, id, SimFileSystem(), other_members ? 0 : 1);
  raft::NodeOptions& options = impostor.options();
  options.founders = NodeOptionsOf(run.settings, 1).founders;
  if (other_members) {
    options.founders.front().context = raft::Payload("elsewhere");
  } else {
    options.identity = raft::IdentityMode::kChecked;
  }
  run.events.Note("Node {} of another cluster sends a heartbeat to node {}.",
                  id, own.from);
  impostor.Start();
  if (peer.Admits(Heartbeat(impostor.process().IdentityFor(own.from)))) {
    run.events.Violate(kForeignPeersAreRefused,
                       other_members ? "other_members" : "other_cluster_id",
                       "node {} accepts a heartbeat from a cluster with {}",
                       own.from,
                       other_members ? "other initial members" : "another id");
  }
  return true;
}

}  // namespace harness::node_sim
