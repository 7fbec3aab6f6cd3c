#include "harness/durable/log_crashes.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "harness/world/disk/sim_file_system.h"
#include "raft/base/check.h"
#include "raft/base/fingerprint.h"
#include "raft/durable/file_system/paths.h"
#include "raft/durable/wal/frame.h"
#include "raft/durable/wal/record.h"
#include "raft/durable/wal/segment_name.h"

namespace harness {
namespace {

using raft::Result;
using raft::wal::Log;
using raft::wal::OpenedLog;
using Wrong = std::optional<std::string>;

// Of states with a torn tail one in so many is opened with a crash at each call
// of its recovery.
constexpr uint64_t kTornRecoveryEvery = 30;

// True if a whole record stands behind what cannot be read, in the last
// segment of a log in which a torn tail was found.
bool HasHole(const SimFileSystem& left, const Log& log) {
  const std::string path = raft::durable::Join(
      LogUnderTest::kDirectory, FileName(log.segments().back()));
  const std::string& bytes = left.Bytes(path);
  uint64_t at = 0;
  bool after = false;
  while (at < bytes.size()) {
    const raft::wal::Frame frame = raft::wal::ReadFrame(bytes, at);
    const bool whole = frame.state == raft::wal::FrameState::kWhole &&
                       raft::wal::ParseRecord(frame.record);
    if (whole && after) return true;
    after = after || !whole;
    at += whole ? frame.length.total() : raft::wal::kFrameUnit;
  }
  return false;
}

// A failure closes a log for good: what was lost must not be tried again.
Wrong StaysClosed(const LogUnderTest& log) {
  if (log.log() == nullptr) return std::nullopt;
  LogUnderTest again(log);
  again.files().ClearFault();
  if (!again.Do({.kind = LogStepKind::kSync})) return std::nullopt;
  return "the log accepts a sync after a failure";
}

bool WasTorn(const OpenedLog& opened) {
  return std::ranges::any_of(opened.warnings, [](const std::string& line) {
    return line.starts_with("cut ");
  });
}

}  // namespace

std::string TextOf(const LogCrashCounts& counts) {
  return fmt::format(
      "{} sequences, {} power-cut outcomes, {} distinct states: {} with a torn "
      "tail, {} with records after a hole, {} after a write across a sector "
      "boundary, {} after a segment cut; {} crashes during a recovery, {} "
      "during a second recovery; {} writes over a truncated tail, {} partial "
      "writes",
      counts.sequences, counts.ways, counts.states, counts.torn, counts.holes,
      counts.edges, counts.cuts, counts.recoveries, counts.recoveries_twice,
      counts.reused, counts.cut_short);
}

// What was opened was told to others: whatever happens now, it stays.
Wrong LogCrashes::CheckStays(const LogUnderTest& log,
                             const SimFileSystem& opened,
                             const PlainLog& plain) {
  Wrong wrong;
  const auto check = [&](const SimFileSystem& left) {
    wrong = log.WhyNot(left, LogModel(plain));
    return !wrong;
  };
  ForEachCrashState(opened, check, survivors_);
  if (wrong) return "after a recovery and a second crash, " + *wrong;
  return std::nullopt;
}

// Where a tail was cut off, the next record is written.
Wrong LogCrashes::CheckAppends(const LogUnderTest& log, SimFileSystem& files,
                               Log& opened, const PlainLog& plain) {
  LogModel model(plain);
  const raft::Entry entry = {.term = plain.state.term + 1,
                             .index = plain.last() + 1,
                             .data = raft::Payload(std::string(480, 'n')),
                             .type = raft::EntryType::kNormal};
  const raft::HardState state = {.term = entry.term, .vote = 3,
                                 .commit = plain.state.commit};
  model.Issue(entry);
  model.Issue(state);
  Result<void> written = opened.Append({&entry, 1}, &state);
  if (!written) return "write failed: " + written.error().detail;
  Wrong wrong;
  const auto check = [&](const SimFileSystem& left) {
    wrong = log.WhyNot(left, model);
    return !wrong;
  };
  counts_.ways += ForEachCrashState(files, check, survivors_);
  if (wrong) return "after a crash of the next write, " + *wrong;
  written = opened.Sync();
  if (!written) return "sync failed: " + written.error().detail;
  model.Synced();
  ForEachCrashState(files, check, survivors_);
  if (wrong) return "after the next write, " + *wrong;
  return std::nullopt;
}

// Opens what was left, and goes on with it. Sets `torn` if a tail was cut off.
Wrong LogCrashes::CheckOpened(const LogUnderTest& log,
                              const SimFileSystem& left, bool& torn) {
  SimFileSystem files = left;
  Result<OpenedLog> opened = log.Open(files);
  if (!opened) return "recovery failed: " + opened.error().detail;
  Wrong wrong = log.model().WhyNot(opened->contents, log.oldest());
  if (wrong) return wrong;
  const PlainLog plain = PlainLogOf(opened->contents);
  torn = WasTorn(*opened);
  if (torn) {
    ++counts_.reused;
    if (HasHole(left, opened->log)) ++counts_.holes;
  }
  // Many faults leave the same files, and the rest depends only on those.
  raft::Fingerprint fingerprint;
  left.AddTo(fingerprint);
  fingerprint.Add(log.oldest());
  if (!continued_.insert(fingerprint.Get()).second) return std::nullopt;
  wrong = CheckStays(log, files, plain);
  return wrong ? wrong : CheckAppends(log, files, opened->log, plain);
}

Wrong LogCrashes::Open(const LogUnderTest& log, const SimFileSystem& left) {
  ++counts_.states;
  ++seen_.states;
  SimFileSystem files = left;
  if (log.NeverWas(files)) {
    const Result<Log> created = Log::Create(
        files, LogUnderTest::kDirectory, log.options(), {});
    if (created) return std::nullopt;
    return "cannot create the log: " + created.error().detail;
  }
  bool torn = false;
  Wrong wrong = CheckOpened(log, left, torn);
  if (torn) {
    ++counts_.torn;
    ++seen_.torn;
  }
  const bool recovers = (torn && seen_.torn % kTornRecoveryEvery == 0) ||
                        seen_.states % recovery_every_ == 0;
  if (!wrong && recovers) wrong = CheckRecovery(log, left, /*again=*/false);
  if (!wrong && recovers) wrong = CheckFailedSyncs(log, left);
  return wrong;
}

Wrong LogCrashes::Crash(const LogUnderTest& log) {
  agreeing_.clear();
  Wrong wrong;
  const auto open = [&](const SimFileSystem& left) {
    wrong = Open(log, left);
    return !wrong;
  };
  counts_.ways += ForEachCrashState(log.files(), open, survivors_);
  if (wrong) return fmt::format("{}: after a power cut, {}", path_, *wrong);
  SimFileSystem killed = log.files();
  killed.ClearFault();
  killed.Kill();
  open(killed);
  if (wrong) return fmt::format("{}: after a kill, {}", path_, *wrong);
  return std::nullopt;
}

template <typename Step>
Wrong LogCrashes::Interrupt(LogUnderTest& log, const Step& step) {
  if (Wrong wrong = FailCalls(log, step)) return wrong;
  std::swap(seen_, seen_cut_short_);
  if (Wrong wrong = CutShort(log, step)) return wrong;
  std::swap(seen_, seen_cut_short_);
  const Result<void> done = step(log);
  if (!done) return fmt::format("{} fails: {}", path_, done.error().detail);
  return Crash(log);
}

// A step that succeeds although a call has failed must have done without it:
// what it says is durable is held against what a crash leaves.
template <typename Step>
Wrong LogCrashes::FailCalls(const LogUnderTest& log, const Step& step) {
  for (uint64_t call = 1;; ++call) {
    LogUnderTest once(log);
    once.files().SetFault({.nth = call});
    const bool done = step(once).has_value();
    if (once.files().has_fault()) return std::nullopt;
    Wrong wrong = done ? std::nullopt : StaysClosed(once);
    if (!wrong) wrong = Crash(once);
    if (!wrong) {
      LogUnderTest lasting(log);
      lasting.files().SetFault({.nth = call, .lasting = true});
      const bool same = step(lasting).has_value() == done &&
                        lasting.files() == once.files();
      if (!same) wrong = Crash(lasting);
    }
    if (wrong) {
      return fmt::format("{} (at call {} of the last step)", *wrong, call);
    }
  }
}

template <typename Step>
Wrong LogCrashes::CutShort(const LogUnderTest& log, const Step& step) {
  for (const uint64_t bytes : {1, 20, 300}) {
    for (uint64_t write = 1;; ++write) {
      LogUnderTest interrupted(log);
      interrupted.files().SetFault(
          {.nth = write, .of = FileCall::kWrite, .short_bytes = bytes});
      if (step(interrupted)) break;
      ++counts_.cut_short;
      Wrong wrong = StaysClosed(interrupted);
      if (!wrong) wrong = Crash(interrupted);
      if (wrong) {
        return fmt::format("{} (after {} bytes of write {} of the last step)",
                           *wrong, bytes, write);
      }
    }
  }
  return std::nullopt;
}

void LogCrashes::Note(const LogUnderTest& before, const LogUnderTest& after,
                      uint64_t states) {
  if (after.log()->segments().back() != before.log()->segments().back()) {
    counts_.cuts += states;
  }
  // A file grows, or its zeros do; what was written is what is not zeros.
  const auto end = [](const LogUnderTest& log) {
    const auto& name = log.log()->segments().back();
    return log.files()
        .Bytes(raft::durable::Join(LogUnderTest::kDirectory, FileName(name)))
        .find_last_not_of('\0');
  };
  if (end(before) / kSectorBytes != end(after) / kSectorBytes) {
    counts_.edges += states;
  }
}

Wrong LogCrashes::Extend(const LogUnderTest& log,
                         std::span<const LogStep> steps, int length) {
  if (length == 0) return std::nullopt;
  const size_t path_size = path_.size();
  for (const LogStep& step : steps) {
    path_ += ", " + TextOf(step);
    ++counts_.sequences;
    const uint64_t states = counts_.states;
    LogUnderTest next(log);
    Wrong wrong = Interrupt(
        next, [&step](LogUnderTest& done) { return done.Do(step); });
    if (wrong) return wrong;
    Note(log, next, counts_.states - states);
    wrong = Extend(next, steps, length - 1);
    if (wrong) return wrong;
    path_.resize(path_size);
  }
  return std::nullopt;
}

Wrong LogCrashes::FillUp(std::span<const LogStep> steps) {
  LogUnderTest log(options_);
  path_ = "create";
  Result<void> done = log.Create();
  for (const LogStep& step : steps.first(steps.size() - 1)) {
    path_ += ", " + TextOf(step);
    if (done) done = log.Do(step);
  }
  if (!done) return fmt::format("{} fails: {}", path_, done.error().detail);
  path_ += ", full disk, " + TextOf(steps.back());
  const uint64_t used = log.files().used();
  for (uint64_t bytes = 0;; ++bytes) {
    LogUnderTest full(log);
    full.files().SetSpace(used + bytes);
    if (full.Do(steps.back())) return std::nullopt;
    full.files().SetSpace(std::nullopt);
    ++counts_.cut_short;
    Wrong wrong = StaysClosed(full);
    if (!wrong) wrong = Crash(full);
    if (wrong) return fmt::format("{} (with {} bytes left)", *wrong, bytes);
  }
}

Wrong LogCrashes::Begin(LogUnderTest& log) {
  path_ = "create";
  return Interrupt(log, [](LogUnderTest& made) { return made.Create(); });
}

Wrong LogCrashes::Explore(std::span<const LogStep> steps, int length) {
  LogUnderTest log(options_);
  const Wrong wrong = Begin(log);
  return wrong ? wrong : Extend(log, steps, length);
}

Wrong LogCrashes::Follow(std::span<const LogStep> steps) {
  LogUnderTest log(options_);
  Wrong wrong = Begin(log);
  for (size_t i = 0; i < steps.size() && !wrong; ++i) {
    path_ += ", " + TextOf(steps[i]);
    ++counts_.sequences;
    const uint64_t states = counts_.states;
    const LogUnderTest before(log);
    wrong = Interrupt(
        log, [&](LogUnderTest& done) { return done.Do(steps[i]); });
    if (!wrong) Note(before, log, counts_.states - states);
  }
  return wrong;
}

}  // namespace harness
