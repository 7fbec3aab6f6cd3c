// SeenInputs: which inputs of the checks a subject's replies have held.
#pragma once

#include <atomic>
#include <cstdint>

#include "harness/action/host.h"
#include "harness/backends/subject/protocol/protocol.h"
#include "harness/backends/subject/rules.h"

namespace harness::subject {

// Thread-safe.
class SeenInputs {
 public:
  void Add(const Reply& reply);
  // A reply does not show which kind of call it answers.
  void AddAnsweredRead();
  // The checks that the user wants, and whose input no reply has held.
  MissingInputs Missing(const Rules& rules) const;

 private:
  std::atomic<uint32_t> seen_ = 0;
};

}  // namespace harness::subject
