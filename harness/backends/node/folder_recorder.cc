#include "harness/backends/node/folder_recorder.h"

#include <fcntl.h>
#include <sys/inotify.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <atomic>
#include <bit>
#include <cerrno>
#include <csignal>
#include <system_error>
#include <utility>

namespace harness::node_sim {
namespace {

// Programs seldom use it, and it is ignored by default.
constexpr int kChangeSignal = SIGURG;

thread_local std::atomic<FolderRecorder*> active_recorder = nullptr;

// One per thread, because closing it takes milliseconds.
int ThreadInotify() {
  thread_local const OwnedFd inotify(inotify_init1(IN_NONBLOCK | IN_CLOEXEC));
  return inotify.get();
}

// Returns whether there were any.
bool DropEvents() {
  std::array<char, 4096> events = {};
  bool any = false;
  while (read(ThreadInotify(), events.data(), events.size()) > 0) any = true;
  return any;
}

// The kernel numbers watches in ascending order.
thread_local int newest_watch = 0;
thread_local int removed_watches = 0;
thread_local int watch_error = 0;

void WatchDirectory(const char* path) {
  const int watch = inotify_add_watch(
      ThreadInotify(), path, IN_MODIFY | IN_CREATE | IN_DELETE | IN_MOVE);
  if (watch < 0 && errno != ENOENT) watch_error = errno;
  newest_watch = std::max(newest_watch, watch);
}

void StopWatching() {
  while (removed_watches < newest_watch)
    inotify_rm_watch(ThreadInotify(), ++removed_watches);
}

}  // namespace

FolderRecorder::FolderRecorder(const std::string& folder)
    : dump_(folder, {.on_directory = WatchDirectory}) {
  const int inotify = ThreadInotify();
  struct sigaction action = {};
  action.sa_handler = OnSignal;
  action.sa_flags = SA_RESTART;
  const f_owner_ex owner = {.type = F_OWNER_TID, .pid = gettid()};
  if (sigaction(kChangeSignal, &action, nullptr) != 0 ||
      fcntl(inotify, F_SETSIG, kChangeSignal) != 0 ||
      fcntl(inotify, F_SETFL, O_ASYNC | O_NONBLOCK) != 0 ||
      fcntl(inotify, F_SETOWN_EX, &owner) != 0) {
    throw std::system_error(errno, std::generic_category(),
                            "cannot set up inotify");
  }
  // Each copy also watches the directories that are new.
  if (dump_.Append() == FolderDump::Outcome::kFailed) error_ = errno;
  // The signal for an event that is already queued would be lost.
  active_recorder = this;
  DropEvents();
}

FolderRecorder::~FolderRecorder() {
  FolderRecorder* self = this;
  if (active_recorder.compare_exchange_strong(self, nullptr)) StopWatching();
}

void FolderRecorder::CountOperation() {
  constexpr size_t kDenseBytes = size_t{64} << 20U;
  const bool is_dense =
      ++operations_ <= kDenseCopies && dump_.size() < kDenseBytes;
  if (!is_dense && !std::has_single_bit(operations_)) return;
  Copy& copy = copies_[count_++];
  copy.operation = operations_;
  copy.begin = dump_.size();
  const FolderDump::Outcome outcome = dump_.Append();
  if (outcome == FolderDump::Outcome::kCopied) copy.end = dump_.size();
  if (outcome == FolderDump::Outcome::kFailed) error_ = errno;
}

void FolderRecorder::OnSignal(int /*signal*/) {
  FolderRecorder* const self = active_recorder;
  const int interrupted_errno = errno;
  if (self != nullptr && DropEvents()) self->CountOperation();
  errno = interrupted_errno;
}

size_t FolderRecorder::Finish() {
  active_recorder = nullptr;
  StopWatching();
  if (watch_error != 0) error_ = std::exchange(watch_error, 0);
  if (error_ != 0)
    throw std::system_error(error_, std::generic_category(),
                            "cannot watch and copy a state's folder");
  return count_;
}

std::optional<FolderImage> FolderRecorder::ImageOf(size_t copy) const {
  const Copy& one = copies_.at(copy);
  if (!one.end) return std::nullopt;
  return dump_.Parse(one.begin, *one.end);
}

}  // namespace harness::node_sim
