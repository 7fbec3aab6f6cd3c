#include "harness/lin/calls/field_ledger.h"

#include <algorithm>

#include "harness/lin/calls/outcomes.h"

namespace harness {

void FieldUse::Count(const Datum& datum, const lin::Values& known,
                     unsigned completed, bool is_call,
                     std::optional<size_t> id) {
  constexpr uint64_t kEvictionPeriod = 31;
  rows += completed != 0 ? 1 : 0;
  functions |= completed;
  const bool is_full = values.size() == kTalliesMax;
  if (is_full && meaning.is_exempt) return;
  const std::string_view word = datum.Word();
  auto tally = std::ranges::find_if(values, [&](const Tally& other) {
    return other.value == datum.value && (word.empty() || other.text == word);
  });
  if (id && completed != 0 && !meaning.is_exempt) {
    if (*id >= has_any.size()) {
      has_any.resize(2 * *id + 1);
      has_first.resize(has_any.size());
    }
    has_any[*id] = true;
    has_first[*id] = tally == values.begin();
  }
  if (tally == values.end()) {
    if (is_full && rows % kEvictionPeriod != 0 && rows > 10 * kEvictionPeriod)
      return;
    // The rarest value makes room, because the usual one may come late.
    tally = is_full ? std::ranges::min_element(values.begin() + 1, values.end(),
                                               {}, &Tally::rows)
                    : values.emplace(values.end());
    *tally = {datum.value, SpellingOf(datum, known)};
  }
  tally->rows += completed != 0 ? 1 : 0;
  tally->functions |= completed;
  tally->on_calls |= is_call;
}

FieldUse* FieldLedger::Add(size_t place, std::string_view name,
                           const Rules& rules) {
  auto known = by_name_.find(name);
  if (known == by_name_.end()) {
    if (uses_.size() == kNamesMax) return nullptr;
    uses_.push_back({std::string(name), DescribeField(name, rules)});
    known = by_name_.emplace(uses_.back().name, &uses_.back()).first;
  }
  if (place >= places_.size()) places_.resize(place + 1, known->second);
  places_[place] = known->second;
  return known->second;
}

}  // namespace harness
