// OpenCalls: the calls that a node's loop has to answer, and the entries that
// some of them wait for.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <utility>

#include "raft/cluster/node/answer.h"
#include "raft/cluster/node/reply.h"
#include "raft/types.h"

namespace raft {

using CallId = uint64_t;

// Ends the calls that wait for entries which OpenCalls does not know.
class AppliedListener {
 public:
  virtual ~AppliedListener() = default;
  virtual void OnApplied(const Entry& entry, const Answer& answer) = 0;
  virtual void OnSnapshot(Index index) = 0;
};

inline bool IsLaterEntry(const EntryId& entry, const EntryId& other) {
  return std::pair(entry.term, entry.index) > std::pair(other.term, other.index);
}

// A call whose time is up, or that is ended otherwise, is gone: to answer it
// again does nothing. Single-threaded.
class OpenCalls {
 public:
  // `deadline` is in ticks of Expire's clock.
  CallId Add(Reply reply, uint64_t deadline);
  bool Has(CallId call) const { return calls_.contains(call); }
  // See Reply::SetBegun. REQUIRES: Has(call).
  void SetBegun(CallId call) { calls_.at(call).reply.SetBegun(); }
  void Give(CallId call, Answer answer);
  // The next Give for `call` passes its answer to `next` instead, and the call
  // stays open. REQUIRES: Has(call).
  void Intercept(CallId call, std::function<void(Answer)> next) {
    calls_.at(call).next = std::move(next);
  }
  void Fail(CallId call, Reason reason, const std::string& detail);
  // Answers all whose deadline is not above `now`.
  void Expire(uint64_t now);
  // Ends all.
  void FailAll(Reason reason, const std::string& detail);

  // Meet and SkipTo also call `listener`, unless it is null.
  void Notify(AppliedListener* listener) { listener_ = listener; }

  // `call` has appended the entry at `place`, here.
  void AwaitAt(EntryId place, CallId call);
  // `call` has passed `data` on to another node, which gives it a place. It is
  // known again by its bytes; so these must be unique, by a client's id and a
  // number in them, say: equal bytes are the same request, sent again.
  // Only an entry that is later than `after` answers it. This serves clusters
  // with members of etcd, which send no receipts.
  void AwaitCopy(const Payload& data, CallId call, EntryId after);
  // An entry has been applied: ends all that waited for it or for its place.
  void Meet(const Entry& entry, const Answer& answer);
  // A snapshot has replaced all up to `index`.
  void SkipTo(Index index);

 private:
  struct Place {
    Term term = 0;
    CallId call = 0;
  };
  struct Copy {
    Payload data;
    CallId call = 0;
    EntryId after = {};
  };
  struct Call {
    Reply reply;
    uint64_t deadline;
    std::function<void(Answer)> next = nullptr;
  };

  std::map<CallId, Call> calls_;
  AppliedListener* listener_ = nullptr;
  CallId last_ = 0;
  std::multimap<Index, Place> places_;
  std::multimap<uint64_t, Copy> copies_;  // By the hash of their data.
};

}  // namespace raft
