// The calls that open, create, rename and remove files. The kernel runs them,
// and the disk learns what has changed.
#include <fcntl.h>
#include <linux/openat2.h>
#include <sys/stat.h>
#include <sys/syscall.h>

#include <array>
#include <cerrno>
#include <climits>

#include "harness/chaos/supervisor/calls.h"
#include "harness/chaos/supervisor/sandbox.h"
#include "harness/chaos/supervisor/system_files.h"

namespace harness::supervisor {
namespace {

// The indexes of the arguments that name a file.
struct PathArguments {
  int directory = kNoDirectory;
  int path = 0;
};

// Resolves `path` as the thread would, among the mounts of its machine.
Fd LookUpAs(const Thread& thread, const std::string& path) {
  const Fd root = OpenInProc(std::to_string(thread.tid()) + "/root");
  const open_how how = {O_PATH | O_CLOEXEC, 0, RESOLVE_IN_ROOT};
  while (true) {
    Fd file(syscall(SYS_openat2, root.get(), path.c_str(), &how, sizeof how));
    if (file.valid() || errno != EAGAIN) return file;
  }
}

std::optional<struct stat> StatusIn(const Fd& directory,
                                    const std::string& name) {
  struct stat info{};
  if (fstatat(directory.get(), name.c_str(), &info, AT_SYMLINK_NOFOLLOW) != 0) {
    return std::nullopt;
  }
  return info;
}

// Lets the kernel run a call that may change the names at `paths`.
long ExecuteOnNames(World& world, Thread& thread,
                    std::initializer_list<PathArguments> paths) {
  std::vector<Fd> directories;
  std::vector<NameChange> changes;
  for (const auto& [base, index] : paths) {
    std::string path = AbsolutePath(thread, base, index);
    path.erase(path.find_last_not_of('/') + 1);
    const size_t last = path.rfind('/') + 1;
    Fd directory = LookUpAs(thread, path.substr(0, last));
    NameChange change;
    if (fstat(directory.get(), &change.directory) != 0 ||
        !world.disk.Holds(change.directory.st_dev)) {
      return thread.Execute();
    }
    change.name = path.substr(last);
    change.before = StatusIn(directory, change.name);
    std::array<char, PATH_MAX + 1> target{};
    if (change.before && S_ISLNK(change.before->st_mode) &&
        readlinkat(directory.get(), change.name.c_str(), target.data(),
                   PATH_MAX) > 0) {
      change.link_target = target.data();
    }
    directories.push_back(std::move(directory));
    changes.push_back(std::move(change));
  }
  const long result = thread.Execute();
  if (result < 0) return result;
  for (size_t i = 0; i < changes.size(); ++i) {
    changes[i].after = StatusIn(directories[i], changes[i].name);
  }
  world.disk.NoteNames(thread.machine(), changes, RealTime(world, thread));
  return result;
}

template <PathArguments... kPaths>
Next ChangeNames(World& world, Thread& thread, PendingCall& /*call*/) {
  ExecuteOnNames(world, thread, {kPaths...});
  return Next::kResume;
}

int OpenFlags(const Thread& thread) {
  switch (thread.number()) {
    case SYS_creat:
      return O_WRONLY | O_CREAT | O_TRUNC;
    case SYS_open:
      return thread.Int(1);
    case SYS_openat:
      return thread.Int(2);
    default:
      return thread.Read<int>(thread.Argument(2));
  }
}

void NoteTruncated(World& world, const Thread& thread, const Fd& file) {
  struct stat info{};
  if (!IsRegularOnDisk(world, file, info)) return;
  world.disk.NoteWrite(thread.machine(), info, RealTime(world, thread))
      .NoteTruncation(info.st_size);
}

template <PathArguments kPath>
Next OpenFile(World& world, Thread& thread, PendingCall& /*call*/) {
  RefreshSystemFile(world, thread,
                    AbsolutePath(thread, kPath.directory, kPath.path));
  const int flags = OpenFlags(thread);
  if ((flags & (O_ACCMODE | O_CREAT | O_TRUNC)) == 0) return Next::kResume;
  const long result = (flags & O_CREAT) != 0
                          ? ExecuteOnNames(world, thread, {kPath})
                          : thread.Execute();
  if (result < 0) return Next::kResume;
  const Fd file = thread.Borrow(static_cast<int>(result));
  struct stat info{};
  if ((flags & O_ACCMODE) != 0 && IsRegularOnDisk(world, file, info)) {
    world.disk.NoteOpenForWriting(thread.machine(), file);
  }
  if ((flags & O_TRUNC) != 0) NoteTruncated(world, thread, file);
  return Next::kResume;
}

template <PathArguments kPath>
Next ReadLink(World& world, Thread& thread, PendingCall& /*call*/) {
  RefreshSystemFile(world, thread,
                    AbsolutePath(thread, kPath.directory, kPath.path));
  return Next::kResume;
}

Next TruncateFile(World& world, Thread& thread, PendingCall& /*call*/) {
  const Fd file = thread.number() == SYS_ftruncate
                      ? thread.Borrow(thread.Int(0))
                      : LookUpAs(thread, AbsolutePath(thread, kNoDirectory, 0));
  if (thread.Execute() == 0) NoteTruncated(world, thread, file);
  return Next::kResume;
}

}  // namespace

std::string AbsolutePath(const Thread& thread, int directory, int index) {
  std::string path = thread.ReadBytes(thread.Argument(index), PATH_MAX);
  path.resize(std::min(path.find('\0'), path.size()));
  if (path.empty() || path.starts_with('/')) return path;
  const int base = directory == kNoDirectory ? AT_FDCWD : thread.Int(directory);
  return ReadLinkInProc(
             std::to_string(thread.tid()) +
             (base == AT_FDCWD ? "/cwd" : "/fd/" + std::to_string(base))) +
         "/" + path;
}

CallTable NameCalls() {
  constexpr PathArguments kFirst = {kNoDirectory, 0};
  constexpr PathArguments kSecondPath = {kNoDirectory, 1};
  constexpr PathArguments kFirstAt = {0, 1};
  constexpr PathArguments kSecondAt = {2, 3};
  return {{SYS_open, OpenFile<kFirst>},
          {SYS_creat, OpenFile<kFirst>},
          {SYS_openat, OpenFile<kFirstAt>},
          {SYS_openat2, OpenFile<kFirstAt>},
          {SYS_readlink, ReadLink<kFirst>},
          {SYS_readlinkat, ReadLink<kFirstAt>},
          {SYS_truncate, TruncateFile},
          {SYS_ftruncate, TruncateFile},
          {SYS_mkdir, ChangeNames<kFirst>},
          {SYS_mknod, ChangeNames<kFirst>},
          {SYS_rmdir, ChangeNames<kFirst>},
          {SYS_unlink, ChangeNames<kFirst>},
          {SYS_mkdirat, ChangeNames<kFirstAt>},
          {SYS_mknodat, ChangeNames<kFirstAt>},
          {SYS_unlinkat, ChangeNames<kFirstAt>},
          {SYS_link, ChangeNames<kSecondPath>},
          {SYS_symlink, ChangeNames<kSecondPath>},
          {SYS_linkat, ChangeNames<kSecondAt>},
          {SYS_symlinkat, ChangeNames<PathArguments{1, 2}>},
          {SYS_rename, ChangeNames<kFirst, kSecondPath>},
          {SYS_renameat, ChangeNames<kFirstAt, kSecondAt>},
          {SYS_renameat2, ChangeNames<kFirstAt, kSecondAt>}};
}

}  // namespace harness::supervisor
