#include "harness/backends/node/checks/machine_history.h"

#include <fmt/format.h>

#include <algorithm>
#include <string_view>
#include <variant>

namespace harness::node_sim {
namespace {

class SmallPieces final : public raft::SnapshotSource {
 public:
  explicit SmallPieces(std::string_view data)
      : size_(data.size()), rest_(data) {}

  uint64_t size() const override { return size_; }
  raft::Result<std::string_view> Next() override {
    constexpr uint64_t kPieceBytesMin = 7;
    constexpr uint64_t kPiecesMax = 101;
    const std::string_view piece =
        rest_.substr(0, std::max(kPieceBytesMin, size_ / kPiecesMax));
    rest_.remove_prefix(piece.size());
    return piece;
  }

 private:
  const uint64_t size_;
  std::string_view rest_;
};

}  // namespace

raft::Result<void> RestoreTo(raft::StateMachine& machine,
                             const raft::Snapshot& snapshot, bool in_pieces) {
  if (!in_pieces) return machine.Restore(snapshot);
  raft::Snapshot head = snapshot;
  head.data = {};
  SmallPieces data(snapshot.data.view());
  return machine.RestoreFrom(head, data);
}

// The default of RestoreFrom calls Restore.
std::string_view RestoreName(const raft::StateMachine& machine,
                             bool in_pieces) {
  if (!in_pieces) return "Restore";
  return machine.RestoresInPieces() ? "RestoreFrom" : "Restore or RestoreFrom";
}

raft::Result<std::string> ApplyTo(raft::StateMachine& machine,
                                  const Committed& committed) {
  if (!committed.change) return machine.Apply(committed.entry);
  return machine.Changed(committed.entry, *committed.change);
}

void RepeatCalls(const CommittedLog& log, raft::StateMachine& machine,
                 CallSpan calls) {
  for (const MachineCall& call : calls) {
    if (call.query != nullptr) {
      machine.Query(call.query->bytes);
    } else if (call.restored != nullptr) {
      (void)RestoreTo(machine, call.restored->snapshot, call.in_pieces);
    } else {
      (void)ApplyTo(machine, log[call.position - 1]);
    }
  }
}

MachineHistory AppliesUpTo(const CommittedLog& log, size_t position,
                           bool repeats) {
  MachineHistory calls;
  for (size_t at = 0; at < position; ++at) {
    if (repeats || !log[at].is_repeat) calls.push_back({.position = at + 1});
  }
  return calls;
}

std::string ChangeText(const raft::ConfChangeV2& change) {
  if (change.changes.empty()) return "leave the joint configuration";
  std::string text;
  for (const raft::ConfChangeSingle& one : change.changes) {
    using enum raft::ConfChangeType;
    text += fmt::format("{}{} {}", text.empty() ? "" : ", ",
                        one.type == kAddNode          ? "add voter"
                        : one.type == kAddLearnerNode ? "add learner"
                        : one.type == kRemoveNode     ? "remove node"
                                                      : "update node",
                        one.node_id);
  }
  return text;
}

MachineHistory CallsOfFirstReplica(const Committed& committed) {
  const auto begin = committed.first_replica->begin();
  return {begin, begin + static_cast<ptrdiff_t>(committed.calls)};
}

CallSpan CallsBefore(const WrittenSnapshot& written) {
  return std::span(*written.writer).first(written.calls);
}

std::string SnapshotOf(raft::StateMachine& machine) {
  return BytesOf(machine.TakePicture()).value_or("");
}

raft::Result<std::string> BytesOf(const raft::StateMachine::Picture& picture) {
  using raft::StateMachine;
  if (const auto* const whole = std::get_if<StateMachine::Bytes>(&picture)) {
    return (*whole)();
  }
  std::string bytes;
  const raft::Result<void> written = std::get<StateMachine::Pieces>(picture)(
      [&](std::string_view piece) { bytes += piece; });
  if (!written) return std::unexpected(written.error());
  return bytes;
}

}  // namespace harness::node_sim
