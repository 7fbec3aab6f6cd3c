#include "harness/durable/disk_crashes.h"

#include <fmt/format.h>

#include <utility>

#include "harness/durable/crash_states.h"
#include "raft/durable/file_system/file_system.h"

namespace harness {
namespace {

using raft::Result;
using raft::durable::DiskStorage;
using raft::durable::OpenedDisk;
using raft::durable::PathKind;
using Wrong = std::optional<std::string>;

// A start survives damage in an obsolete segment, but no crash may cause it.
Wrong SkippedDamage(const OpenedDisk& opened) {
  for (const std::string& warning : opened.warnings) {
    if (warning.contains("obsolete")) return warning;
  }
  return std::nullopt;
}

// Of the states that a crash inside a recovery leaves, one in so many is opened
// with another one at each call.
constexpr uint64_t kSecondRecoveryEvery = 100;

// Opens what was left in a copy; what is wrong with what it holds.
Wrong OpensTo(const raft::durable::DiskOptions& options, SimFileSystem files,
              const DiskModel& model) {
  const Result<OpenedDisk> opened = DiskStorage::Open(files, options);
  if (!opened) return "recovery failed: " + opened.error().detail;
  if (Wrong damage = SkippedDamage(*opened)) return damage;
  return model.WhyNot(MemoryOf(opened->storage));
}

// What was told to others is there, whatever a crash leaves of `files`.
Wrong Stays(const raft::durable::DiskOptions& options,
            const SimFileSystem& files, const raft::MemoryStorage& told) {
  Wrong wrong;
  ForEachCrashState(files, [&](const SimFileSystem& left) {
    wrong = OpensTo(options, left, DiskModel(told));
    return !wrong;
  });
  if (wrong) return "after a recovery and a second crash, " + *wrong;
  return std::nullopt;
}

// True if a storage of which nobody was told is not there.
bool NeverWas(const DiskUnderTest& disk, SimFileSystem& files) {
  return disk.unborn() &&
         files.Kind(disk.options().log_directory) == PathKind::kNothing;
}

// A first boot, after one that was cut short.
Wrong CanBeCreated(const raft::durable::DiskOptions& options,
                   SimFileSystem files) {
  const Result<DiskStorage> made = DiskStorage::Create(files, options, {});
  if (made) return std::nullopt;
  return "cannot create the storage: " + made.error().detail;
}

}  // namespace

std::string TextOf(const DiskCrashCounts& counts) {
  return fmt::format(
      "{} sequences, {} power-cut outcomes, {} distinct states, {} crashes "
      "during a recovery, {} during a second recovery",
      counts.sequences, counts.ways, counts.states, counts.recoveries,
      counts.recoveries_twice);
}

// A failure of each call of the recovery, of that one alone and of all from it
// on; then a power cut or a kill; and of some, the same once more.
Wrong DiskCrashes::CheckRecovery(const DiskUnderTest& disk,
                                 const SimFileSystem& left, bool again) {
  for (uint64_t call = 1;; ++call) {
    SimFileSystem once = left;
    once.SetFault({.nth = call});
    const Result<OpenedDisk> opened = DiskStorage::Open(once, options_);
    if (once.has_fault()) return std::nullopt;
    // Without that call: then it was not needed for what is told now.
    Wrong wrong;
    if (opened) wrong = Stays(options_, once, MemoryOf(opened->storage));
    SimFileSystem lasting = left;
    lasting.SetFault({.nth = call, .lasting = true});
    (void)DiskStorage::Open(lasting, options_);
    lasting.ClearFault();
    if (!wrong) wrong = CheckRecovered(disk, once, again);
    if (!wrong && lasting != once) wrong = CheckRecovered(disk, lasting, again);
    if (wrong) {
      return fmt::format("after a crash at call {} of a recovery, {}", call,
                         *wrong);
    }
  }
}

Wrong DiskCrashes::CheckRecovered(const DiskUnderTest& disk,
                                  const SimFileSystem& files, bool again) {
  ++counts_.recoveries;
  Wrong wrong;
  const auto check = [&](SimFileSystem left) {
    if (NeverWas(disk, left)) return true;
    wrong = OpensTo(options_, left, disk.model());
    if (!wrong && !again && ++recovered_ % kSecondRecoveryEvery == 0) {
      ++counts_.recoveries_twice;
      wrong = CheckRecovery(disk, left, /*again=*/true);
    }
    return !wrong;
  };
  counts_.ways += ForEachCrashState(files, check);
  if (wrong || again) return wrong;
  // Without a power cut what is seen need not be what the disk has.
  SimFileSystem killed = files;
  killed.Kill();
  return CheckOpened(disk, killed);
}

Wrong DiskCrashes::CheckOpened(const DiskUnderTest& disk,
                               const SimFileSystem& left) {
  SimFileSystem files = left;
  Result<OpenedDisk> opened = DiskStorage::Open(files, options_);
  if (!opened) return "recovery failed: " + opened.error().detail;
  if (Wrong damage = SkippedDamage(*opened)) return damage;
  const raft::MemoryStorage memory = MemoryOf(opened->storage);
  const Wrong wrong = disk.model().WhyNot(memory);
  if (wrong) return wrong;
  // What was opened was told to others; the sync removes what is old.
  const Result<void> synced = opened->storage.Sync();
  if (!synced) return "sync failed: " + synced.error().detail;
  return Stays(options_, files, memory);
}

Wrong DiskCrashes::Open(const DiskUnderTest& disk, const SimFileSystem& left) {
  ++counts_.states;
  SimFileSystem files = left;
  if (NeverWas(disk, files)) return CanBeCreated(options_, files);
  const Wrong wrong = CheckOpened(disk, left);
  if (wrong || counts_.states % recovery_every_ != 0) return wrong;
  return CheckRecovery(disk, left, /*again=*/false);
}

Wrong DiskCrashes::Crash(const DiskUnderTest& disk) {
  Wrong wrong;
  const auto open = [&](const SimFileSystem& left) {
    wrong = Open(disk, left);
    return !wrong;
  };
  counts_.ways += ForEachCrashState(disk.files(), open);
  if (wrong) return fmt::format("{}: after a power cut, {}", path_, *wrong);
  SimFileSystem killed = disk.files();
  killed.ClearFault();
  killed.Kill();
  open(killed);
  if (wrong) return fmt::format("{}: after a kill, {}", path_, *wrong);
  return std::nullopt;
}

// After a failure either all is refused, or what is written then stays as ever.
Wrong DiskCrashes::GoOn(DiskUnderTest& disk) {
  if (disk.stopped() || !disk.Do({.kind = DiskStepKind::kSave})) {
    return std::nullopt;
  }
  const Wrong wrong = Crash(disk);
  return wrong ? "after further writes, " + *wrong : wrong;
}

// Does `step` with a failure of each of its calls, of that one alone and of all
// from it on, and then without. If it succeeds although a call has failed, it
// must have done without it: what it says is durable is held against what a
// crash leaves.
template <typename Step>
Wrong DiskCrashes::Interrupt(DiskUnderTest& disk, const Step& step) {
  for (uint64_t call = 1;; ++call) {
    DiskUnderTest once(disk);
    once.files().SetFault({.nth = call});
    const bool done = step(once).has_value();
    if (once.files().has_fault()) break;
    DiskUnderTest lasting(disk);
    lasting.files().SetFault({.nth = call, .lasting = true});
    const bool same = step(lasting).has_value() == done &&
                      lasting.files() == once.files();
    Wrong wrong = Crash(once);
    if (!wrong && !same) wrong = Crash(lasting);
    if (!wrong && !done) wrong = GoOn(once);
    if (wrong) {
      return fmt::format("{} (at call {} of the last step)", *wrong, call);
    }
  }
  const Result<void> done = step(disk);
  if (!done) return fmt::format("{} fails: {}", path_, done.error().detail);
  return Crash(disk);
}

Wrong DiskCrashes::Extend(const DiskUnderTest& disk,
                          std::span<const DiskStep> steps, int length) {
  if (length == 0) return std::nullopt;
  const size_t path_size = path_.size();
  for (const DiskStep& step : steps) {
    path_ += ", " + TextOf(step);
    ++counts_.sequences;
    DiskUnderTest next(disk);
    Wrong wrong = Interrupt(
        next, [&step](DiskUnderTest& done) { return done.Do(step); });
    if (!wrong) wrong = Extend(next, steps, length - 1);
    if (wrong) return wrong;
    path_.resize(path_size);
  }
  return std::nullopt;
}

Wrong DiskCrashes::Begin(DiskUnderTest& disk) {
  path_ = "create";
  return Interrupt(disk, [](DiskUnderTest& made) { return made.Create(); });
}

Wrong DiskCrashes::Explore(std::span<const DiskStep> steps, int length) {
  DiskUnderTest disk(options_);
  const Wrong wrong = Begin(disk);
  return wrong ? wrong : Extend(disk, steps, length);
}

Wrong DiskCrashes::Follow(std::span<const DiskStep> steps) {
  DiskUnderTest disk(options_);
  Wrong wrong = Begin(disk);
  for (size_t i = 0; i < steps.size() && !wrong; ++i) {
    path_ += ", " + TextOf(steps[i]);
    ++counts_.sequences;
    wrong = Interrupt(
        disk, [&](DiskUnderTest& done) { return done.Do(steps[i]); });
  }
  return wrong;
}

}  // namespace harness
