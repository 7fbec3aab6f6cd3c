#include "harness/lin/read_history.h"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <memory>
#include <system_error>
#include <utility>
#include <vector>

#include "harness/lin/calls/etcd_watch.h"
#include "harness/lin/calls/read_calls.h"
#include "harness/lin/formats/source.h"
#include "harness/lin/operations/assemble.h"

namespace harness {
namespace {

// The histories that a folder holds. Adds the files of etcd's watches.
raft::Result<std::vector<std::string>> LogsIn(
    const std::string& folder, std::vector<std::string>& watches) {
  std::vector<std::string> logs;
  std::error_code error;
  for (const auto& entry : std::filesystem::directory_iterator(folder, error)) {
    if (!entry.path().filename().string().starts_with("client-")) continue;
    const auto log = entry.path() / "operations.json";
    const auto watch = entry.path() / "watch.json";
    if (std::filesystem::exists(log, error)) logs.push_back(log.string());
    if (std::filesystem::exists(watch, error))
      watches.push_back(watch.string());
  }
  // A run of Jepsen has the same history in several forms.
  for (const std::string name :
       {"history.edn", "history.json", "history.txt", "jepsen.log"}) {
    for (const char* suffix : {"", ".gz"}) {
      const auto log = std::filesystem::path(folder) / (name + suffix);
      if (!error && logs.empty() && std::filesystem::exists(log, error)) {
        logs.push_back(log.string());
      }
    }
  }
  if (error) {
    return raft::Fail(raft::ErrorCode::kIo,
                      fmt::format("{}: {}", folder, error.message()));
  }
  if (logs.empty()) {
    return raft::Fail(
        raft::ErrorCode::kBadBytes,
        fmt::format("{}: the directory contains no client-*/operations.json "
                    "(etcd) and no history.edn, history.txt or jepsen.log "
                    "(Jepsen); for several runs, name each run's directory",
                    folder));
  }
  std::sort(logs.begin(), logs.end());
  return logs;
}

raft::Result<void> ReadSource(std::string_view path, Source source, bool joined,
                              const Rules& rules, CallLog& log) {
  log.files.emplace_back(path);
  return ReadCalls(source, joined, rules, log);
}

}  // namespace

raft::Result<Loaded> ParseHistory(std::string_view path, std::string_view text,
                                  const Rules& rules) {
  CallLog log;
  const auto read =
      ReadSource(path, Source::Of(path, text, rules.limits), false, rules, log);
  if (!read) return std::unexpected(read.error());
  return Assemble(std::move(log), rules);
}

raft::Result<Loaded> ReadHistory(std::span<const std::string> paths,
                                 const Rules& rules, PipeCache* pipes) {
  std::vector<std::string> files;
  std::vector<std::string> watches;
  for (const std::string& path : paths) {
    std::error_code ignored;
    if (path == "-" || !std::filesystem::is_directory(path, ignored)) {
      files.push_back(path);
      continue;
    }
    const auto logs = LogsIn(path, watches);
    if (!logs) return std::unexpected(logs.error());
    files.insert(files.end(), logs->begin(), logs->end());
  }
  CallLog log;
  for (const std::string& file : files) {
    auto source = Source::Open(file, rules.limits, pipes);
    if (!source) return std::unexpected(source.error());
    const auto read =
        ReadSource(file, *std::move(source), files.size() > 1, rules, log);
    if (!read) return std::unexpected(read.error());
  }
  std::sort(watches.begin(), watches.end());
  for (const std::string& file : watches) {
    log.files.push_back(file);
    auto source = Source::Open(file, rules.limits, pipes);
    const raft::Result<void> read = source
                                        ? ReadWatchEvents(*source, rules, log)
                                        : std::unexpected(source.error());
    // The verdict does not depend on them.
    if (!read)
      log.Note(
          fmt::format("watch events are skipped: {}", read.error().Text()));
  }
  return Assemble(std::move(log), rules);
}

}  // namespace harness
