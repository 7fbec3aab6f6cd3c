// The simulated, the POSIX and the forgetful file system give the same result
// for every call, and keep the same files once everything is synced.
//
// An input is a byte of flags, followed by calls of three bytes each.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <filesystem>
#include <span>
#include <string>
#include <string_view>
#include <system_error>
#include <type_traits>
#include <utility>
#include <vector>

#include "harness/world/disk/sim_file_system.h"
#include "raft/base/check.h"
#include "raft/base/error.h"
#include "raft/durable/crc32c.h"
#include "raft/durable/file_system/file_system.h"
#include "raft/durable/file_system/paths.h"
#include "raft/durable/file_system/posix_file_system.h"
#include "raft/durable/forgetful/forgetful_file_system.h"

namespace harness {
namespace {

using raft::Result;
using raft::durable::FileHandle;
using raft::durable::FileSystem;
using raft::durable::ForgetfulFileSystem;
using raft::durable::Join;
using raft::durable::OpenMode;
using raft::durable::PathKind;
using raft::durable::PosixFileSystem;

using Bytes = std::span<const uint8_t>;
using Transcript = std::vector<std::string>;  // Each call with its result.

constexpr size_t kCallBytes = 3;
constexpr size_t kCallsMax = 200;
constexpr std::array kDirectories = {"", "", "/a", "/b"};
constexpr std::array kNames = {"/a", "/b", "/c", "/a"};
// Around the borders of sectors.
constexpr std::array<uint64_t, 8> kNumbers = {0,   1,   9,    511,
                                              512, 513, 1024, 1700};

std::string Show(std::string_view data) {
  return fmt::format("{} bytes #{:08x}", data.size(),
                     raft::durable::ExtendCrc32c(0, data));
}

// The texts of errors may differ, but not their code.
std::string Show(const raft::Error& error) {
  return error.code == raft::ErrorCode::kIo ? "kIo" : "another error";
}

template <typename T>
std::string Show(const Result<T>& result) {
  if (!result) return Show(result.error());
  if constexpr (std::is_void_v<T>) {
    return "ok";
  } else if constexpr (std::is_same_v<T, PathKind>) {
    constexpr std::array kKinds = {"nothing", "file", "directory", "other"};
    return kKinds.at(std::to_underlying(*result));
  } else {
    return fmt::format("{}", *result);
  }
}

// Makes the calls of an input below one directory.
class Caller {
 public:
  Caller(FileSystem& files, std::string root, bool links)
      : files_(files), root_(std::move(root)), links_(links) {}

  Transcript Run(Bytes calls) {
    Transcript lines;
    for (; calls.size() >= kCallBytes; calls = calls.subspan(kCallBytes)) {
      const uint8_t kind = calls[0] % 16;
      std::string line =
          kind < 9 ? CallWithPath(kind, calls[1], calls[2])
                   : CallWithFile(kind, calls[1], calls[2], lines.size());
      if (!line.empty()) lines.push_back(std::move(line));
    }
    for (const OpenFile& file : open_) files_.Close(file.handle);
    lines.push_back("sync everything: " + SyncTree(""));
    return lines;
  }

 private:
  struct OpenFile {
    FileHandle handle = 0;
    bool writable = false;
    std::string path;
  };

  PathKind KindOf(const std::string& path) {
    return files_.Kind(root_ + path).value_or(PathKind::kNothing);
  }

  // This and the next function return "" if FileSystem does not allow the call.
  std::string CallWithPath(uint8_t kind, uint8_t first, uint8_t second) {
    const std::string directory = kDirectories[first / 4 % 4];
    const std::string path = directory + kNames[first % 4];
    const auto line = [&](std::string_view call, const auto& result) {
      return fmt::format("{} {}: {}", call, path, Show(result));
    };
    switch (kind) {
      case 0:
        return Open(path, OpenMode::kCreate, "create");
      case 1:
        if (second % 2 == 0)
          return Open(path, OpenMode::kWrite, "open to write");
        if (KindOf(path) == PathKind::kDirectory) return "";
        return Open(path, OpenMode::kRead, "open to read");
      case 2:
        return line("kind of", files_.Kind(root_ + path));
      case 3: {
        const std::string to = directory + kNames[second % 4];
        // POSIX replaces an empty directory, which FileSystem does not promise.
        if (KindOf(path) == PathKind::kDirectory &&
            KindOf(to) == PathKind::kDirectory)
          return "";
        return line("rename to " + to + " from",
                    files_.Rename(root_ + path, root_ + to));
      }
      case 4: {
        if (!links_) return "";
        const std::string to =
            std::string(kDirectories[second / 4 % 4]) + kNames[second % 4];
        return line("link " + to + " to",
                    files_.Link(root_ + path, root_ + to));
      }
      case 5:
        return line("remove", files_.Remove(root_ + path));
      case 6:
        return line("make directory", files_.MakeDirectory(root_ + path));
      case 7:
        return fmt::format("list {}/: {}", directory,
                           Show(files_.List(root_ + directory)));
      default:
        return fmt::format("sync {}/: {}", directory,
                           Show(files_.SyncDirectory(root_ + directory)));
    }
  }

  std::string CallWithFile(uint8_t kind, uint8_t first, uint8_t second,
                           size_t number) {
    if (open_.empty()) return "";
    const auto which = static_cast<std::ptrdiff_t>(first % open_.size());
    const OpenFile file = *(open_.begin() + which);
    if (kind > 11 && !file.writable) return "";
    const uint64_t offset = kNumbers[second % 8];
    const uint64_t size = kNumbers[second / 8 % 8];
    const auto line = [&](std::string_view call, const std::string& result) {
      return fmt::format("{} in open file {} ({}): {}", call, which, file.path,
                         result);
    };
    switch (kind) {
      case 9:
        files_.Close(file.handle);
        open_.erase(open_.begin() + which);
        return line("close", "ok");
      case 10: {
        std::string room(size, '?');
        const Result<size_t> count = files_.Read(file.handle, offset, room);
        return line(fmt::format("read {} at {}", size, offset),
                    fmt::format("{}, {}, size {}", Show(count),
                                Show(std::string_view(room).substr(
                                    0, count.value_or(0))),
                                Show(files_.Size(file.handle))));
      }
      case 11:
        return line("sync", Show(files_.SyncData(file.handle)));
      case 12:
        return line("lock", Show(files_.Lock(file.handle)));
      case 13:
        return second >= 128
                   ? line(fmt::format("preallocate {}", offset),
                          Show(files_.Preallocate(file.handle, offset)))
                   : line(fmt::format("truncate to {}", offset),
                          Show(files_.Truncate(file.handle, offset)));
      default: {
        std::string data(size, '\0');
        for (char& byte : data) byte = static_cast<char>(++number % 251);
        return line(fmt::format("write {} at {}", size, offset),
                    Show(files_.Write(file.handle, offset, data)));
      }
    }
  }

  std::string Open(const std::string& path, OpenMode mode,
                   std::string_view call) {
    const Result<FileHandle> file = files_.Open(root_ + path, mode);
    if (file) open_.push_back({*file, mode != OpenMode::kRead, path});
    return fmt::format("{} {}: {}", call, path,
                       file ? "ok" : Show(file.error()));
  }

  // Syncs and describes everything at and below `path`.
  std::string SyncTree(const std::string& path) {
    const std::string whole = root_ + path;
    if (KindOf(path) == PathKind::kFile) {
      const Result<FileHandle> file = files_.Open(whole, OpenMode::kWrite);
      if (!file) return Show(file.error());
      const Result<void> synced = files_.SyncData(*file);
      files_.Close(*file);
      if (!synced) return Show(synced);
      const Result<std::string> data = raft::durable::ReadFile(files_, whole);
      return data ? Show(std::string_view(*data)) : Show(data.error());
    }
    const auto names = files_.List(whole);
    if (!names) return Show(names);
    std::string text;
    for (const std::string& name : *names) {
      text += fmt::format("{} ({}), ", name,
                          SyncTree(fmt::format("{}/{}", path, name)));
    }
    return text + Show(files_.SyncDirectory(whole));
  }

  FileSystem& files_;
  const std::string root_;
  const bool links_;
  std::vector<OpenFile> open_;
};

// Returns the first difference from `posix` with the calls before it, or "".
std::string Difference(std::string_view name, const Transcript& actual,
                       const Transcript& posix) {
  const auto [found, expected] = std::ranges::mismatch(actual, posix);
  if (found == actual.end() || expected == posix.end()) return "";
  return fmt::format(
      "{} differs from POSIX\n  expected {}\n  got      {}\nThe calls "
      "before:\n  {}",
      name, *expected, *found, fmt::join(actual.begin(), found, "\n  "));
}

std::string Compare(const std::string& folder, uint8_t flags, Bytes calls) {
  // The forgetful file system has no hard links, and real syncs are slow.
  const bool links = flags % 4 == 1;
  PosixFileSystem posix(/*syncs=*/flags == UINT8_MAX);
  const std::string real = Join(folder, "posix");
  posix.MakeDirectory(real).value();
  const Transcript expected = Caller(posix, real, links).Run(calls);

  SimFileSystem simulated;
  simulated.MakeDirectory("root").value();
  simulated.SyncDirectory("/").value();
  std::string wrong = Difference(
      "SimFileSystem", Caller(simulated, "root", links).Run(calls), expected);
  if (!wrong.empty()) return wrong;
  simulated.Crash(std::vector<uint32_t>(simulated.CrashChoices().size(), 0));
  wrong =
      Difference("SimFileSystem after a power cut",
                 Caller(simulated, "root", links).Run({}), {expected.back()});
  if (!wrong.empty() || links) return wrong;

  const std::string root = Join(folder, "forgetful");
  posix.MakeDirectory(root).value();
  {
    ForgetfulFileSystem forgetful(
        ForgetfulFileSystem::MakeDisk({.root = root,
                                       .nameless = Join(folder, "nameless"),
                                       .seed = flags,
                                       .sync_us_max = 0,
                                       .faults = ""})
            .value());
    wrong = Difference("ForgetfulFileSystem",
                       Caller(forgetful, root, links).Run(calls), expected);
  }
  if (!wrong.empty()) return wrong;
  return Difference("ForgetfulFileSystem after a kill",
                    Caller(posix, root, links).Run({}), {expected.back()});
}

}  // namespace
}  // namespace harness

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  if (size == 0) return 0;
  const char* const test = std::getenv("TEST_TMPDIR");
  const auto parent =
      test != nullptr ? test : std::filesystem::temp_directory_path();
  std::string folder = parent / "raftproof-files-XXXXXX";
  RAFT_CHECK(mkdtemp(folder.data()) != nullptr, "cannot create a folder in {}",
             parent.string());
  const size_t used =
      std::min(size - 1, harness::kCallsMax * harness::kCallBytes);
  const std::string wrong = harness::Compare(folder, data[0], {data + 1, used});
  std::error_code ignored;
  std::filesystem::remove_all(folder, ignored);
  RAFT_CHECK(wrong.empty(), "{}", wrong);
  return 0;
}
