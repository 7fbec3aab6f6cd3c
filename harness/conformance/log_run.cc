#include "harness/conformance/log_run.h"

#include <algorithm>
#include <chrono>
#include <cstdlib>
#include <filesystem>
#include <optional>
#include <utility>

#include "harness/conformance/check.h"
#include "harness/conformance/write_generator.h"
#include "raft/durable/file_system/posix_file_system.h"

namespace harness::conformance {

using node_sim::WorkerId;

LogRun::LogRun(OpenLogStore open, bool real_folder, uint64_t seed)
    : open_(std::move(open)), random_(seed) {
  if (!real_folder) {
    disk_.EnsureDirectory(node_sim::kLogDirectory);
    return;
  }
  const char* const test = std::getenv("TEST_TMPDIR");
  const auto parent =
      test != nullptr ? test : std::filesystem::temp_directory_path();
  folder_ = parent / "raftproof-log-XXXXXX";
  if (mkdtemp(folder_.data()) == nullptr) {
    FailOn("cannot create a folder in " + parent.string());
  }
}

LogRun::~LogRun() {
  process_.reset();
  std::error_code ignored;
  if (!folder_.empty()) std::filesystem::remove_all(folder_, ignored);
}

bool LogRun::IsFaulty() const { return disk_.damage().any(); }

bool LogRun::MustEnd() const {
  return process_->failure || disk_.damage().power_is_off;
}

template <typename T>
bool LogRun::Succeeded(const char* call, const raft::Result<T>& result) {
  if (result) return true;
  if (!IsFaulty()) FailOn(Mismatch(call, "success", result.error().Text()));
  process_->failure = result.error();
  return false;
}

void LogRun::OnLoop(const std::function<void()>& call) {
  process_->executor().RunAs(WorkerId::kLoop, call);
}

bool LogRun::Open() {
  history_.emplace_back("open");
  process_ = std::make_unique<LogProcess>(random_.Next());
  node_sim::SimExecutor& executor = process_->executor();
  const NodeStorage simulated = {[this, &executor] {
                                   made_files_ = true;
                                   return disk_.Mount(executor);
                                 },
                                 std::string(node_sim::kLogDirectory)};
  const NodeStorage real = {
      [] { return std::make_unique<raft::durable::PosixFileSystem>(); },
      folder_};
  const bool joins = random_.Below(4) == 0;
  const auto is_new = [this] {
    const LogContents log = expected_.shown();
    return log.last() == 0 && log.hard_state.empty();
  };
  // The store may write the initial members by itself, as DiskLog does.
  if (is_new()) expected_.Write(InitialWrite(), /*atomic=*/true);
  auto store = open_(folder_.empty() ? simulated : real, executor);
  if (!Succeeded("opening", store)) return false;
  process_->Adopt(*std::move(store));
  if (IsFaulty() || !Recover()) return false;
  process_->Start();
  if (is_new() && !joins) Issue(InitialWrite(), /*atomic=*/true);
  return true;
}

bool LogRun::Recover() {
  const raft::LogStore& store = process_->store();
  const std::optional<std::string> identity =
      store.keeps_identity() ? store.identity() : std::nullopt;
  if (store.keeps_identity() && !identity) {
    FailOn(Mismatch("identity", "a string, empty for a new log", "nullopt"));
  }
  if (!store.keeps_identity() && !store.is_volatile()) {
    notices_.insert(
        "keeps_identity() is false, so a node starts on this store only with "
        "IdentityMode::kOff, without leases and without a state on disk");
  }
  std::optional<LogContents> found;
  try {
    found = ReadContents(store.view(), [] { return false; });
  } catch (const std::exception&) {
    if (IsFaulty()) return false;
    throw;
  }
  if (!found) {
    throw std::runtime_error(
        Mismatch("view() before Start", "data", "temporarily unavailable"));
  }
  expected_.Recover(*found, identity);
  applied_ = found->snapshot.index;
  saved_ = nullptr;
  if (random_.Below(2) == 0) return true;
  if (!SaveIdentity()) return false;
  expected_.MakeIdentityDurable();
  return true;
}

void LogRun::Work(uint64_t steps) {
  for (; steps > 0 && !MustEnd(); --steps) {
    const uint64_t kind = random_.Below(20);
    if (kind < 8) {
      Write();
    } else if (kind < 11) {
      saved_ ? Compact(std::exchange(saved_, nullptr)) : Save();
    } else if (kind < 12) {
      SaveIdentity();
    } else if (kind < 14) {
      Drain();
    } else {
      for (const WorkerId worker : node_sim::kWorkers) {
        if (random_.Below(2) == 0) Run(worker, 1 + random_.Below(4));
      }
    }
  }
}

bool LogRun::Write() {
  const LogWrite write = DrawWrite(random_, expected_.shown(), applied_max_);
  Issue(write, /*atomic=*/false);
  return write.waits;
}

void LogRun::Issue(const LogWrite& write, bool atomic) {
  std::string text = atomic ? "Write(the initial members: " : "Write(";
  if (write.snapshot) {
    text += fmt::format("snapshot {}, ", write.snapshot->index);
  }
  if (!write.entries.empty()) {
    text += fmt::format("entries {} to {} of term {}, ", write.entries[0].index,
                        write.entries.back().index, write.entries[0].term);
  }
  if (write.hard_state) text += Show(*write.hard_state) + ", ";
  history_.push_back(fmt::format("{}waits {})", text, write.waits));
  expected_.Write(write, atomic);
  OnLoop([&] {
    const auto* const state = write.hard_state ? &*write.hard_state : nullptr;
    Succeeded("Write", process_->store().Write(write.snapshot, write.entries,
                                               state, write.waits));
  });
}

void LogRun::Save() {
  const LogContents log = expected_.shown();
  if (applied_ <= log.snapshot.index) return;
  const raft::Snapshot whole = TestSnapshot({log.TermAt(applied_), applied_});
  const bool fails = random_.Below(8) == 0;
  const auto pieces =
      [&](const raft::StateMachine::Put& put) -> raft::Result<void> {
    const std::string_view data = whole.data.view();
    put(data.substr(0, data.size() / 2));
    if (fails) return raft::Fail(raft::ErrorCode::kBadState, "injected error");
    put(data.substr(data.size() / 2));
    return {};
  };
  history_.push_back(fmt::format("Save(snapshot {}{})", applied_,
                                 fails ? ", whose data returns an error" : ""));
  if (!fails) expected_.Save(whole);
  raft::Result<raft::SnapshotPtr> saved;
  process_->executor().RunAs(WorkerId::kSnapshot, [&] {
    saved = process_->store().Save(
        {{}, whole.conf_state, whole.index, whole.term}, pieces);
  });
  if (fails && saved) FailOn(Mismatch("Save", "the data's error", "success"));
  if (!saved && (fails || IsFaulty())) return;  // A node continues.
  saved_ = ValueOf("Save", saved);
  if (!saved_ || saved_->index != whole.index || saved_->term != whole.term) {
    FailOn(Mismatch("Save", Show(whole), saved_ ? Show(*saved_) : "null"));
  }
}

void LogRun::Compact(const raft::SnapshotPtr& saved) {
  const bool overtaken = saved->index < expected_.shown().snapshot.index;
  const uint64_t keep = overtaken               ? raft::kUnlimited
                        : random_.Below(4) == 0 ? 1000
                                                : random_.Below(3);
  history_.push_back(
      fmt::format("Compact(snapshot {}, keep {})", saved->index, keep));
  expected_.Compact(TestSnapshot({saved->term, saved->index}));
  raft::LogStore& store = process_->store();
  const raft::Index first_max =
      std::max(store.view().FirstIndex(),
               saved->index - std::min(saved->index, keep) + 1);
  OnLoop([&] { store.Compact(saved, keep); });
  if (store.view().FirstIndex() <= first_max) return;
  FailOn(Mismatch("FirstIndex after Compact",
                  fmt::format("at most {}", first_max),
                  store.view().FirstIndex()));
}

bool LogRun::SaveIdentity() {
  if (!process_->store().keeps_identity()) return true;
  const std::string bytes(TestData(random_.Next(), 30).view());
  history_.push_back(fmt::format("SaveIdentity({})", Show(bytes)));
  expected_.SaveIdentity(bytes);
  raft::Result<void> saved;
  OnLoop([&] { saved = process_->store().SaveIdentity(bytes); });
  return Succeeded("SaveIdentity", saved);
}

void LogRun::Run(WorkerId worker, size_t tasks_max) {
  process_->Run(worker, tasks_max);
  if (std::string note = disk_.TakeNote(); !note.empty()) {
    history_.push_back(std::move(note));
  }
  if (const size_t writes = std::exchange(process_->acknowledged, 0)) {
    history_.push_back(fmt::format("written({})", writes));
    expected_.Acknowledge(writes);
  }
  if (const auto& failure = process_->failure; failure && !IsFaulty()) {
    FailOn(Mismatch("`written`", "a count", failure->Text()));
  }
  const std::string thrown = process_->executor().TakeException();
  if (!IsFaulty()) FailOn(thrown);
  if (worker != WorkerId::kLoop || MustEnd()) return;
  if (expected_.unacknowledged() == 0) {
    applied_ = expected_.shown().hard_state.commit;
    applied_max_ = std::max(applied_max_, applied_);
  }
  OnLoop([this] { process_->store().Turn(applied_, /*outdated=*/false); });
}

void LogRun::Drain() {
  for (int round = 0; round < 1000 && !MustEnd(); ++round) {
    for (const WorkerId worker : node_sim::kWorkers) Run(worker);
    if (!process_->IsIdle()) continue;
    if (expected_.unacknowledged() == 0) return;
    process_->executor().Advance(std::chrono::milliseconds(10));
    process_->executor().FireTimer();
  }
  if (MustEnd() || expected_.unacknowledged() == 0) return;
  FailOn(Mismatch(
      "once the workers of the given executor are idle",
      fmt::format("written({}) or an error", expected_.unacknowledged()),
      "no call"));
}

void LogRun::CompareView(bool may_wait) {
  OnLoop([&] {
    CheckUnappliedEntries();
    const auto shown = ReadContents(process_->store().view(), [&] {
      if (!may_wait) return false;
      const size_t before = process_->resumed;
      Drain();
      if (process_->resumed == before) {
        notices_.insert(
            "a deferred read ended without written(0), so a follower that lags "
            "waits for a heartbeat after each such read");
      }
      return true;
    });
    if (shown) FailOn(Difference(expected_.shown(), *shown));
  });
}

// A node stops if it has to wait for these (raft/storage/storage.h).
void LogRun::CheckUnappliedEntries() {
  const raft::Storage& view = process_->store().view();
  const auto expect = [this](std::string_view call, raft::Index index,
                             const auto& result) {
    if (result ||
        result.error().code != raft::ErrorCode::kLogTemporarilyUnavailable) {
      return;
    }
    FailOn(Mismatch(
        fmt::format("{} of index {} after Turn({})", call, index, applied_),
        "no deferred read", result.error().Text()));
  };
  for (raft::Index index = std::max(applied_, view.FirstIndex() - 1);
       index <= view.LastIndex(); ++index) {
    expect("TermAt", index, view.TermAt(index));
    if (index == applied_ || index < view.FirstIndex()) continue;
    raft::EntryList entries;
    expect("Entries", index,
           view.Entries(index, index + 1, raft::kUnlimited, entries));
  }
}

void LogRun::Stop() {
  history_.emplace_back("Stop");
  const bool failed = process_->failure.has_value();
  if (!Succeeded("Stop", process_->Stop())) return;
  if (failed) FailOn(Mismatch("Stop after a failed write", "kIo", "success"));
  expected_.MakeDurable();
}

void LogRun::End(const std::string& how) {
  history_.push_back(how);
  disk_.Disconnect();
  process_.reset();
  disk_.EndProcess();
  disk_.TakeNote();
}

std::string LogRun::History() const {
  constexpr size_t kEventsMax = 16;
  std::string text;
  for (size_t i = history_.size() - std::min(history_.size(), kEventsMax);
       i < history_.size(); ++i) {
    text += "\n    " + history_[i];
  }
  if (folder_.empty() && !made_files_) {
    text +=
        "\n  The store did not call make_files(). If it opens files itself, "
        "set real_folder.";
  }
  return text;
}

}  // namespace harness::conformance
