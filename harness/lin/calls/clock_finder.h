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
  // needs a word for time in its name.
  static bool MayBeTime(const FieldSlot& slot, const lin::Values& values) {
    constexpr size_t kUnixDigitsMin = 10;
    const FieldName& name = slot.use->meaning;
    const std::string text = SpellingOf(slot.datum, values);
    return slot.role == Role::kNone && !name.is_ignored &&
           (name.has_time_word || text.contains(':') ||
            std::min(text.find('.'), text.size()) >= kUnixDigitsMin) &&
           TimeReader().Read(slot.datum, values).has_value();
  }

  // Orders times of one form. Parsing each date would double the reading time.
  static Rank RankOf(std::string_view text) {
    const size_t colon = text.find(':');
    const size_t date_size = colon == std::string_view::npos ? 0 : colon;
    Rank rank;
    uint64_t unit = 0;  // Of the previous digit of the fraction.
    for (const char& c : text) {
      const auto digit = static_cast<uint64_t>(c - '0');
      if (digit <= 9 && unit == 0) {
        rank.first = 10 * rank.first + digit;
      } else if (digit <= 9 && unit > 1) {
        rank.second += (unit /= 10) * digit;
      } else if (c != ':' && &c > text.data() + date_size) {
        if (unit != 0 || (c != '.' && c != ',')) break;
        unit = 1'000'000'000;
      }
    }
    return rank;
  }

  std::vector<Clock> clocks_;
  bool has_started_ = false;
};

}  // namespace harness
