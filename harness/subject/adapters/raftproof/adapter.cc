// The adapter for this project's library. It is the control of the subject
// protocol: a violation here is a fault of the harness, unless a mutant is
// linked in.
#include <algorithm>
#include <array>
#include <cstdint>
#include <cstring>
#include <exception>
#include <memory>
#include <set>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "harness/subject/kits/c/raftproof_kit.h"
#include "raft/base/check.h"
#include "raft/base/error.h"
#include "raft/base/fingerprint.h"
#include "raft/base/payload.h"
#include "raft/confchange/founding.h"
#include "raft/core/config.h"
#include "raft/driver.h"
#include "raft/raw_node.h"
#include "raft/storage/memory_storage.h"
#include "raft/types.h"
#include "raft/wire/codec.h"

namespace {

using raft::Message;
using Type = raft::MessageType;

constexpr char kHello[] = R"({"name":"raftproof","network":"datagrams",
  "applies":"at_most_once",
  "can":["log","disk","read","compact","change","learners","transfer"],
  "options":{"io":[0,1,2],"pre_vote":[0,1],"check_quorum":[0,1],
    "small_messages":[0,1],"batching":[0,1],"step_down_on_removal":[0,1]}})";

// The option `io`: the node blocks in fsync, takes input meanwhile, or also has
// several writes in flight.
enum Io { kBlocking, kOneWrite, kAsync };

// Commands, read contexts and snapshots are arrays of 64-bit words.
raft::Payload Pack(const std::vector<uint64_t>& words) {
  return raft::Payload({reinterpret_cast<const char*>(words.data()),
                        words.size() * sizeof(uint64_t)});
}

uint64_t Word(const raft::Payload& payload, size_t index) {
  uint64_t word = 0;
  std::memcpy(&word, payload.view().data() + index * sizeof word, sizeof word);
  return word;
}

// Returns the client's command in `entry`, or the kit's code for its type.
int64_t CommandOf(const raft::Entry& entry) {
  if (entry.type != raft::EntryType::kNormal) return kKitMembership;
  if (entry.data.empty()) return kKitNoCommand;
  return static_cast<int64_t>(Word(entry.data, 0));
}

Message Decode(KitBytes bytes) {
  return raft::wire::DecodeMessage({bytes.data, bytes.size}).value();
}

KitLabels LabelsOf(const Message& message) {
  // In the order of MessageType.
  static constexpr std::array<const char*, raft::kMessageTypes> kKinds = {
      nullptr, nullptr,      nullptr,    "append",        "append_reply",
      "vote",  "vote_reply", "snapshot", "heartbeat",     "heartbeat_reply",
      nullptr, nullptr,      nullptr,    nullptr,         "timeout_now",
      "read",  "read_reply", "pre_vote", "pre_vote_reply"};
  KitLabels labels{kKinds[static_cast<size_t>(message.type)], message.term,
                   message.index, 0, message.reject};
  if (message.snapshot) labels.index = labels.last = message.snapshot->index;
  if (message.type == Type::kApp) {
    labels.last = message.index + message.entries.size();
  }
  return labels;
}

raft::Config ConfigOf(const KitRequest& start) {
  raft::Config config = raft::Config::Recommended(start.node);
  config.election_tick = KitSettings()->election_tick;
  config.heartbeat_tick = KitSettings()->heartbeat_tick;
  config.jitter_seed = start.seed;
  config.async_storage_writes = KitOption("io") == kAsync;
  config.pre_vote = KitOption("pre_vote") != 0;
  config.check_quorum = KitOption("check_quorum") != 0;
  config.step_down_on_removal = KitOption("step_down_on_removal") != 0;
  config.batch_appends = KitOption("batching") != 0;
  config.merge_acknowledgements = config.batch_appends;
  if (KitOption("small_messages") != 0) config.max_size_per_message = 1;
  return config;
}

// One node from its start until it crashes. Each disk record is a Message.
class Node : public raft::Effects {
 public:
  explicit Node(const KitRequest& start) : driver_(Recover(start)) {}

  void Handle(const KitRequest& request) {
    raft::RawNode& node = driver_.node();
    if (request.kind == kKitTick) Tick();
    if (request.kind == kKitFlushed) driver_.Synced(*this);
    if (request.kind == kKitTransfer) node.TransferLeader(request.peer);
    if (request.kind == kKitCompact) Compact(request.keep);
    if (request.kind == kKitChange) Change(request);
    if (request.kind == kKitDeliver) {
      const auto stepped = node.Step(Decode(request.data));
      if (!stepped && stepped.error().code == raft::ErrorCode::kImpossible) {
        KitPanic(std::string(stepped.error().Text()).c_str());
      }
    } else if (request.kind == kKitRead) {
      open_calls_.insert(request.call);
      node.ReadIndex(Pack({request.call}));
    } else if (request.kind == kKitCall) {
      open_calls_.insert(request.call);
      if (!node.Propose(Pack({request.command, request.call}))) {
        KitRefuse(request.call);
      }
    }
    while (Work()) {
    }
    Report(node.core());
    if (KitSettings()->wants_state_hash) KitReportStateHash(StateHash());
  }

  raft::Result<void> Write(const raft::SnapshotPtr& snapshot,
                           std::span<const raft::Entry> entries,
                           const raft::HardState* state, bool waits) override {
    if (snapshot) Store({.type = Type::kSnap, .snapshot = snapshot});
    for (const raft::Entry& entry : entries) {
      Store({.type = Type::kApp, .entries = {entry}});
    }
    if (state != nullptr) {
      Store({.type = Type::kVote,
             .term = state->term,
             .commit = state->commit,
             .vote = state->vote});
    }
    if (waits) blocks_ ? KitSync() : KitFlush();
    return {};
  }

  void Send(Message&& message) override {
    const std::string bytes = raft::wire::Encode(message);
    KitSend(message.to, bytes.data(), bytes.size(), LabelsOf(message));
    if (message.type == Type::kSnap) sent_snapshots_.push_back(message.to);
  }

  void Apply(const raft::Entry& entry) override {
    if (CommandOf(entry) <= 0) return;
    KitApply(commands_.emplace_back(Word(entry.data, 0)));
    Answer(Word(entry.data, 1));
  }

  void Install(const raft::Snapshot& snapshot) override {
    commands_.clear();
    for (size_t i = 0; i < snapshot.data.size() / sizeof(uint64_t); ++i) {
      commands_.push_back(Word(snapshot.data, i));
    }
    KitRestore(commands_.data(), commands_.size());
  }

  void Read(const raft::Payload& context) override { Answer(Word(context, 0)); }
  bool Accepts(const raft::Entry&, const raft::ConfChangeV2&) override {
    return true;
  }
  void ChangeFailed(const raft::Entry&, const raft::Error&) override {}

 private:
  raft::RawNode Recover(const KitRequest& start) {
    std::vector<raft::ConfChange> voters;
    voters.reserve(KitSettings()->voter_count);
    for (size_t i = 0; i < KitSettings()->voter_count; ++i) {
      voters.push_back({.node_id = KitSettings()->voters[i]});
    }
    if (std::ranges::count(voters, start.node, &raft::ConfChange::node_id)) {
      storage_.Append(raft::FoundingEntries(voters));
      storage_.SetHardState({.term = 1, .commit = voters.size()});
    }
    for (size_t i = 0; i < start.disk_count; ++i) Load(Decode(start.disk[i]));
    storage_.SetHardState(RepairedHardState(storage_.hard_state(), storage_));
    raft::Config config = ConfigOf(start);
    config.applied = storage_.snapshot_index();
    if (config.applied > 0) Node::Install(*storage_.Snapshot().value());
    auto node = raft::RawNode::Create(config, storage_);
    RAFT_CHECK(node.has_value(), "cannot start node {}: {}", start.node,
               node.error().Text());
    return *std::move(node);
  }

  void Store(const Message& record) {
    const std::string bytes = raft::wire::Encode(record);
    KitWrite(bytes.data(), bytes.size());
    Load(record);
  }

  void Load(const Message& record) {
    if (KitSettings()->wants_state_hash) {
      records_.AddBytes(raft::wire::Encode(record));
    }
    if (record.type == Type::kApp) {
      storage_.Append(record.entries);
    } else if (record.type == Type::kVote) {
      storage_.SetHardState({record.term, record.vote, record.commit});
    } else if (record.type == Type::kSnap) {
      storage_.ApplySnapshot(record.snapshot).value();
    } else {  // The node's own snapshot, and the last index to discard.
      const raft::Snapshot& own = *record.snapshot;
      storage_.CreateSnapshot(own.index, own.conf_state, own.data).value();
      if (record.index >= storage_.FirstIndex()) {
        storage_.Compact(record.index).value();
      }
    }
  }

  void Compact(uint64_t keep) {
    const raft::Index applied = driver_.applied();
    if (applied <= storage_.snapshot_index()) return;
    const raft::Snapshot own{Pack(commands_), driver_.conf_state(), applied};
    Store({.index = applied - std::min(applied, keep),
           .snapshot = std::make_shared<const raft::Snapshot>(own)});
  }

  // Only a leader proposes: a forwarded change could arrive twice or late, and
  // add a removed node again.
  void Change(const KitRequest& request) {
    using enum raft::ConfChangeType;
    constexpr std::array kTypes = {kAddNode, kAddLearnerNode, kRemoveNode};
    if (driver_.node().core().role() != raft::Role::kLeader) return;
    (void)driver_.node().ProposeConfChange(
        raft::ConfChange{.type = kTypes[request.how], .node_id = request.peer});
  }

  // Sending a snapshot takes a tick. If it took no time, a leader would resend
  // a snapshot that its peer ignores without any pause.
  void Tick() {
    for (const raft::NodeId peer : std::exchange(sent_snapshots_, {})) {
      driver_.node().ReportSnapshot(peer, raft::SnapshotStatus::kFinished);
    }
    driver_.node().Tick();
  }

  // Does one piece of work. Returns false if there is none.
  bool Work() {
    if (driver_.CanTake()) {
      driver_.Take(*this);
    } else if (blocks_ && driver_.CanSync()) {
      driver_.Synced(*this);
    } else if (driver_.CanApply()) {
      driver_.ApplyNext(*this);
    } else if (driver_.CanHear()) {
      driver_.Hear();
    } else {
      return false;
    }
    return true;
  }

  void Answer(uint64_t call) {
    if (open_calls_.erase(call) > 0) KitAnswer(call, commands_.size());
  }

  uint64_t StateHash() const {
    raft::Fingerprint hash = records_;
    driver_.AddTo(hash);
    const auto add = [&](const auto& words) {
      hash.Add(words.size());
      for (const uint64_t word : words) hash.Add(word);
    };
    add(commands_);
    add(open_calls_);
    add(sent_snapshots_);
    return hash.Get();
  }

  static void Report(const raft::Raft& core) {
    constexpr std::array kRoles = {"follower", "candidate", "leader",
                                   "pre_candidate"};
    const raft::RaftLog& log = core.log();
    raft::EntryList entries;
    log.EntriesFrom(log.FirstIndex(), raft::kUnlimited, entries).value();
    KitReport({kRoles[static_cast<size_t>(core.role())], core.term(),
               core.vote(), core.lead(), log.committed(), log.FirstIndex(),
               log.TermOrZero(log.FirstIndex() - 1)});
    for (const raft::Entry& entry : entries) {
      KitReportEntry(entry.term, CommandOf(entry));
    }
    for (const auto id : core.tracker().voters().incoming) KitReportVoter(id);
    if (core.role() != raft::Role::kLeader) return;
    for (const auto& [id, peer] : core.tracker().progress()) {
      if (id != core.id()) KitReportPeer(id, peer.match, peer.next);
    }
  }

  const bool blocks_ = KitOption("io") == kBlocking;
  raft::MemoryStorage storage_;
  raft::Fingerprint records_;  // Of the records that `storage_` has loaded.
  std::vector<uint64_t> commands_;
  std::set<uint64_t> open_calls_;
  std::vector<raft::NodeId> sent_snapshots_;  // Not yet reported as sent.
  raft::Driver driver_;
};

}  // namespace

int main() {
  std::array<std::unique_ptr<Node>, kKitMaxNodes + 1> nodes;
  while (const KitRequest* request = KitNext(kHello)) {
    if (request->kind == kKitBegin || request->kind == kKitStop) continue;
    std::unique_ptr<Node>& node = nodes[request->node];
    try {
      if (request->kind == kKitStart) node = std::make_unique<Node>(*request);
      RAFT_CHECK(node != nullptr, "node {} has panicked before", request->node);
      node->Handle(*request);
    } catch (const std::exception& error) {
      node.reset();
      KitPanic(error.what());
      KitReport({"follower", 0, 0, 0, 0, 1, 0});
    }
  }
}
