// ClockFinder: finds a clock among the unread fields of events.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "harness/lin/calls/outcomes.h"
#include "harness/lin/calls/record_fields.h"
#include "harness/lin/calls/time_reader.h"

namespace harness {

// A clock advances during some operation, and is monotonic in each process.
// Latencies and deadlines are not.
class ClockFinder {
 public:
  // The first event gives the candidates.
  void Add(const std::vector<FieldSlot>& slots, const lin::Values& values,
           size_t process, bool is_return) {
    for (const FieldSlot& slot : slots) {
      if (!has_started_ && MayBeTime(slot, values)) {
        clocks_.push_back({slot.use});
      }
      const auto clock = std::ranges::find(clocks_, slot.use, &Clock::use);
      if (clock == clocks_.end() || IsBlank(slot.datum)) continue;
      const Datum& datum = slot.datum;
      const Rank time = datum.kind != Datum::Kind::kValue ? RankOf(datum.text)
                        : lin::Values::IsInteger(datum.value)
                            ? Rank(datum.value, 0)
                            : RankOf(values.Text(datum.value));
      if (process >= clock->last.size()) clock->last.resize(process + 1);
      const Rank last = std::exchange(clock->last[process], time);
      clock->advances |= is_return && time > last;
      clock->goes_back |= time < clock->latest;
      clock->latest = std::max(clock->latest, time);
      if (time < last) clocks_.erase(clock);
    }
    has_started_ = true;
  }
  bool is_done() const { return has_started_ && clocks_.empty(); }

  // The name of a clock that contradicts the order of the lines; or empty.
  std::string Contradicting() const {
    for (const Clock& clock : clocks_) {
      if (clock.advances && clock.goes_back) return clock.use->name;
    }
    return {};
  }

 private:
  using Rank = std::pair<uint64_t, uint64_t>;  // The digits, and the fraction.

  struct Clock {
    const FieldUse* use = nullptr;
    std::vector<Rank> last = {};  // By process.
    Rank latest = {};
    bool advances = false;
    bool goes_back = false;
  };

  // A date or a Unix time. A small number may be a client's own counter, so it
  // needs a word for time in its name. The time field counts in any form.
  static bool MayBeTime(const FieldSlot& slot, const lin::Values& values) {
    constexpr size_t kUnixDigitsMin = 10;
    const FieldName& name = slot.use->meaning;
    if (slot.role == Role::kTime) return true;
    const std::string text = SpellingOf(slot.datum, values);
    return slot.role == Role::kNone && !name.is_ignored &&
           (name.has_time_word || text.contains(':') ||
            std::min(text.find('.'), text.size()) >= kUnixDigitsMin) &&
           TimeReader().Read(slot.datum, values).has_value();
  }

  // Orders times of one form. Parsing each date would double the reading time.
  static Rank RankOf(std::string_view text) {
    const size_t colon = text.find(':');
    auto at = text.begin();
    const auto date_end = colon == std::string_view::npos ? at : at + colon;
    const auto digit = [&] { return static_cast<uint64_t>(*at - '0'); };
    uint64_t whole = 0;
    for (; at != text.end(); ++at) {
      if (digit() <= 9) {
        whole = 10 * whole + digit();
      } else if (*at != ':' && at > date_end) {
        break;
      }
    }
    if (at == text.end() || (*at != '.' && *at != ',')) return {whole, 0};
    uint64_t nanos = 0;
    ++at;
    for (int place = 0; place < 9; ++place) {
      nanos *= 10;
      if (at == text.end() || digit() > 9) continue;
      nanos += digit();
      ++at;
    }
    return {whole, nanos};
  }

  std::vector<Clock> clocks_;
  bool has_started_ = false;
};

}  // namespace harness
