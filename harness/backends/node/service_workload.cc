#include "harness/backends/node/service_workload.h"

#include <fmt/format.h>

#include <array>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "harness/backends/node/checks/machine_history.h"
#include "harness/backends/node/operations.h"
#include "raft/base/error.h"
#include "raft/base/payload.h"
#include "raft/durable/file_system/paths.h"
#include "raft/example/kv/command.h"
#include "raft/example/kv_server/store/exchange.h"
#include "raft/example/kv_server/store/machine.h"
#include "raft/types.h"

namespace harness::node_sim {
namespace {

constexpr uint64_t kServiceKeys = 3;
constexpr std::string_view kRefusedAddress = "refused";
constexpr auto kCommandNames =
    std::to_array<std::string_view>({"put", "delete", "compare-and-set", "get",
                                     "create", "replace", "delete-equal"});

class NoRoster final : public kv::Roster {
 public:
  void Joined(raft::NodeId /*id*/, const std::string& /*address*/) override {}
  void Left(raft::NodeId /*id*/) override {}
};

// A base class, because the roster must exist before the machine.
struct WithRoster {
  NoRoster roster;
};

class ServiceMachine final : private WithRoster, public kv::Machine {
 public:
  explicit ServiceMachine(size_t clients_kept)
      : kv::Machine({.clients_kept = clients_kept}, roster) {}

  // The entries of the initial members have term 1.
  bool Accepts(const raft::Entry& entry,
               const raft::ConfChangeV2& change) override {
    return (entry.term == 1 || change.context.view() != kRefusedAddress) &&
           kv::Machine::Accepts(entry, change);
  }
};

// Keeps its index and a snapshot in one file. It saves after some entries only,
// so a restart finds the state anywhere from the last flush on.
class SavedServiceMachine final : public raft::StateMachine {
 public:
  explicit SavedServiceMachine(const NodeStorage& storage)
      : files_(storage.make_files()),
        path_(raft::durable::Join(storage.directory, "store")) {}

  raft::Result<void> Load() {
    const auto kind = files_->Kind(path_);
    if (!kind) return std::unexpected(kind.error());
    if (*kind == raft::durable::PathKind::kNothing) return {};
    const auto bytes = raft::durable::ReadFile(*files_, path_);
    if (!bytes) return std::unexpected(bytes.error());
    index_ = std::stoull(*bytes);
    const raft::Payload data(bytes->substr(bytes->find(' ') + 1));
    return machine_.Restore({.data = data, .index = index_});
  }

  raft::Result<std::string> Apply(const raft::Entry& entry) override {
    return Advance(entry.index, machine_.Apply(entry));
  }
  bool Accepts(const raft::Entry& entry,
               const raft::ConfChangeV2& change) override {
    return machine_.Accepts(entry, change);
  }
  raft::Result<std::string> Changed(
      const raft::Entry& entry, const raft::MembershipChange& change) override {
    return Advance(entry.index, machine_.Changed(entry, change));
  }
  std::string Query(std::string_view query) override {
    return machine_.Query(query);
  }
  Picture TakePicture() override { return machine_.TakePicture(); }
  raft::Result<void> Restore(const raft::Snapshot& snapshot) override {
    return Advance(snapshot.index, machine_.Restore(snapshot));
  }
  std::optional<raft::Index> DurableIndex() override { return index_; }
  raft::Result<void> FlushState() override {
    return raft::durable::ReplaceFile(
        *files_, path_,
        fmt::format("{} {}", index_, BytesOf(machine_.TakePicture()).value()));
  }

 private:
  template <typename T>
  raft::Result<T> Advance(raft::Index index, raft::Result<T> result) {
    index_ = index;
    if (!result || index % 2 == 0) return result;
    const raft::Result<void> saved = FlushState();
    if (!saved) return std::unexpected(saved.error());
    return result;
  }

  const std::unique_ptr<raft::durable::FileSystem> files_;
  const std::string path_;
  ServiceMachine machine_{kv::MachineOptions().clients_kept};
  raft::Index index_ = 0;
};

raft::Result<std::unique_ptr<raft::StateMachine>> OpenSaved(
    const NodeStorage& storage) {
  auto machine = std::make_unique<SavedServiceMachine>(storage);
  const raft::Result<void> loaded = machine->Load();
  if (!loaded) return std::unexpected(loaded.error());
  return machine;
}

std::string DrawAddress(const raft::ConfChangeV2& change, Draw& draw) {
  const bool refused = !change.changes.empty() && draw.Below(3) == 0;
  return std::string(refused ? kRefusedAddress : "address");
}

std::string DrawKey(Draw& draw) {
  return fmt::format("k{}", draw.Below(kServiceKeys));
}

// One value in 16 is longer than a disk sector.
kv::Command DrawCommand(Draw& draw) {
  constexpr size_t kLongValueBytes = 600;
  kv::Command command;
  const uint64_t kind = draw.Below(2 * kCommandNames.size());
  if (kind < kCommandNames.size()) {
    command.kind = static_cast<kv::Command::Kind>(kind);
  }
  command.client = draw.client();
  command.sequence = draw.sequence();
  command.key = DrawKey(draw);
  command.value = fmt::format("v{}", draw.Below(4));
  if (draw.Below(16) == 0) command.value.resize(kLongValueBytes, '.');
  command.expected = fmt::format("v{}", draw.Below(4));
  return command;
}

// Entries of older releases have no position.
std::optional<uint64_t> DrawSince(Draw& draw) {
  constexpr uint64_t kPositions = 32;
  const uint64_t form = draw.Below(4);
  if (form == 0) return std::nullopt;
  return form == 1 ? kv::kNoPosition : draw.Below(kPositions);
}

std::string DrawQuery(Draw& draw) {
  using Kind = kv::Question::Kind;
  switch (draw.Below(4)) {
    case 0:
      return kv::EncodeQuestion({.kind = Kind::kMembers});
    case 1:
      return kv::EncodeQuestion({.kind = Kind::kPairs, .limit = kServiceKeys});
    default:
      return kv::EncodeQuestion({.kind = Kind::kValue, .text = DrawKey(draw)});
  }
}

// A trace may hold any bytes.
std::string DescribeCommand(std::string_view bytes) {
  const raft::Result<kv::Command> command = kv::Decode(bytes);
  if (!command) return Excerpt(bytes);
  using enum kv::Command::Kind;
  const kv::Command::Kind kind = command->kind;
  std::string text = fmt::format(
      "{} {}", kCommandNames.at(static_cast<size_t>(kind)), command->key);
  if (kind != kDelete && kind != kGet && kind != kDeleteEqual) {
    text += fmt::format(" {:.8}", command->value);
  }
  if (kind == kCompareAndSet || kind == kReplace || kind == kDeleteEqual) {
    text += fmt::format(" if it is {:.8}", command->expected);
  }
  return text;
}

std::string DescribeQuery(std::string_view bytes) {
  const kv::Question question = kv::DecodeQuestion(bytes);
  if (question.kind == kv::Question::Kind::kMembers) return "members";
  if (question.kind == kv::Question::Kind::kPairs) return "list";
  return "get " + question.text;
}

std::string DescribeResult(const ClientOperation& operation) {
  const std::string_view result = operation.response.value_or("");
  if (operation.is_query) {
    if (kv::DecodeQuestion(operation.request).kind !=
        kv::Question::Kind::kValue) {
      return Excerpt(result);
    }
    const std::optional<std::string_view> value = kv::DecodeValue(result);
    return value ? Excerpt(*value) : "no value";
  }
  if (result.empty()) return "no outcome";
  if (kv::SessionRefusalIn(result)) return "a refusal of its session";
  const kv::Outcome outcome = kv::DecodeOutcome(result);
  if (outcome.stale) return "superseded by a later request";
  if (outcome.ok) return outcome.found ? "ok, the key existed" : "ok";
  return outcome.found ? "failed, the value is " + Excerpt(outcome.value.view())
                       : "failed, there is no value";
}

}  // namespace

std::vector<Workload> ServiceWorkloads() {
  const Workload sessions = {
      .make =
          [] {
            return std::make_unique<ServiceMachine>(
                kv::MachineOptions().clients_kept);
          },
      .command = [](Draw& draw) { return kv::Encode(DrawCommand(draw)); },
      .query = DrawQuery,
      .describe = DescribeCommand,
      .describe_query = DescribeQuery,
      .describe_result = DescribeResult,
      .retries = true,
      .name = "kv_server"};
  Workload eviction = sessions;
  eviction.make = [] {
    auto machine = std::make_unique<ServiceMachine>(2);
    const kv::FormatNotice sessions = {kv::kSessionChecksVersion};
    machine->Apply({.data = raft::Payload(kv::EncodeNotice(sessions))}).value();
    return machine;
  };
  eviction.command = [](Draw& draw) {
    kv::Command command = DrawCommand(draw);
    command.client = 1 + draw.Below(8);
    command.sequence = 1 + draw.Below(3);
    command.since = DrawSince(draw);
    return kv::Encode(command);
  };
  eviction.retries = false;
  eviction.name = "eviction";
  Workload on_disk = sessions;
  on_disk.open = OpenSaved;
  on_disk.change_context = DrawAddress;
  on_disk.name = "on_disk";
  return {sessions, eviction, on_disk};
}

}  // namespace harness::node_sim
