#include "harness/lin/read_history.h"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <memory>
#include <system_error>
#include <utility>
#include <vector>

#include "harness/lin/assemble.h"
#include "harness/lin/read_calls.h"
#include "harness/lin/source.h"

namespace harness {
namespace {

// The logs of clients that a folder holds.
raft::Result<std::vector<std::string>> LogsIn(const std::string& folder) {
  std::vector<std::string> logs;
  std::error_code error;
  for (const auto& entry : std::filesystem::directory_iterator(folder, error)) {
    const auto log = entry.path() / "operations.json";
    if (entry.path().filename().string().starts_with("client-") &&
        std::filesystem::exists(log, error)) {
      logs.push_back(log.string());
    }
  }
  if (error) {
    return raft::Fail(raft::ErrorCode::kIo,
                      fmt::format("{}: {}", folder, error.message()));
  }
  if (logs.empty()) {
    return raft::Fail(
        raft::ErrorCode::kBadBytes,
        fmt::format("{}: the directory contains no client-*/operations.json",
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
  const auto read = ReadSource(path, Source::Of(text), false, rules, log);
  if (!read) return std::unexpected(read.error());
  return Assemble(std::move(log), rules);
}

raft::Result<Loaded> ReadHistory(std::span<const std::string> paths,
                                 const Rules& rules) {
  std::vector<std::string> files;
  for (const std::string& path : paths) {
    std::error_code ignored;
    if (path == "-" || !std::filesystem::is_directory(path, ignored)) {
      files.push_back(path);
      continue;
    }
    const auto logs = LogsIn(path);
    if (!logs) return std::unexpected(logs.error());
    files.insert(files.end(), logs->begin(), logs->end());
  }
  CallLog log;
  for (const std::string& file : files) {
    auto source = Source::Read(file);
    if (!source) return std::unexpected(source.error());
    const auto read =
        ReadSource(file, *std::move(source), files.size() > 1, rules, log);
    if (!read) return std::unexpected(read.error());
  }
  return Assemble(std::move(log), rules);
}

}  // namespace harness
