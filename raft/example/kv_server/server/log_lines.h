// LogLines: what a server says of itself, a line for each event.
#pragma once

#include <atomic>
#include <cstdint>
#include <string>
#include <string_view>

#include "raft/base/logger.h"
#include "raft/example/kv_server/server/log_output.h"

namespace kv {

//   2026-12-18T03:36:53.123Z INFO what happened
//   {"time":"2026-12-18T03:36:53.123Z","level":"INFO","message":"..."}
// May be written to from several threads.
class LogLines : public raft::Logger {
 public:
  // `output` outlives it.
  LogLines(LogOutput& output, raft::LogLevel lowest, bool json)
      : output_(output), lowest_(lowest), json_(json) {}

  bool Wants(raft::LogLevel level) const override { return level >= lowest_; }
  void Write(raft::LogLevel level, std::string_view line) override;
  // The count of dropped lines, in Prometheus's format.
  std::string Metrics() const;

 private:
  void Put(raft::LogLevel level, std::string_view line);

  LogOutput& output_;
  std::atomic<uint64_t> reported_drops_ = 0;
  const raft::LogLevel lowest_;
  const bool json_;
};

}  // namespace kv
