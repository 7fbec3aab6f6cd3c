#include "harness/backends/node/folder_recorder.h"

#include <dirent.h>
#include <fcntl.h>
#include <sys/inotify.h>
#include <sys/sendfile.h>
#include <sys/stat.h>
#include <unistd.h>

#include <array>
#include <atomic>
#include <bit>
#include <cerrno>
#include <charconv>
#include <climits>
#include <csignal>
#include <filesystem>
#include <string_view>
#include <system_error>
#include <utility>

namespace harness::node_sim {
namespace {

// Programs seldom use it, and it is ignored by default.
constexpr int kChangeSignal = SIGURG;

thread_local std::atomic<FolderRecorder*> active_recorder = nullptr;

class OwnedFd {
 public:
  explicit OwnedFd(int fd) : fd_(fd) {}
  ~OwnedFd() { close(fd_); }
  OwnedFd(const OwnedFd&) = delete;
  int get() const { return fd_; }

 private:
  const int fd_;
};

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

bool IsSampled(uint64_t operation) {
  return operation <= 32 || std::has_single_bit(operation);
}

// The copy runs in a signal handler, so it makes only system calls.
bool CopyFolderAt(int from, const char* from_name, int to, const char* to_name);

bool CopyEntryAt(int from, int to, const char* name) {
  struct stat status = {};
  if (fstatat(from, name, &status, AT_SYMLINK_NOFOLLOW) != 0) return false;
  if (S_ISDIR(status.st_mode)) return CopyFolderAt(from, name, to, name);
  if (S_ISLNK(status.st_mode)) {
    std::array<char, PATH_MAX + 1> target = {};
    return readlinkat(from, name, target.data(), PATH_MAX) > 0 &&
           symlinkat(target.data(), to, name) == 0;
  }
  if (!S_ISREG(status.st_mode)) return true;
  const OwnedFd source(openat(from, name, O_RDONLY | O_CLOEXEC));
  const OwnedFd copy(openat(to, name, O_WRONLY | O_CREAT | O_CLOEXEC, 0600));
  ssize_t sent = 1;
  while (sent > 0) sent = sendfile(copy.get(), source.get(), nullptr, 1U << 30);
  return sent == 0;
}

bool CopyFolderAt(int from, const char* from_name, int to,
                  const char* to_name) {
  if (mkdirat(to, to_name, 0700) != 0) return false;
  const OwnedFd source(openat(from, from_name, O_DIRECTORY | O_CLOEXEC));
  const OwnedFd copy(openat(to, to_name, O_DIRECTORY | O_CLOEXEC));
  // Each read takes as many entries as fit, and the seek keeps only the first.
  dirent64 entry = {};
  ssize_t size = 0;
  while ((size = getdents64(source.get(), &entry, sizeof entry)) > 0) {
    const std::string_view name = entry.d_name;
    const bool is_link_up = name == "." || name == "..";
    if (!is_link_up && !CopyEntryAt(source.get(), copy.get(), entry.d_name)) {
      return false;
    }
    if (lseek(source.get(), entry.d_off, SEEK_SET) < 0) return false;
  }
  return size == 0;
}

}  // namespace

FolderRecorder::FolderRecorder(const std::string& folder, std::string copies)
    : folder_(folder), copies_(std::move(copies)) {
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
  Watch(folder);
  for (const auto& entry :
       std::filesystem::recursive_directory_iterator(folder)) {
    if (entry.is_directory()) Watch(entry.path());
  }
  DropEvents();
  active_recorder = this;
}

FolderRecorder::~FolderRecorder() { Stop(); }

void FolderRecorder::Watch(const std::string& folder) {
  watches_.push_back(
      inotify_add_watch(ThreadInotify(), folder.c_str(),
                        IN_MODIFY | IN_CREATE | IN_DELETE | IN_MOVE));
  if (watches_.back() >= 0) return;
  throw std::system_error(errno, std::generic_category(),
                          "cannot watch " + folder);
}

void FolderRecorder::Stop() {
  active_recorder = nullptr;
  for (const int watch : std::exchange(watches_, {})) {
    inotify_rm_watch(ThreadInotify(), watch);
  }
}

void FolderRecorder::OnSignal(int /*signal*/) {
  FolderRecorder* const self = active_recorder;
  if (self == nullptr) return;
  const int interrupted_errno = errno;
  if (DropEvents()) {
    const uint64_t operation = self->operations_ + 1;
    self->operations_ = operation;
    std::array<char, 24> name = {};
    std::to_chars(name.begin(), name.end(), operation);
    const OwnedFd copies(open(self->copies_.c_str(), O_DIRECTORY | O_CLOEXEC));
    if (IsSampled(operation) && !CopyFolderAt(AT_FDCWD, self->folder_.c_str(),
                                              copies.get(), name.data())) {
      self->error_ = errno;
    }
  }
  errno = interrupted_errno;
}

std::vector<FolderCopy> FolderRecorder::Finish() {
  Stop();
  if (error_ != 0) {
    throw std::system_error(error_, std::generic_category(),
                            "cannot copy " + folder_);
  }
  std::vector<FolderCopy> copies;
  for (uint64_t i = 1; i <= operations_; ++i) {
    if (IsSampled(i)) copies.push_back({i, copies_ + "/" + std::to_string(i)});
  }
  return copies;
}

}  // namespace harness::node_sim
