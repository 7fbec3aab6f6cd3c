// EventReader: makes calls of records that are half of one each: an invocation,
// or how it ended, as Jepsen, Porcupine, TiPocket and many others write them.
#pragma once

#include <cstdint>
#include <deque>
#include <optional>
#include <string>
#include <vector>

#include "harness/lin/calls/call_reader.h"
#include "harness/lin/calls/calls.h"
#include "harness/lin/calls/clock_finder.h"
#include "harness/lin/calls/outcomes.h"
#include "harness/lin/calls/record_fields.h"
#include "harness/lin/formats/record.h"
#include "harness/lin/rules.h"
#include "invariants/linearizability/value_index.h"

namespace harness {

class EventReader {
 public:
  // With `by_time` the times of the file order events, else their places in it.
  EventReader(CallLog& log, const Rules& rules, bool by_time);

  // An error's text is one line without a place.
  raft::Result<void> Add(const Record& record);
  // Notes what was strange. Calls that are still open have an unknown outcome.
  // An error's text names file and line.
  raft::Result<void> Finish();

 private:
  struct Event {
    OutcomeWord type = OutcomeWord::kInvoke;
    uint16_t function = CallReader::kNoFunction;
    uint32_t line = 0;
    lin::Value process = lin::kUnseen;
    lin::Value pair = lin::kUnseen;  // Equal in a call and its return.
    lin::Time time = 0;
  };
  // A record that waits until all are there, if times order them.
  struct Held {
    Event event;
    size_t begin = 0;  // Its fields in `held_fields_`.
    size_t end = 0;
  };
  struct HeldField {
    const FieldUse* use = nullptr;
    lin::Value value = lin::kNil;
  };

  // Loads `fields_`. Returns nothing if the record is no client's event.
  raft::Result<std::optional<Event>> Parse(const Record& record);
  std::optional<OutcomeWord> ReadType();
  raft::Result<std::optional<Event>> ReadUntyped();
  bool IsClient(const FieldSlot* process, const Event& event) const;
  // Some files call the time of a call `start`, and that of a return `end`.
  FieldSlot* PeekTime(const Event& event) {
    if (FieldSlot* const time = fields_.Peek(Role::kTime)) return time;
    const bool invokes = event.type == OutcomeWord::kInvoke;
    FieldSlot* const time = fields_.Peek(
        invokes ? Role::kCalled : Role::kReturned, [](const FieldSlot& slot) {
          return slot.side == FieldSide::kTop && !slot.use->meaning.is_weak;
        });
    has_call_times_ |= invokes && time != nullptr;
    return has_call_times_ ? time : nullptr;
  }
  raft::Result<void> Hold(Event event, const Record& record);
  raft::Result<void> PutInOrder();
  void CountTime(const Event& event);
  raft::Result<void> Take(const Event& event);
  raft::Result<void> Invoke(const Event& event, size_t& open);
  raft::Result<void> Return(const Event& event, size_t& open);
  size_t& OpenCallOf(lin::Value pair);

  static constexpr size_t kNone = ~size_t{0};

  CallLog& log_;
  const Rules& rules_;
  const bool by_time_;
  RecordFields fields_;
  CallReader reader_;
  ClockFinder clocks_;
  std::vector<Held> held_;
  std::deque<HeldField> held_fields_;
  lin::ValueIndex pairs_;
  std::vector<size_t> open_;  // By pair, its open call, or kNone.
  bool invoked_ = false;      // There was an invocation.
  // Whether `value` or `data` holds the request and the response.
  std::optional<bool> is_wrapped_;
  bool pairs_by_id_ = false;
  bool has_call_times_ = false;
  bool has_numbers_ = false;  // Some process is a number.
  // The first call of a named process with an unknown function.
  std::optional<Event> foreign_call_;
  lin::Time last_ = 0;  // Of an event, by its place.
  // Times that the file says, where its lines count.
  lin::Time latest_ = lin::kAlways;
  uint64_t times_ = 0;
  uint64_t back_ = 0;  // Events with a time before that of one before them.
};

}  // namespace harness
