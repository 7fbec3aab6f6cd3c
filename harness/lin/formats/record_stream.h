// RecordStream: the records of a file, in whichever notation it has.
#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "harness/lin/calls/calls.h"
#include "harness/lin/formats/record.h"
#include "harness/lin/formats/source.h"
#include "harness/lin/formats/wrapper.h"
#include "harness/lin/rules.h"

namespace harness {

// Reads the last of CallLog::files. Errors name the file and the line.
class RecordStream {
 public:
  // All must outlive it.
  RecordStream(Source& source, const Rules& rules, CallLog& log)
      : source_(source), rules_(rules), log_(log) {}

  // Detects the notation, and sets CallLog::notation.
  raft::Result<void> Open();
  // Returns false at the end, where it also counts the skipped lines and lists
  // the other members of an object that wraps the records.
  raft::Result<bool> Next(Record& record);
  size_t line() const { return records_ ? records_->line() : 1; }

 private:
  raft::Result<void> Grow(const char* keep);
  raft::Result<bool> Detect();
  raft::Result<bool> OpenBracketed(std::string_view text, bool is_edn,
                                   RecordOptions options);
  bool OpenTable(std::string_view text, size_t title_lines);
  void ReadMember(const WrapperMember& member);
  raft::Result<void> ReadWrapperEnd();
  bool NamesAnOperation(const std::vector<std::string>& names) const;
  std::unexpected<raft::Error> Refuse(size_t line, std::string_view why) const;
  std::unexpected<raft::Error> TooLong() const;

  Source& source_;
  const Rules& rules_;
  CallLog& log_;
  std::unique_ptr<Records> records_;
  std::string wrapped_in_;  // The member that has the records, if any.
  bool is_wrapped_ = false;
  bool is_done_ = false;
};

}  // namespace harness
