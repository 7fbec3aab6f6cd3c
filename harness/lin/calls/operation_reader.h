// OperationReader: makes calls of records that are a whole one each, with the
// times of call and return: Porcupine's operations, rows of CSV, and the like.
#pragma once

#include <string>

#include "harness/lin/calls/call_reader.h"
#include "harness/lin/calls/calls.h"
#include "harness/lin/calls/record_fields.h"
#include "harness/lin/formats/record.h"
#include "harness/lin/rules.h"

namespace harness {

class OperationReader {
 public:
  OperationReader(CallLog& log, const Rules& rules)
      : log_(log), fields_(log, rules), reader_(log, rules, fields_, false) {
    log.empty_text_is_initial = true;
  }

  // An error's text is one line without a place.
  raft::Result<void> Add(const Record& record);
  // Refuses a file whose return times were not found.
  raft::Result<void> Finish() const;

 private:
  raft::Result<void> ReadTimes(Call& call);
  FieldSlot* FindReturnTime(const FieldSlot& called);
  bool MeansNever(const Datum& time) const;

  CallLog& log_;
  RecordFields fields_;
  CallReader reader_;
  bool has_return_field_ = false;
  // A field such as `ret` that was taken for the return time.
  const FieldUse* inferred_return_ = nullptr;
};

}  // namespace harness
