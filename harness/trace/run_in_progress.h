// RunInProgress: supplies the trace that a dying process leaves.
#pragma once

#include <functional>
#include <utility>

#include "harness/trace/trace.h"

namespace harness {

// Declare it before the world, whose start and end may crash too.
class RunInProgress {
 public:
  // `trace` returns the cluster and the actions so far, with the current one.
  explicit RunInProgress(std::function<Trace()> trace)
      : trace_(std::move(trace)), outer_(std::exchange(Innermost(), this)) {}
  RunInProgress(const RunInProgress&) = delete;
  RunInProgress& operator=(const RunInProgress&) = delete;
  ~RunInProgress() { Innermost() = outer_; }

  // Of this thread. May be null.
  static const RunInProgress*& Innermost() {
    static constinit thread_local const RunInProgress* innermost = nullptr;
    return innermost;
  }
  Trace trace() const { return trace_(); }

 private:
  std::function<Trace()> trace_;
  const RunInProgress* outer_;
};

}  // namespace harness
