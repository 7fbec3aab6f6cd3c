#include "harness/lin/calls/dates.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <utility>
#include <vector>

namespace harness {
namespace {

constexpr int64_t kSecond = 1'000'000'000;
constexpr int64_t kDay = 86'400 * kSecond;
constexpr std::string_view kDecimalDigits = "0123456789";
constexpr std::string_view kLetters =
    "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz";

std::string_view TakeRun(std::string_view& text, std::string_view characters) {
  const std::string_view run =
      text.substr(0, text.find_first_not_of(characters));
  text.remove_prefix(run.size());
  return run;
}

bool TakePrefix(std::string_view& text, std::string_view prefix) {
  if (!text.starts_with(prefix)) return false;
  text.remove_prefix(prefix.size());
  return true;
}

// REQUIRES: at most 18 digits.
int64_t NumberOf(std::string_view digits) {
  int64_t number = 0;
  for (const char digit : digits) number = 10 * number + (digit - '0');
  return number;
}

// The digits behind a point, as billionths.
int64_t Billionths(std::string_view digits) {
  std::string padded(digits);
  padded.resize(9, '0');
  return NumberOf(padded);
}

// The position of a word in a list of three-letter abbreviations, from 1 on.
int AbbreviationIn(std::string_view list, std::string_view word) {
  if (word.size() < 3) return 0;
  std::string start(word.substr(0, 3));
  for (char& c : start) c |= 0x20;
  const size_t at = list.find(start);
  return at != std::string_view::npos && at % 4 == 0
             ? static_cast<int>(at / 4) + 1
             : 0;
}

class InstantParser {
 public:
  std::optional<Instant> Parse(std::string_view text) {
    text = text.substr(0, text.find(" m="));  // Go's monotonic reading.
    while (!text.empty()) {
      if (!TakeToken(text)) return std::nullopt;
    }
    if (!clock_) return std::nullopt;
    Instant instant;
    if (!east_minutes_) instant.assumption = zone_;
    instant.nanoseconds = *clock_ - east_minutes_.value_or(0) * 60 * kSecond;
    if (numbers_.empty() && month_ == 0) return instant;
    const auto days = Days(instant);
    if (!days) return std::nullopt;
    instant.nanoseconds += *days * kDay;
    instant.has_date = true;
    return instant;
  }

 private:
  bool TakeToken(std::string_view& text) {
    if (clock_ && !east_minutes_ && (text[0] == '+' || text[0] == '-')) {
      return TakeOffset(text);
    }
    if (const auto word = TakeRun(text, kLetters); !word.empty()) {
      return TakeWord(word);
    }
    const std::string_view digits = TakeRun(text, kDecimalDigits);
    if (digits.empty()) {
      // Java appends the name of the zone.
      if (text[0] == '[' && east_minutes_)
        return !std::exchange(text, "").empty();
      has_slash_ |= text[0] == '/' || text[0] == '-';
      return !TakeRun(text, " ,-/.:_").empty();
    }
    const bool is_clock =
        !clock_ && digits.size() <= 2 && text.starts_with(':');
    if (is_clock) {
      text.remove_prefix(1);
      const std::string_view minutes = TakeRun(text, kDecimalDigits);
      if (!TakePrefix(text, ":")) return false;
      const std::string_view seconds = TakeRun(text, kDecimalDigits);
      return SetClock(digits, minutes, seconds, text);
    }
    if (!clock_ && digits.size() == 6 && numbers_.size() == 3) {
      return SetClock(digits.substr(0, 2), digits.substr(2, 2),
                      digits.substr(4), text);
    }
    if (digits.size() == 8 && numbers_.empty()) {
      numbers_ = {digits.substr(0, 4), digits.substr(4, 2), digits.substr(6)};
      return true;
    }
    numbers_.push_back(digits);
    return digits.size() <= 4 && numbers_.size() <= 3;
  }

  bool SetClock(std::string_view hours, std::string_view minutes,
                std::string_view seconds, std::string_view& rest) {
    if (minutes.size() != 2 || seconds.size() != 2 || NumberOf(hours) > 24 ||
        NumberOf(minutes) > 59 || NumberOf(seconds) > 60) {
      return false;
    }
    int64_t clock =
        ((NumberOf(hours) * 60 + NumberOf(minutes)) * 60 + NumberOf(seconds)) *
        kSecond;
    if (TakePrefix(rest, ".") || TakePrefix(rest, ",")) {
      clock += Billionths(TakeRun(rest, kDecimalDigits));
    }
    clock_ = clock;
    return !rest.starts_with(':');
  }

  bool TakeOffset(std::string_view& text) {
    const int64_t sign = text[0] == '+' ? 1 : -1;
    text.remove_prefix(1);
    std::string digits(TakeRun(text, kDecimalDigits));
    if (TakePrefix(text, ":")) digits += TakeRun(text, kDecimalDigits);
    if (digits.size() == 2) digits += "00";
    if (digits.size() != 4) return false;
    east_minutes_ =
        sign * (NumberOf(digits) / 100 * 60 + NumberOf(digits) % 100);
    // Go repeats the offset where the zone has no name.
    if (text.starts_with(" +") || text.starts_with(" -")) text = {};
    return true;
  }

  bool TakeWord(std::string_view word) {
    constexpr int64_t kHalfDay = kDay / 2;
    if (clock_ &&
        (word == "AM" || word == "am" || word == "PM" || word == "pm")) {
      clock_ = *clock_ % kHalfDay + ((word[0] | 0x20) == 'p' ? kHalfDay : 0);
      return true;
    }
    if (word == "T" || word == "Z" || word == "UTC" || word == "GMT" ||
        AbbreviationIn("mon tue wed thu fri sat sun", word) != 0) {
      return true;
    }
    const int month =
        AbbreviationIn("jan feb mar apr may jun jul aug sep oct nov dec", word);
    if (month != 0) return std::exchange(month_, month) == 0;
    zone_ = word;
    return clock_ && word.size() <= 5 && word.ends_with('T');
  }

  // Since 1970.
  std::optional<int64_t> Days(Instant& instant) const {
    if (numbers_.size() != (month_ == 0 ? 3u : 2u)) return std::nullopt;
    const bool year_first = numbers_.front().size() == 4;
    if (!year_first && numbers_.back().size() != 4) return std::nullopt;
    const int64_t year = NumberOf(year_first ? numbers_[0] : numbers_.back());
    int64_t day = NumberOf(year_first ? numbers_.back() : numbers_[0]);
    int64_t month = month_ != 0 ? month_ : NumberOf(numbers_[1]);
    if (month_ == 0 && !year_first && has_slash_) {
      if (month > 12) {
        std::swap(day, month);
      } else if (day <= 12 && day != month) {
        instant.assumption += fmt::format("{}/{}/{}", day, month, year);
      }
    }
    const std::chrono::year_month_day date{
        std::chrono::year(static_cast<int>(year)),
        std::chrono::month(static_cast<unsigned>(std::min<int64_t>(month, 13))),
        std::chrono::day(static_cast<unsigned>(std::min<int64_t>(day, 32)))};
    // Nanoseconds of other years exceed the range of times.
    if (!date.ok() || year < 1830 || year > 2110) return std::nullopt;
    return std::chrono::sys_days(date).time_since_epoch().count();
  }

  std::vector<std::string_view> numbers_;  // Of the date.
  int month_ = 0;                          // If it is a name.
  bool has_slash_ = false;
  std::optional<int64_t> clock_;
  std::optional<int64_t> east_minutes_;
  std::string_view zone_;
};

}  // namespace

std::optional<Instant> ParseInstant(std::string_view text) {
  return InstantParser().Parse(text);
}

std::optional<int64_t> ParseDuration(std::string_view text) {
  constexpr auto kUnits = std::to_array<std::pair<std::string_view, int64_t>>(
      {{"ns", 1},
       {"us", 1000},
       {"\xc2\xb5s", 1000},
       {"ms", 1'000'000},
       {"s", kSecond},
       {"m", 60 * kSecond},
       {"h", 3600 * kSecond}});
  __int128 total = 0;
  do {
    const std::string_view whole = TakeRun(text, kDecimalDigits);
    const int64_t fraction =
        TakePrefix(text, ".") ? Billionths(TakeRun(text, kDecimalDigits)) : 0;
    const auto unit = std::ranges::find_if(
        kUnits, [&](const auto& one) { return text.starts_with(one.first); });
    if (whole.empty() || whole.size() > 18 || unit == kUnits.end()) {
      return std::nullopt;
    }
    text.remove_prefix(unit->first.size());
    total += __int128{NumberOf(whole)} * unit->second +
             __int128{fraction} * unit->second / kSecond;
    if (total > int64_t{1} << 62) return std::nullopt;
  } while (!text.empty());
  return static_cast<int64_t>(total);
}

std::string FormatDecimal(int64_t scaled, int digits) {
  std::string text =
      fmt::format("{:0{}}", scaled < 0 ? -scaled : scaled, digits + 1);
  text.insert(text.size() - static_cast<size_t>(digits), ".");
  text.erase(text.find_last_not_of('0') + 1);
  if (text.back() == '.') text.pop_back();
  return scaled < 0 ? "-" + text : text;
}

std::string FormatInstant(int64_t nanoseconds, bool has_date) {
  const int64_t in_day = (nanoseconds % kDay + kDay) % kDay;
  const int64_t minutes = in_day / (60 * kSecond);
  const int64_t in_minute = in_day % (60 * kSecond);
  std::string clock = fmt::format(
      "{:02}:{:02}:{}{}", minutes / 60, minutes % 60,
      in_minute < 10 * kSecond ? "0" : "", FormatDecimal(in_minute, 9));
  if (!has_date) return clock;
  const std::chrono::year_month_day date{
      std::chrono::sys_days(std::chrono::days((nanoseconds - in_day) / kDay))};
  return fmt::format("{}-{:02}-{:02}T{}Z", static_cast<int>(date.year()),
                     static_cast<unsigned>(date.month()),
                     static_cast<unsigned>(date.day()), clock);
}

}  // namespace harness
