// LinOpsReader: makes calls of the lines of lin-ops-1, the project's own format
// (docs/history-formats.md).
#pragma once

#include "harness/lin/calls/calls.h"
#include "harness/lin/calls/record_fields.h"
#include "harness/lin/formats/record.h"
#include "harness/lin/rules.h"

namespace harness {

class LinOpsReader {
 public:
  // `joined`: there are other files, whose ids may be the same.
  LinOpsReader(CallLog& log, const Rules& rules, bool joined)
      : log_(log), others_(log, rules), joined_(joined) {}

  // Whether a record is an operation, where the header is missing.
  static bool Knows(const Record& record);

  // An error's text is one line without a place.
  raft::Result<void> ReadHeader(const Record& header);
  raft::Result<void> Add(const Record& record);
  // Whether all are there that the header promises.
  raft::Result<void> Finish();

 private:
  raft::Result<void> ReadField(std::string_view name, const Datum& datum,
                               Call& call);

  CallLog& log_;
  Record unread_;  // The fields of this record that the format does not have.
  RecordFields others_;
  const bool joined_;
  uint64_t promised_ = 0;
  bool promises_ = false;
  uint64_t count_ = 0;
};

}  // namespace harness
