// BackendTable: the backends that a program's `main` gives to its commands.
#pragma once

#include <atomic>
#include <cstdint>
#include <cstdio>
#include <functional>
#include <map>
#include <memory>
#include <string>

#include "harness/action/backend/backend.h"

namespace harness {

// Counters that several subjects may share.
struct Usage {
  std::atomic<uint64_t> requests = 0;
  std::atomic<uint64_t> processes = 0;
};

struct ChildOptions {
  std::string command;  // For /bin/sh.
  double reply_timeout_seconds = 10;
  // The pointers may be null.
  const std::atomic<bool>* interrupted = nullptr;
  std::shared_ptr<std::FILE> transcript = nullptr;  // Receives every line.
  std::shared_ptr<Usage> usage = nullptr;
};

// A null function means that the program lacks that backend.
struct BackendTable {
  // For all other clusters. If it is null, the first of `by_drive` is.
  OpenBackend standard = nullptr;
  // An I/O mode selects these. A search that is not narrowed gives the first
  // one a share of its seeds.
  std::map<Drive, OpenBackend> by_drive = {};
  // --subject selects this.
  std::function<raft::Result<std::shared_ptr<Backend>>(ChildOptions)> adapter =
      nullptr;
};

// The backends of one search.
struct BackendMix {
  OpenBackend usual = OpenCore;
  // Runs the seeds that leave `remainder` when divided by `one_in`.
  OpenBackend occasional = nullptr;
  uint64_t one_in = 1;
  uint64_t remainder = 0;

  bool IsOccasional(uint64_t seed) const {
    return occasional != nullptr && seed % one_in == remainder;
  }
};

}  // namespace harness
