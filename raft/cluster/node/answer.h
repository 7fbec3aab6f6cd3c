// What becomes of a call to a Node.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <utility>

#include "raft/types.h"

namespace raft {

enum class Outcome : uint8_t {
  kApplied,  // Done.
  kRefused,  // Not done, and it never will be.
  kUnknown,  // It may have been done, or may still be.
};

// Why it was not applied, as far as a caller may act on it.
enum class Reason : uint8_t {
  kNone,       // It was.
  kNoLeader,   // This node leads not, and may not pass on or knows nobody.
  kBusy,       // Too much is under way: later it may be taken.
  kRejected,   // The membership does not let it be made.
  kDeadline,   // Its time was up.
  kOvertaken,  // Another entry, a snapshot or a new leader came in its place.
  kStopped,    // The node has stopped.
  kNoSpace,    // NodeOptions::admit has refused it.
};

struct Answer {
  Outcome outcome = Outcome::kUnknown;
  Reason reason = Reason::kNone;
  // Its entry. Of a read: the last entry that was applied before it.
  EntryId place = {};
  std::string value = {};   // What the state machine said.
  std::string detail = {};  // Why it was not applied, as a phrase for people.
};

// Hears the answer: once, whatever happens. Called from the node's loop, or
// from within the call if that is refused at once, so it must not wait. It may
// call the node again; on a stopped node, a chain of such retries is cut off
// after kImmediateRetriesMax. An exception that it throws in the loop stops the
// node.
using Done = std::function<void(Answer&&)>;

inline Answer Refused(Reason reason, std::string detail) {
  return {Outcome::kRefused, reason, {}, {}, std::move(detail)};
}
inline Answer Unknown(Reason reason, std::string detail) {
  return {Outcome::kUnknown, reason, {}, {}, std::move(detail)};
}

}  // namespace raft
