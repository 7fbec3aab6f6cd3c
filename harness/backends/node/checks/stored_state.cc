#include "harness/backends/node/checks/stored_state.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <functional>
#include <ranges>
#include <utility>

#include "harness/backends/node/checks/environment_causes.h"
#include "harness/backends/node/image_tally.h"
#include "harness/backends/node/result_text.h"
#include "raft/base/fingerprint.h"
#include "raft/cluster/node/identity_file.h"

namespace harness::node_sim {
namespace {

constexpr KnownFinding kAppliedTwice = {
    .key = "applied_twice_after_restart",
    .text =
        "Cause: a command is applied twice after a restart, because the "
        "state survives without its index. Store the index in every Apply, "
        "Changed "
        "and Restore, and return it from DurableIndex"};
constexpr KnownFinding kIndexApart = {
    .key = "index_apart_from_data",
    .text =
        "Cause: the index is stored apart from the data, so a restart "
        "repeats or skips commands. Write both in one atomic step"};
constexpr KnownFinding kIndexNotDurable = {
    .key = "index_not_durable",
    .text =
        "Cause: the index was reported before it was durable. FlushState "
        "must fsync the files, and the directory of a new or renamed file"};
constexpr KnownFinding kHalfRestored = {
    .key = "half_finished_restore",
    .text =
        "Cause: Restore was left half-finished, but the state has the "
        "snapshot's index. Store that index last, after the data is durable"};
constexpr KnownFinding kReopenedDiffers = {
    .key = "reopened_state_differs",
    .text =
        "Observation: the reopened state is none that it has had before. "
        "Look for a field that is not stored, a write that is not atomic, or a "
        "missing fsync"};
constexpr KnownFinding kUpgradeDiffers = {
    .key = "files_of_previous_release",
    .text =
        "Cause: the current release opens the files of the previous one to "
        "another state. Read or convert the old format"};

// The crashes inside each Restore and inside each of a node's first commands.
constexpr size_t kThoroughCrashes = 3;
constexpr uint64_t kThoroughCommands = 2;
// The requests by which two states are compared.
constexpr uint64_t kProbeQueries = 16;
constexpr uint64_t kProbeCommands = 2;
// How far from its index a state is looked for, in entries.
constexpr size_t kNeighbours = 32;

}  // namespace

raft::Result<Instance> StoredState::Open() {
  if (highest_ > 0) CheckImage(disk_.Backup(), {.text = "its last crash"});
  if (environment_.Start() && highest_ > 0)
    CheckImage(disk_.Backup(), {.text = "its upgrade", .is_upgrade = true});
  disk_.ExposeState(/*records=*/false);
  raft::Result<MachinePtr> machine = files_.OpenState(environment_.get());
  disk_.ShieldState();
  if (!machine) return std::unexpected(machine.error());
  index_ = (*machine)->DurableIndex().value_or(0);
  in_pieces_ = (*machine)->RestoresInPieces();
  Instance instance = run_.oracle.InstanceOf(node_, *std::move(machine));
  instance.position = run_.oracle.PositionAt(index_);
  *instance.history = HistoryAt(index_);
  instance.write = std::bind_front(&StoredState::Write, this);
  if (highest_ > 0) {
    run_.events.NoteCall("Node {} opens its state at index {}.", node_, index_);
  }
  return instance;
}

void StoredState::SetAside() {
  files_.RemoveState();
  restores_.clear();
  index_ = highest_ = flushed_ = 0;
  run_.events.Note("Node {} sets its state on disk aside.", node_);
}

// With a workload's own log, only a scheduled crash shows this.
void StoredState::CheckRefusalIsDurable(raft::Index index) {
  if (run_.workload.open_log != nullptr) return;
  NodeDisk disk(disk_.Backup());
  disk.CutPower(0);
  SimFileSystem files = disk.Backup();
  const auto refused =
      raft::ReadIdentityRecord(files, kSnapshotDirectory).value().state_on_disk;
  if (refused && refused->indexes.contains(index)) return;
  run_.events.Violate("membership_agrees", "node.refusal_not_durable",
                      "node {} applies the refused change at index {} before "
                      "the refusal is durable, so a restart could make it",
                      node_, index);
}

std::string StoredState::Name() const {
  return WithRelease(run_.workload, run_.events.Name(node_),
                     environment_.get().release);
}

Random StoredState::RandomForCall() const {
  raft::Fingerprint seed(run_.settings.setup.jitter_seed);
  seed.Add(node_);
  seed.Add(index_);
  return Random(seed.Get());
}

// A check replays the log, so checks get rarer as the log grows.
raft::Result<std::string> StoredState::Write(const MachineCall& call,
                                             raft::Index index,
                                             const Instance::Call& perform) {
  const size_t from = run_.oracle.PositionAt(std::exchange(index_, index));
  highest_ = std::max(highest_, index);
  if (call.restored != nullptr) {
    restores_[index] = {.call = call, .from = from};
    run_.events.Reach(invariants::Milestone::kStateOnDiskRestored);
    return Perform(
        perform,
        fmt::format("{} at index {}",
                    call.in_pieces && in_pieces_ ? "RestoreFrom" : "Restore",
                    index),
        kThoroughCrashes);
  }
  const bool is_command = !run_.oracle.log()[call.position - 1].change;
  size_t crashes = RandomForCall().Below(8 + call.position) == 0 ? 1 : 0;
  if (is_command && ++commands_ <= kThoroughCommands) {
    crashes = kThoroughCrashes;
  }
  const char* const method = is_command ? "Apply" : "Changed";
  return Perform(perform, fmt::format("{} of entry {}", method, index),
                 crashes);
}

raft::Result<void> StoredState::Flush(Instance& instance) {
  const bool checks =
      flushed_ == 0 || RandomForCall().Below(1 + instance.position) < 2;
  const auto flush = [&]() -> raft::Result<std::string> {
    const raft::Result<void> flushed = instance.machine->FlushState();
    if (!flushed) return std::unexpected(flushed.error());
    return {};
  };
  const auto flushed = Perform(flush, "FlushState", checks ? 1 : 0);
  if (!flushed) return std::unexpected(flushed.error());
  flushed_ = instance.machine->DurableIndex().value_or(0);
  run_.events.NoteCall("Node {} flushes its state and reports index {}.", node_,
                       flushed_);
  if (flushed_ != index_) {
    Report({.text = "FlushState"}, flushed_,
           fmt::format("it has applied index {}", index_),
           flushed_ < index_ ? kAppliedTwice : kIndexNotDurable);
  }
  if (!checks || run_.events.violated()) return {};
  if (!run_.workload.real_folders) {
    CheckPowerCut(disk_.Backup(), 0, "that follows FlushState");
  } else if (CanCutPowerInRealFolders()) {
    CheckFolder(files_.ImageAfterPowerCut(),
                {.text = "a power cut that follows FlushState"});
  }
  return {};
}

raft::Result<std::string> StoredState::Perform(const Instance::Call& perform,
                                               const std::string& name,
                                               size_t crashes) {
  raft::Result<std::string> result;
  std::optional<FolderRecorder> recorder;
  size_t copies = 0;
  disk_.ExposeState(/*records=*/crashes > 0);
  try {
    if (run_.workload.real_folders && crashes > 0) {
      copies = files_.Record([&] { result = perform(); }, recorder);
    } else {
      result = perform();
    }
  } catch (...) {
    disk_.ShieldState();
    throw;
  }
  std::vector<SimFileSystem> images = disk_.ShieldState();
  if (disk_.damage().power_is_off) result = raft::Fail(raft::ErrorCode::kIo);
  if (!result && disk_failed()) throw StateDiskFailure{result.error()};
  if (!result || crashes == 0) return result;
  CheckImage(disk_.Backup(),
             {.text = "a kill that follows " + name, .is_clean = true});
  Random random(RandomForCall().Next());
  for (size_t i = 0; recorder && i < std::min(crashes, copies); ++i) {
    // A call that first creates a store writes its data last.
    const size_t among = i == 0 ? copies : std::min<size_t>(copies, 4 * i);
    const size_t copy =
        copies <= crashes ? i : copies - 1 - random.Below(among);
    CheckFolder(recorder->ImageOf(copy),
                {.text = fmt::format("a kill at file operation {} of {}",
                                     recorder->OperationOf(copy), name)});
  }
  if (images.empty()) return result;
  images.push_back(disk_.Backup());
  for (; crashes > 0; --crashes) {
    const size_t done = 1 + random.Below(images.size() - 1);
    CheckPowerCut(images[done], random.Below(NodeDisk::kPowerCuts + 2),
                  fmt::format("at file operation {} of {}", done, name));
  }
  return result;
}

void StoredState::CheckPowerCut(SimFileSystem image, uint64_t choice,
                                const std::string& when) {
  NodeDisk disk(std::move(image));
  const bool loses = disk.CutPower(choice);
  CheckImage(disk.Backup(),
             {.text = (loses ? "a power cut " : "a kill ") + when});
}

void StoredState::CheckImage(SimFileSystem image, const Crash& crash) {
  if (run_.events.violated()) return;
  if (run_.workload.real_folders)
    return CheckFolder(files_.ImageAfterKill(), crash);
  CheckOpened(files_.OpenCopy(std::move(image), environment_.Copy()), crash);
}

void StoredState::CheckFolder(const std::optional<FolderImage>& image,
                              const Crash& crash) {
  if (run_.events.violated()) return;
  CountImage(/*discarded=*/!image);
  if (!image) return;
  CheckOpened(files_.OpenImage(*image, environment_.Copy()), crash);
  if (const auto& found = run_.events.violation())
    KeepFailingImage(found->key, *image);
}

void StoredState::CheckOpened(const raft::Result<MachinePtr>& machine,
                              const Crash& crash) {
  if (!machine) {
    run_.events.Violate(kNoMachineFailure, "open_error",
                        "after {}, {} cannot open its state: {}", crash.text,
                        Name(), machine.error().Text());
    return;
  }
  const raft::Index index = (*machine)->DurableIndex().value_or(0);
  // The node repeats that Restore, whatever the state is.
  if (index < last_restore() && flushed_ < last_restore()) return;
  if (index < flushed_) {
    Report(crash, index,
           fmt::format("it had reported index {} as durable", flushed_),
           kIndexNotDurable);
  } else if (index > highest_) {
    Report(crash, index, fmt::format("it has applied only index {}", highest_),
           kIndexNotDurable);
  } else {
    CheckData(**machine, index, crash);
  }
}

void StoredState::CheckData(TestedMachine& machine, raft::Index index,
                            const Crash& crash) {
  const bool has_index = machine.DurableIndex().has_value();
  const Results actual = Observe(machine);
  const Results expected = ExpectedAt(index);
  // The oracle reports a state machine that is not deterministic.
  if (actual == expected || expected != ExpectedAt(index)) return;
  const auto [one, other] = std::ranges::mismatch(actual, expected);
  const auto& [operation, result] = *one;
  const ResultTexts texts =
      Contrast(run_.workload, operation, result, other->second);
  const std::string evidence = fmt::format(
      "it returns {} instead of {}{}", texts.actual, texts.expected,
      operation == nullptr ? ""
                           : " for " + run_.operations.Describe(*operation));
  const CommittedLog& log = run_.oracle.log();
  const auto observe = [this](TestedMachine& other_machine) {
    return fmt::format(
        "{}", fmt::join(std::views::values(Observe(other_machine)), "\n"));
  };
  if (const auto cause = DiagnoseEnvironment(
          run_.workload, log, HistoryAt(index), machine.release(), observe))
    return Report(crash, index, evidence, *cause);
  const size_t position = run_.oracle.PositionAt(index);
  const bool is_restore = restores_.contains(index) && !crash.is_clean;
  const size_t first =
      is_restore ? position + 1 : position - std::min(position, kNeighbours);
  const size_t last =
      std::min(run_.oracle.PositionAt(highest_), position + kNeighbours);
  for (size_t at = last + 1; at-- > first;) {
    const raft::Index other = at == 0 ? 0 : log[at - 1].entry.index;
    if (ExpectedAt(other) != actual) continue;
    const bool lags = at > position && (crash.is_clean || !has_index);
    return Report(crash, index,
                  fmt::format("its data is that of index {}", other),
                  lags ? kAppliedTwice : kIndexApart);
  }
  Report(crash, index, evidence,
         is_restore && index == highest_ ? kHalfRestored : kReopenedDiffers);
}

void StoredState::Report(const Crash& crash, raft::Index index,
                         std::string_view evidence, const Finding& of_crash) {
  const Finding finding =
      crash.is_upgrade ? Finding(kUpgradeDiffers) : of_crash;
  run_.events.Violate(kReplicasMatchReference, finding.key,
                      "after {}, the state of {} is at index {}, but {}. "
                      "{}",
                      crash.text, Name(), index, evidence, finding.text);
}

// The Restore is repeated, so that its own bugs are not blamed on a crash.
MachineHistory StoredState::HistoryAt(raft::Index index) const {
  MachineHistory calls;
  const auto apply_to = [&](size_t end) {
    for (size_t at = calls.empty() ? 0 : calls.back().position; at < end;) {
      calls.push_back({.position = ++at});
    }
  };
  for (const auto& [end, restored] : restores_) {
    if (end > index) break;
    apply_to(restored.from);
    calls.push_back(restored.call);
  }
  apply_to(run_.oracle.PositionAt(index));
  return calls;
}

StoredState::Results StoredState::Observe(TestedMachine& machine) const {
  const Workload& workload = run_.workload;
  Results seen;
  for (uint64_t i = 1; workload.query != nullptr && i <= kProbeQueries; ++i) {
    const Operation& query = run_.operations.Probe(i);
    seen.emplace_back(&query,
                      ResultOf([&] { return machine.Query(query.bytes); }));
  }
  if (workload.check != nullptr &&
      environment_.get().release == Release::kCurrent) {
    seen.emplace_back(nullptr, ResultOf([&] {
                        return machine.Check(workload) ? "check holds"
                                                       : "check fails";
                      }));
  }
  raft::Index index = highest_;
  for (const Committed& committed : std::views::reverse(run_.oracle.log())) {
    if (committed.change) continue;
    raft::Entry entry = committed.entry;
    entry.index = ++index;
    seen.emplace_back(committed.operation, ResultOf([&] {
                        return machine.Apply(entry).value_or("an error");
                      }));
    if (index == highest_ + kProbeCommands) break;
  }
  return seen;
}

StoredState::Results StoredState::ExpectedAt(raft::Index index) const {
  const MachinePtr machine = NewMachine(run_.workload);
  RepeatCalls(run_.oracle.log(), *machine, HistoryAt(index));
  return Observe(*machine);
}

}  // namespace harness::node_sim
