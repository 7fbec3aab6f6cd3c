// StorageFailure: how a log says that its storage cannot be read; and
// StorageGuard, which makes of it what a node says of itself.
#pragma once

#include <exception>
#include <expected>
#include <memory>
#include <type_traits>
#include <utility>

#include "raft/base/error.h"
#include "raft/base/inlining.h"

namespace raft {

// RaftLog throws it wherever storage answers kIo or kBadBytes: in the middle of
// a step there is nothing else to go by, and nothing to go on with.
class StorageFailure : public std::exception {
 public:
  // Throws if that is what `error` says.
  static void ThrowIf(const Error& error) {
    if (error.code == ErrorCode::kIo || error.code == ErrorCode::kBadBytes) {
      throw StorageFailure(error);
    }
  }

  const Error& error() const { return error_; }
  const char* what() const noexcept override {
    return "cannot read the log storage";
  }

 private:
  explicit StorageFailure(Error error) : error_(std::move(error)) {}

  Error error_;
};

// Catches the first one, and lets nothing happen after it. Copies share it.
class StorageGuard {
 public:
  // What `step` returns (a Result, or nothing), unless storage has failed, now
  // or before.
  template <typename Step>
  RAFT_INLINE std::invoke_result_t<Step> Run(const Step& step) {
    if (failure_ == nullptr) [[likely]] {
      try {
        RAFT_INLINE return step();
      } catch (const StorageFailure& thrown) {
        failure_ = std::make_shared<const Error>(thrown.error());
      }
    }
    if constexpr (!std::is_void_v<std::invoke_result_t<Step>>) {
      return std::unexpected(*failure_);
    }
  }

  // Null if there was none.
  const Error* failure() const { return failure_.get(); }

 private:
  std::shared_ptr<const Error> failure_;
};

}  // namespace raft
