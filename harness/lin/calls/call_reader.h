// CallReader: reads the request and the response of a call from a record.
// Events and whole operations share it, so both accept the same fields.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "harness/lin/calls/calls.h"
#include "harness/lin/calls/outcomes.h"
#include "harness/lin/calls/record_fields.h"
#include "harness/lin/rules.h"

namespace harness {

class CallReader {
 public:
  static constexpr uint16_t kNoFunction = 0xffff;
  static constexpr const char* kNoFunctionText =
      "the operation has no function name; name its field with --fields f=NAME";

  // All must outlive it. `of_events`: a record is a call or a return.
  CallReader(CallLog& log, const Rules& rules, RecordFields& fields,
             bool of_events)
      : log_(log), rules_(rules), fields_(fields), of_events_(of_events) {}

  // Returns an index of CallLog::functions, or kNoFunction. With
  // `false_is_read`, the functions false and true are read and write.
  uint16_t ReadFunction(bool false_is_read = false);
  // Both need `call.function`.
  void ReadRequest(Call& call);
  // `type` is the outcome that the event's type gives, if any.
  void ReadResponse(std::optional<OutcomeWord> type, Call& call);

 private:
  // What the fields of a response report together.
  struct Ending {
    bool failed = false;
    bool unknown = false;
    bool erred = false;
    bool absent = false;
    bool lacks_key = false;  // The error itself reports the absence.
    bool exists = false;
    bool mismatch = false;
    bool answered = false;  // A false `done` is only an unset member.
    std::optional<bool> done;
    void Add(OutcomeWord outcome) {
      failed |= outcome == OutcomeWord::kFail;
      unknown |=
          outcome == OutcomeWord::kUnknown || outcome == OutcomeWord::kInvoke;
      absent |= outcome == OutcomeWord::kAbsent;
      mismatch |= outcome == OutcomeWord::kMismatch;
    }
  };

  std::string FunctionName(const FieldSlot& slot, bool false_is_read);
  void ReadStatus(bool has_type, Ending& ending, Call& call);
  void ReadFlags(Function function, Ending& ending, Call& call);
  void ReadError(FieldSlot& slot, Ending& ending);
  FieldSlot* PeekOutput();
  void ReadValueRead(Function function, Ending& ending, Call& call);
  void ReadUpdateResult(Ending& ending, Call& call);
  void ReadVersion(Function function, Call& call);
  Ended EndOf(Function function, const Ending& ending, Call& call);

  CallLog& log_;
  const Rules& rules_;
  RecordFields& fields_;
  const bool of_events_;
};

}  // namespace harness
