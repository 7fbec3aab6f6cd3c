#include "harness/lin/calls/field_ledger.h"

namespace harness {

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
