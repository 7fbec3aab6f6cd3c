// What etcd is asked and answers, as values of a history.
//
// The store is one object: a transaction may be about many keys, and each that
// changes something makes the revision greater by one. It is 1 at first.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "invariants/linearizability/values.h"

namespace lin::etcd {

struct Range {
  Value start = kNil;  // A text.
  Value end = kNil;    // kNil: only the key `start`; else those before `end`.
  Value limit = 0;     // 0: none.
  friend bool operator==(const Range&, const Range&) = default;
};

// Whether a key stands before the end of a range. To etcd a zero byte is the end
// of all keys.
inline bool IsBefore(std::string_view key, std::string_view end) {
  return key < end || end == std::string_view("\0", 1);
}

// A key and what is there, as a range gives it.
struct Entry {
  Value key = kNil;
  Value value = kNil;  // kUnseen: the range was for keys only.
  Value modified = 0;  // The revision at which it was written last.
  Value version = 0;   // How often since it was created; 0: it is not told.
  friend bool operator==(const Entry&, const Entry&) = default;
};

struct Condition {
  Value key = kNil;
  Value modified = 0;  // 0: there is no such key.
  Value version = 0;   // If it is not 0, it counts instead.
  friend bool operator==(const Condition&, const Condition&) = default;
};

struct Deed {
  enum class What : uint8_t { kRange, kPut, kDelete };
  What what = What::kRange;
  Range range;
  Value key = kNil;  // Of the others.
  Value value = kNil;
  Value lease = 0;  // 0: none.
  friend bool operator==(const Deed&, const Deed&) = default;
};

struct Request {
  enum class What : uint8_t {
    kRange,
    kTxn,
    kGrant,
    kRevoke,
    kDefragment,
    kCompact,  // Changes no value, but needs `revision` to exist.
  };
  What what = What::kRange;
  Range range;
  Value revision = 0;  // Of a range: 0, or the revision to be read.
  std::vector<Condition> conditions;
  std::vector<Deed> success;  // If all conditions hold,
  std::vector<Deed> failure;  // and if not.
  Value lease = 0;
  friend bool operator==(const Request&, const Request&) = default;

  // True if it changes nothing, whatever the state.
  bool Reads() const;
};

// What one deed, or a range, found.
struct Found {
  std::vector<Entry> entries;
  Value count = 0;  // Of all there are, whatever the limit.
  Value deleted = 0;
  friend bool operator==(const Found&, const Found&) = default;
};

struct Response {
  Value revision = 0;
  bool whole = false;   // Else only the revision is told.
  bool failed = false;  // Of a transaction: a condition did not hold.
  std::vector<Found> found;
  friend bool operator==(const Response&, const Response&) = default;
};

// As lists that people can read, like `[put k1 8 0]`.
Value PutRequest(Values& values, const Request& request);
Value PutResponse(Values& values, const Response& response);
// The reverse; nothing if it is none.
std::optional<Request> RequestOf(const Values& values, Value value);
std::optional<Response> ResponseOf(const Values& values, Value value);

}  // namespace lin::etcd
