#include "raft/example/kv_server/server/log_lines.h"

#include <fmt/chrono.h>
#include <fmt/format.h>

#include <chrono>
#include <nlohmann/json.hpp>
#include <string>
#include <utility>

namespace kv {
namespace {

std::string_view NameOf(raft::LogLevel level) {
  switch (level) {
    case raft::LogLevel::kDebug:
      return "DEBUG";
    case raft::LogLevel::kInfo:
      return "INFO";
    case raft::LogLevel::kWarn:
      return "WARN";
    default:
      return "ERROR";
  }
}

std::string TimeText() {
  const auto now = std::chrono::system_clock::now();
  const auto milliseconds =
      std::chrono::duration_cast<std::chrono::milliseconds>(
          now.time_since_epoch()) %
      1000;
  return fmt::format("{:%Y-%m-%dT%H:%M:%S}.{:03}Z",
                     fmt::gmtime(std::chrono::system_clock::to_time_t(now)),
                     milliseconds.count());
}

}  // namespace

void LogLines::Write(raft::LogLevel level, std::string_view line) {
  // The core says this in the words and at the level of the reference, whenever
  // two writes end with the same entry: all the time, and it is no event.
  if (line.ends_with("missing from unstable log; ignoring")) {
    level = raft::LogLevel::kDebug;
  }
  if (!Wants(level)) return;
  const uint64_t dropped = output_.Dropped();
  if (dropped != reported_drops_ && output_.HasRoom() &&
      reported_drops_.exchange(dropped) != dropped) {
    Put(raft::LogLevel::kWarn,
        fmt::format("{} log lines were dropped so far", dropped));
  }
  Put(level, line);
}

std::string LogLines::Metrics() const {
  return fmt::format(
      "# HELP {0} Log lines that could not be written.\n"
      "# TYPE {0} counter\n{0} {1}\n",
      "raftproof_log_lines_dropped_total", output_.Dropped());
}

void LogLines::Put(raft::LogLevel level, std::string_view line) {
  std::string text;
  if (json_) {
    const nlohmann::ordered_json json = {
        {"time", TimeText()}, {"level", NameOf(level)}, {"message", line}};
    text = json.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace) +
           "\n";
  } else {
    text = fmt::format("{} {} {}\n", TimeText(), NameOf(level), line);
  }
  output_.Write(std::move(text));
}

}  // namespace kv
