// Sessions: what a store remembers of its clients, so that a command which is
// sent again takes effect once (Raft thesis §6.3).
#pragma once

#include <cstddef>
#include <cstdint>
#include <limits>

#include "raft/base/fingerprint.h"
#include "raft/base/payload.h"
#include "raft/example/kv/bytes.h"
#include "raft/example/kv/shared_map.h"

namespace kv {

// What became of a command.
struct Outcome {
  bool ok = false;      // It took effect; false for a compare that failed.
  bool found = false;   // There was such a key before it.
  bool stale = false;   // A later command of the client came first: unknown.
  raft::Payload value;  // The value before it; of a write, its first 2 KiB.
  friend bool operator==(const Outcome&, const Outcome&) = default;
};

struct Session {
  uint64_t client = 0;
  uint64_t sequence = 0;  // Of the last command; at least 1.
  Outcome outcome;        // Of that.
  friend bool operator==(const Session&, const Session&) = default;
};

// Whether a session keeps the value that its last command has met. If it does,
// a deleted value stays in the snapshots.
enum class SessionValues : uint8_t { kKept, kDropped };

// A value, as Store. All nodes must have the same bound, or they part.
class Sessions {
 public:
  static constexpr size_t kUnbounded = std::numeric_limits<size_t>::max();

  // Remembers at least the last `kept` clients that sent a command, and at most
  // twice as many. At least 1.
  explicit Sessions(size_t kept = kUnbounded,
                    SessionValues values = SessionValues::kKept)
      : kept_(kept), values_(values) {}

  bool keeps_values() const { return values_ == SessionValues::kKept; }

  // Null if the client is not known; valid until the next change.
  const Session* Find(uint64_t client) const;
  // After a command of session.client.
  void Put(Session session);
  size_t size() const { return recent_.size() + older_.size(); }
  // True if the last Put has made the recent clients the older ones.
  bool just_rotated() const { return recent_.empty() && !older_.empty(); }
  // True if any Put has.
  bool ever_rotated() const { return !older_.empty(); }

  // Hands all of it to `put`, a session at a time.
  void WriteTo(const Sink& put) const;
  // The reverse, up to the end of the bytes, for who keeps as many. False if
  // clients are out of order, or a session cannot be; what is cut short fails
  // the reader.
  bool Read(Reader& reader);

  void AddTo(raft::Fingerprint& fingerprint) const;
  // Of what is remembered.
  friend bool operator==(const Sessions& a, const Sessions& b) {
    return a.recent_ == b.recent_ && a.older_ == b.older_;
  }

 private:
  using Clients = SharedMap<Session, &Session::client>;

  size_t kept_;
  SessionValues values_;
  // Once the recent ones are as many as are kept, they are the older ones, and
  // those before them are forgotten. No client is in both.
  Clients recent_;
  Clients older_;
};

}  // namespace kv
