// Initial: what registers hold at first, and what nil means.
#pragma once

#include <algorithm>
#include <vector>

#include "harness/lin/calls/calls.h"
#include "harness/lin/rules.h"

namespace harness {

// In a history the initial value is lin::kNil, whatever the file calls it. If
// that is another one, nil is a value like any.
class Initial {
 public:
  // By the option, as it stands there, or the header, or the format.
  static Initial Choose(CallLog& log, const Rules& rules);

  lin::Value In(lin::Value value) const {
    if (IsAbsent(value)) value = lin::kNil;
    if (value == initial_ || value == also_initial_) return lin::kNil;
    return value == lin::kNil ? nil_ : value;
  }
  // Whether the user has said that it means "no value".
  bool IsAbsent(lin::Value value) const {
    return std::ranges::find(absent_, value) != absent_.end();
  }
  // As the file has it.
  lin::Value value() const { return initial_; }
  // True if it is not nil that stands for nothing.
  bool is_set() const { return nil_ != lin::kNil; }

 private:
  lin::Value initial_ = lin::kNil;
  lin::Value also_initial_ = lin::kNil;
  lin::Value nil_ = lin::kNil;  // The value that nil is.
  std::vector<lin::Value> absent_;
};

}  // namespace harness
