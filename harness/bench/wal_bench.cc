// How fast a write-ahead log is, part by part; ci/interop bench prints all
// parts beside those of etcd's package (harness/interop/bench.go).
#include <fcntl.h>
#include <fmt/format.h>
#include <sys/resource.h>
#include <unistd.h>

#include <CLI/CLI.hpp>
#include <chrono>
#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <string>
#include <type_traits>
#include <utility>
#include <vector>

#include "harness/flags/checked_output.h"
#include "raft/base/error.h"
#include "raft/base/payload.h"
#include "raft/durable/disk_storage/disk_storage.h"
#include "raft/durable/file_system/posix_file_system.h"
#include "raft/durable/wal/log.h"
#include "raft/types.h"

namespace {

using Clock = std::chrono::steady_clock;
using raft::durable::DiskOptions;
using raft::durable::DiskStorage;
using raft::wal::Log;

double SecondsSince(Clock::time_point began) {
  return std::chrono::duration<double>(Clock::now() - began).count();
}

template <typename T>
T Take(raft::Result<T> result) {
  if (result) {
    if constexpr (std::is_void_v<T>) {
      return;
    } else {
      return std::move(*result);
    }
  }
  fmt::print(stderr, "wal_bench: {}\n", result.error().Text());
  std::exit(2);
}

double CpuSeconds() {
  rusage used;
  getrusage(RUSAGE_SELF, &used);
  const auto seconds = [](const timeval& time) {
    return static_cast<double>(time.tv_sec) +
           static_cast<double>(time.tv_usec) / 1e6;
  };
  return seconds(used.ru_utime) + seconds(used.ru_stime);
}

struct Request {
  std::string folder;
  uint64_t count = 1;    // Entries in a save.
  uint64_t bytes = 100;  // Of each.
  double seconds = 1;
  uint64_t fill_bytes = 1000;
  uint64_t megabytes = 0;  // Of a log that is filled.
};

struct Saved {
  double saves = 0;
  double seconds = 0;
  double cpu_seconds = 0;
};

// Makes a log and saves to it until the time is over.
Saved Save(const Request& request, bool synced) {
  raft::durable::PosixFileSystem files;
  std::filesystem::remove_all(request.folder);
  std::filesystem::create_directories(request.folder + "/snap");
  Log log = Take(Log::Create(files, request.folder + "/wal", {.number = 7},
                             {.metadata = "bench"}));
  std::string data(request.bytes, '\0');
  for (size_t i = 0; i < data.size(); ++i) data[i] = static_cast<char>(i);
  const raft::Payload payload(data);
  std::vector<raft::Entry> entries(request.count);
  raft::Index last = 0;
  Saved saved;
  const double cpu = CpuSeconds();
  const Clock::time_point began = Clock::now();
  do {
    for (raft::Entry& entry : entries) {
      entry = {.term = 1, .index = ++last, .data = payload, .type = {}};
    }
    const raft::HardState state = {.term = 1, .vote = 1, .commit = last - 1};
    Take(log.Append(entries, &state));
    if (synced) Take(log.Sync());
    ++saved.saves;
  } while (SecondsSince(began) < request.seconds);
  saved.seconds = SecondsSince(began);
  saved.cpu_seconds = CpuSeconds() - cpu;
  Take(log.Close());
  return saved;
}

// How often a second the disk makes so many bytes durable, in a file that has
// its length already.
double BareSyncs(const Request& request) {
  std::filesystem::create_directories(request.folder);
  const std::string path = request.folder + "/bare";
  const int file = open(path.c_str(), O_RDWR | O_CREAT | O_TRUNC, 0600);
  // Written before: else each sync would also record that it is now.
  constexpr off_t kRoom = 16'000'000;
  const std::string room(kRoom, '\0');
  const std::string bytes(request.bytes * request.count, 'x');
  if (file < 0 || pwrite(file, room.data(), room.size(), 0) != kRoom ||
      fdatasync(file) != 0) {
    fmt::print(stderr, "wal_bench: {} cannot be written\n", path);
    std::exit(2);
  }
  double syncs = 0;
  off_t at = 0;
  const Clock::time_point began = Clock::now();
  do {
    if (at + static_cast<off_t>(bytes.size()) > kRoom) at = 0;
    if (pwrite(file, bytes.data(), bytes.size(), at) < 0 ||
        fdatasync(file) != 0) {
      fmt::print(stderr, "wal_bench: {} cannot be synced\n", path);
      std::exit(2);
    }
    at += static_cast<off_t>(bytes.size());
    ++syncs;
  } while (SecondsSince(began) < request.seconds);
  const double rate = syncs / SecondsSince(began);
  close(file);
  std::filesystem::remove(path);
  return rate;
}

DiskOptions OptionsFor(const Request& request) {
  return {.log_directory = request.folder + "/wal",
          .snapshot_directory = request.folder + "/snap",
          .log = {.number = 7}};
}

double BytesOfLog(const Request& request) {
  double bytes = 0;
  for (const auto& file :
       std::filesystem::directory_iterator(request.folder + "/wal")) {
    bytes += static_cast<double>(file.file_size());
  }
  return bytes;
}

// MB/s, and how much memory the process has had at most, in MB.
void PrintRate(double bytes, double seconds) {
  rusage used;
  getrusage(RUSAGE_SELF, &used);
  fmt::print("{:f} {:f}\n", bytes / 1e6 / seconds,
             static_cast<double>(used.ru_maxrss) / 1e3);
}

// Writes a log as a node does, whose storage shows all of it.
void Fill(const Request& request) {
  raft::durable::PosixFileSystem files;
  std::filesystem::remove_all(request.folder);
  std::filesystem::create_directories(request.folder);
  const Clock::time_point began = Clock::now();
  DiskStorage storage =
      Take(DiskStorage::Create(files, OptionsFor(request), {}));
  // Each has its own, or they would take no memory.
  std::string data(request.fill_bytes, 'x');
  std::vector<raft::Entry> entries(100);
  raft::Index last = 0;
  while (last * data.size() < request.megabytes * 1'000'000) {
    for (raft::Entry& entry : entries) {
      entry = {.term = 1, .index = ++last, .data = raft::Payload(data),
               .type = {}};
    }
    const raft::HardState state = {.term = 1, .vote = 1, .commit = last - 1};
    Take(storage.Write(nullptr, entries, &state));
  }
  Take(storage.Close());
  PrintRate(BytesOfLog(request), SecondsSince(began));
}

// Opens what `fill` has written, as a node does.
void Recover(const Request& request) {
  const double bytes = BytesOfLog(request);
  raft::durable::PosixFileSystem files;
  const Clock::time_point began = Clock::now();
  const auto opened = Take(DiskStorage::Open(files, OptionsFor(request)));
  PrintRate(bytes, SecondsSince(began));
}

// Opens it and reads all entries, as a leader does for a follower that has
// none.
void ReadAll(const Request& request) {
  constexpr uint64_t kMessageBytes = uint64_t{1} << 20;
  raft::durable::PosixFileSystem files;
  const auto opened = Take(DiskStorage::Open(files, OptionsFor(request)));
  const DiskStorage& storage = opened.storage;
  const Clock::time_point began = Clock::now();
  for (raft::Index next = 1; next <= storage.LastIndex();) {
    raft::EntryList entries;
    Take(storage.Entries(next, storage.LastIndex() + 1, kMessageBytes,
                         entries));
    next += entries.size();
  }
  PrintRate(BytesOfLog(request), SecondsSince(began));
}

}  // namespace

int main(int argc, char** argv) {
  harness::CheckOutputAtExit();
  CLI::App app("Measures a write-ahead log, one part at a time");
  app.require_subcommand(1);
  Request request;
  app.add_option(
         "folder", request.folder,
         "working directory; emptied first, except by `recover` and `read`")
      ->required();
  const auto add = [&](const char* name, const char* what, auto run) {
    CLI::App* const part = app.add_subcommand(name, what);
    part->callback(run);
    return part;
  };
  const auto add_saves = [&](const char* name, const char* what, auto run) {
    CLI::App* const part = add(name, what, run);
    part->add_option("entries", request.count, "entries per save");
    part->add_option("bytes", request.bytes, "bytes per entry");
    part->add_option("seconds", request.seconds);
  };
  add_saves("saves", "print durable saves per second", [&] {
    const Saved saved = Save(request, true);
    fmt::print("{:f}\n", saved.saves / saved.seconds);
  });
  add_saves("cpu", "print CPU ns per entry, without fsync", [&] {
    const Saved saved = Save(request, false);
    fmt::print("{:f}\n", saved.cpu_seconds * 1e9 / saved.saves /
                             static_cast<double>(request.count));
  });
  add_saves("bare", "print plain fdatasync calls per second",
            [&] { fmt::print("{:f}\n", BareSyncs(request)); });
  // These print MB/s and the peak memory in MB.
  CLI::App* const fill = add("fill", "write a log", [&] { Fill(request); });
  fill->add_option("megabytes", request.megabytes)->required();
  fill->add_option("bytes", request.fill_bytes, "bytes per entry; default 1000")
      ->check(CLI::PositiveNumber);
  add("recover", "open the log", [&] { Recover(request); });
  add("read", "open the log and read all entries", [&] { ReadAll(request); });
  CLI11_PARSE(app, argc, argv);
  return 0;
}
