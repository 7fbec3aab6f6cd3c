// TimeReader: converts the times of one history to integers, and back.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>

#include "harness/lin/formats/record.h"
#include "invariants/linearizability/history.h"

namespace harness {

class TimeReader {
 public:
  // Dates and durations become nanoseconds. From the first fraction on, numbers
  // are multiplied by 10^fraction_digits(), and the caller must Lengthen the
  // times that it has read before. An error's text is the cause alone.
  raft::Result<lin::Time> Read(const Datum& datum, const lin::Values& values);
  int fraction_digits() const { return fraction_digits_; }

  // The time as the file has it. In a long file, later dates are printed in
  // UTC.
  std::string Text(lin::Time time) const;

 private:
  enum class Form : uint8_t { kNone, kNumber, kDate, kClock, kDuration };

  raft::Result<lin::Time> ReadText(std::string_view text);
  raft::Result<lin::Time> ReadDecimal(std::string_view whole,
                                      std::string_view fraction, bool negative);
  raft::Result<lin::Time> InForm(Form form, lin::Time time);

  Form form_ = Form::kNone;
  int fraction_digits_ = 0;
  std::optional<std::string> assumption_;  // See Instant.
  lin::Time first_ = 0;
  std::unordered_map<lin::Time, std::string> texts_;  // Never iterated.
};

// Makes it so many digits longer; false if it is too large for that.
bool Lengthen(lin::Time& time, int digits);

}  // namespace harness
