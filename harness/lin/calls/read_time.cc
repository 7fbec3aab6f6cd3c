#include "harness/lin/calls/read_time.h"

#include <algorithm>

#include "harness/lin/calls/time_reader.h"

namespace harness {

raft::Result<lin::Time> ReadTime(const Datum& datum, CallLog& log,
                                 Call& current) {
  TimeReader& times = log.positions.times;
  const int digits = times.fraction_digits();
  auto time = times.Read(datum, log.values);
  if (times.fraction_digits() == digits) return time;
  const auto lengthen = [&](Call& call) {
    return Lengthen(call.called_at, times.fraction_digits()) &&
           Lengthen(call.returned_at, times.fraction_digits());
  };
  if (lengthen(current) &&
      std::all_of(log.calls.begin(), log.calls.end(), lengthen)) {
    return time;
  }
  return Bad("earlier times are too large to be compared with a fraction");
}

}  // namespace harness
