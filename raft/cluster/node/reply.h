// Reply: the duty to answer a call, once.
#pragma once

#include <atomic>
#include <cstddef>
#include <string>
#include <utility>

#include "raft/cluster/node/answer.h"
#include "raft/cluster/node/exceptions.h"

namespace raft {

// Whoever drops one unanswered says by that that the node has stopped, so that
// no caller ever waits for nothing.
class Reply {
 public:
  // Counts among `open`, which outlives it, until it has answered.
  // `on_exception`, if any, outlives it too, and gets what `done` throws.
  Reply(Done done, std::atomic<size_t>& open,
        const OnException* on_exception = nullptr)
      : done_(std::move(done)), open_(&open), on_exception_(on_exception) {
    open.fetch_add(1);
  }
  Reply(Reply&& other) noexcept
      : done_(std::exchange(other.done_, nullptr)),
        open_(other.open_),
        on_exception_(other.on_exception_),
        begun_(other.begun_) {}
  Reply& operator=(Reply&&) = delete;
  ~Reply() { Fail(Reason::kStopped, "the node has stopped"); }

  // From now on what was asked for may happen without this node.
  void SetBegun() { begun_ = true; }

  // Hands the duty back to the caller.
  Done Release() {
    if (done_ != nullptr) open_->fetch_sub(1);
    return std::exchange(done_, nullptr);
  }

  // Answers, unless that was done.
  void Give(Answer&& answer) {
    if (done_ == nullptr) return;
    const Done done = Release();
    if (on_exception_ == nullptr) return done(std::move(answer));
    CatchInto(*on_exception_, [&] { done(std::move(answer)); });
  }
  // The same, without success: refused if nothing has begun, else unknown.
  void Fail(Reason reason, const std::string& detail) {
    if (done_ == nullptr) return;
    Give(begun_ ? Unknown(reason, detail) : Refused(reason, detail));
  }

 private:
  Done done_;  // Null: it was answered.
  std::atomic<size_t>* open_;
  const OnException* on_exception_;
  bool begun_ = false;
};

}  // namespace raft
