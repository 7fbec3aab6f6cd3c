// Crashes and failures while a log is being opened.
#include <fmt/format.h>

#include <string>

#include "harness/durable/log_crashes.h"
#include "harness/world/disk/sim_file_system.h"
#include "raft/base/fingerprint.h"

namespace harness {
namespace {

using raft::Result;
using raft::wal::OpenedLog;
using Wrong = std::optional<std::string>;

// Of the states that a crash inside a recovery leaves, one in so many is opened
// with another one at each call.
constexpr uint64_t kSecondRecoveryEvery = 100;

}  // namespace

// A failure of each call of the recovery, of that one alone and of all from it
// on; then a power cut or a kill; and of some, the same once more.
Wrong LogCrashes::CheckRecovery(const LogUnderTest& log,
                                const SimFileSystem& left, bool again) {
  for (uint64_t call = 1;; ++call) {
    SimFileSystem once = left;
    once.SetFault({.nth = call});
    Result<OpenedLog> opened = log.Open(once);
    if (once.has_fault()) return std::nullopt;
    // Without that call: then it was not needed for what is told now.
    Wrong wrong;
    if (opened) wrong = CheckStays(log, once, PlainLogOf(opened->contents));
    SimFileSystem lasting = left;
    lasting.SetFault({.nth = call, .lasting = true});
    (void)log.Open(lasting);
    lasting.ClearFault();
    if (!wrong) wrong = CheckRecovered(log, once, again);
    if (!wrong && lasting != once) wrong = CheckRecovered(log, lasting, again);
    if (wrong) {
      return fmt::format("after a crash at call {} of a recovery, {}", call,
                         *wrong);
    }
  }
}

Wrong LogCrashes::CheckRecovered(const LogUnderTest& log,
                                 const SimFileSystem& files, bool again) {
  ++counts_.recoveries;
  Wrong wrong;
  const auto check = [&](SimFileSystem left) {
    if (log.NeverWas(left)) return true;
    raft::Fingerprint fingerprint;
    left.AddTo(fingerprint);
    if (agreeing_.insert(fingerprint.Get()).second) {
      wrong = log.WhyNot(left, log.model());
    }
    if (!wrong && !again && ++recovered_ % kSecondRecoveryEvery == 0) {
      ++counts_.recoveries_twice;
      wrong = CheckRecovery(log, left, /*again=*/true);
    }
    return !wrong;
  };
  counts_.ways += ForEachCrashState(files, check, survivors_);
  SimFileSystem killed = files;
  killed.Kill();
  if (!wrong) check(killed);
  return wrong;
}

// After a sync that failed what is seen need not be what the disk has, though
// its pages are clean: it must be written again by whoever opens it next.
Wrong LogCrashes::CheckFailedSyncs(const LogUnderTest& log,
                                   const SimFileSystem& left) {
  for (uint64_t sync = 1;; ++sync) {
    SimFileSystem files = left;
    files.SetFault({.nth = sync, .of = FileCall::kSyncData});
    (void)log.Open(files);
    if (files.has_fault()) return std::nullopt;
    files.Kill();
    bool torn = false;
    if (Wrong wrong = CheckOpened(log, files, torn)) {
      return fmt::format("after sync {} of a recovery has failed, {}", sync,
                         *wrong);
    }
  }
}

}  // namespace harness
