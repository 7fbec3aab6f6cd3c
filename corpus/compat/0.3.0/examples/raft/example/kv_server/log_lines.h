// LogLines: what a server says of itself, a line for each event.
#pragma once

#include <cstdio>
#include <string_view>

#include "raft/base/logger.h"

namespace kv {

//   2026-12-18T03:36:53.123Z INFO what happened
//   {"time":"2026-12-18T03:36:53.123Z","level":"INFO","message":"..."}
// May be written to from several threads.
class LogLines : public raft::Logger {
 public:
  LogLines(std::FILE* file, raft::LogLevel lowest, bool json)
      : file_(file), lowest_(lowest), json_(json) {}

  bool Wants(raft::LogLevel level) const override { return level >= lowest_; }
  void Write(raft::LogLevel level, std::string_view line) override;

 private:
  std::FILE* const file_;
  const raft::LogLevel lowest_;
  const bool json_;
};

}  // namespace kv
