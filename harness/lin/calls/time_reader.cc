#include "harness/lin/calls/time_reader.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <cstdlib>
#include <memory>
#include <system_error>

#include "harness/lin/calls/dates.h"

namespace harness {
namespace {

constexpr int kFractionDigitsMax = 9;
constexpr lin::Time kTimeMax = lin::Time{1} << 62;
constexpr std::string_view kOutOfRange = "it is not between -2^62 and 2^62";

bool AreDigits(std::string_view text) {
  return text.find_first_not_of("0123456789") == std::string_view::npos;
}

template <typename Number>
bool ParseNumber(std::string_view text, Number& number) {
  const char* const begin = std::to_address(text.begin());
  const char* const end = begin + text.size();
  const auto [after, error] = std::from_chars(begin, end, number);
  return error == std::errc{} && after == end;
}

struct Decimal {
  bool negative = false;
  std::string whole;
  std::string fraction;
};

// Takes `-1.5`, `4.2e-05` and `1,5`, but not `1,500`, whose comma is ambiguous.
std::optional<Decimal> ParseDecimal(std::string_view text) {
  Decimal decimal;
  decimal.negative = text.starts_with('-');
  if (decimal.negative || text.starts_with('+')) text.remove_prefix(1);
  int exponent = 0;
  if (const size_t e = text.find_first_of("eE"); e != std::string_view::npos) {
    std::string_view digits = text.substr(e + 1);
    if (digits.starts_with('+')) digits.remove_prefix(1);
    if (!ParseNumber(digits, exponent) || exponent < -400 || exponent > 400) {
      return std::nullopt;
    }
    text = text.substr(0, e);
  }
  const size_t point = std::min(text.find_first_of(".,"), text.size());
  const std::string_view fraction =
      text.substr(std::min(point + 1, text.size()));
  std::string digits(text.substr(0, point));
  digits += fraction;
  if (digits.empty() || !AreDigits(digits) ||
      (fraction.size() == 3 && text[point] == ',' && point <= 3 &&
       text[0] != '0')) {
    return std::nullopt;
  }
  const int shifted = static_cast<int>(point) + exponent;
  if (shifted < 1) digits.insert(0, static_cast<size_t>(1 - shifted), '0');
  const auto whole_digits = static_cast<size_t>(std::max(shifted, 1));
  digits.resize(std::max(digits.size(), whole_digits), '0');
  decimal.whole = digits.substr(0, whole_digits);
  decimal.fraction = digits.substr(whole_digits);
  return decimal;
}

// A spreadsheet saves a long number as 1.76985E+18. Such times are mostly
// equal, and a history of concurrent operations passes whatever happened.
bool IsRoundedBySpreadsheet(std::string_view text) {
  constexpr size_t kMantissaBytesMax = 7;
  const size_t exponent = text.find("E+1");
  return exponent <= kMantissaBytesMax && exponent + 4 == text.size();
}

}  // namespace

bool Lengthen(lin::Time& time, int digits) {
  if (time == lin::kNever) return true;
  for (int i = 0; i < digits; ++i) {
    if (__builtin_mul_overflow(time, 10, &time)) return false;
  }
  return time >= -kTimeMax && time <= kTimeMax;
}

raft::Result<lin::Time> TimeReader::InForm(Form form, lin::Time time) {
  if (form_ == Form::kNone) {
    form_ = form;
    first_ = time;
  }
  if (form != form_) return Bad("earlier times have another form");
  constexpr lin::Time kHalfDay = lin::Time{43'200} * 1'000'000'000;
  if (form == Form::kClock && std::abs(time - first_) > kHalfDay) {
    return Bad("the history may pass midnight, so its times need dates");
  }
  return time;
}

raft::Result<lin::Time> TimeReader::Read(const Datum& datum,
                                         const lin::Values& values) {
  if (datum.kind == Datum::Kind::kValue) {
    lin::Time time = datum.value;
    if (lin::Values::IsInteger(time)) {
      if (!Lengthen(time, fraction_digits_)) {
        return Bad(std::string(kOutOfRange));
      }
      return InForm(Form::kNumber, time);
    }
    if (values.MarkOf(time) == "#inst") time = values.Parts(time).second;
    if (!lin::Values::IsName(time)) return Bad("expected a number or a date");
    return ReadText(values.NameOf(time));
  }
  return ReadText(datum.text);
}

raft::Result<lin::Time> TimeReader::ReadText(std::string_view text) {
  lin::Time integer = 0;
  if (ParseNumber(text, integer)) {
    if (integer == lin::kNever || !Lengthen(integer, fraction_digits_)) {
      return Bad(std::string(kOutOfRange));
    }
    return InForm(Form::kNumber, integer);
  }
  raft::Result<lin::Time> time =
      Bad("expected a number, or a time with seconds such as "
          "2026-01-31T10:00:00.5Z");
  if (IsRoundedBySpreadsheet(text)) {
    return Bad("a spreadsheet has rounded it; use the original file");
  }
  if (const auto decimal = ParseDecimal(text)) {
    time = ReadDecimal(decimal->whole, decimal->fraction, decimal->negative);
  } else if (const auto duration = ParseDuration(text)) {
    time = InForm(Form::kDuration, *duration);
  } else if (const auto instant = ParseInstant(text)) {
    if (assumption_.value_or(instant->assumption) != instant->assumption) {
      return Bad(
          "its zone, or the order of its day and month, is ambiguous; write "
          "times as 2026-01-31T10:00:00+01:00");
    }
    assumption_ = instant->assumption;
    time = InForm(instant->has_date ? Form::kDate : Form::kClock,
                  instant->nanoseconds);
  }
  constexpr size_t kTextsMax = 50'000;
  if (time && texts_.size() < kTextsMax) texts_.try_emplace(*time, text);
  return time;
}

raft::Result<lin::Time> TimeReader::ReadDecimal(std::string_view whole,
                                                std::string_view fraction,
                                                bool negative) {
  lin::Time time = 0;
  if (!ParseNumber(whole, time) || time > kTimeMax) {
    return Bad(std::string(kOutOfRange));
  }
  if (fraction_digits_ == 0 && !fraction.empty()) {
    for (int digits = kFractionDigitsMax; digits > 0; --digits) {
      // Later times are larger, but not by that much.
      lin::Time tried = time;
      if (!Lengthen(tried, digits) || tried >= kTimeMax / 2) continue;
      fraction_digits_ = digits;
      texts_.clear();
      break;
    }
  }
  std::string digits = "0" + std::string(fraction);
  digits.resize(static_cast<size_t>(fraction_digits_) + 1, '0');
  lin::Time part = 0;
  if (!ParseNumber(digits, part) || !Lengthen(time, fraction_digits_)) {
    return Bad(std::string(kOutOfRange));
  }
  return InForm(Form::kNumber, negative ? -(time + part) : time + part);
}

std::string TimeReader::Text(lin::Time time) const {
  if (const auto text = texts_.find(time); text != texts_.end()) {
    return text->second;
  }
  if (form_ == Form::kDate || form_ == Form::kClock) {
    return FormatInstant(time, form_ == Form::kDate);
  }
  if (form_ == Form::kDuration) return FormatDecimal(time, 9) + "s";
  return FormatDecimal(time, fraction_digits_);
}

}  // namespace harness
