// Turns an exception in one of a node's threads into an Error.
#pragma once

#include <exception>
#include <functional>
#include <string>

#include "raft/base/error.h"

namespace raft {

using OnException = std::function<void(const Error&)>;

// Runs `work`, and passes what it throws to `handler`. Without a handler the
// exception propagates.
template <typename Work>
void CatchInto(const OnException& handler, Work&& work) {
  if (handler == nullptr) return work();
  try {
    work();
  } catch (const std::exception& exception) {
    handler({ErrorCode::kBadState,
             std::string("uncaught exception: ") + exception.what()});
  } catch (...) {
    handler({ErrorCode::kBadState, "uncaught exception of an unknown type"});
  }
}

}  // namespace raft
