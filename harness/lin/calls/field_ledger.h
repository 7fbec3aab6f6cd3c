// FieldLedger: the names of a history's fields, and which of them went unread.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "harness/lin/calls/field_roles.h"
#include "harness/lin/formats/record.h"
#include "harness/lin/rules.h"

namespace harness {

inline constexpr int kFlagsMax = 8;  // The bits of Call::flags.

inline constexpr size_t kTalliesMax = 12;  // Of one field.

// One value of an unread field.
struct Tally {
  lin::Value value = lin::kNil;  // Nil for a text or a word.
  std::string text;
  uint64_t rows = 0;       // The completed operations that have it,
  unsigned functions = 0;  // and their functions (BitOf).
  bool on_calls = false;   // A call event has it.
};

struct FieldUse {
  std::string name;
  FieldName meaning;
  bool is_unused = false;  // In at least one record.
  // The functions (BitOf) whose completed reads have it unread and not blank.
  unsigned unread_on = 0;
  // `FILE:LINE: ...` of the first update of which it may be the unread result,
  // error or version; empty if there is none. If it ends with `;`,
  // JudgeUnreadFields adds the advice.
  std::string refusal = {};
  // The same for a flag such as 0 or `no`. It counts only if the field is not
  // general, as it is if a read, a write or a call event has it.
  std::string flag_refusal = {};
  bool is_general = false;
  // The same for a status such as 200. It counts only if some completed update
  // lacks that status.
  std::string status_refusal = {};
  uint64_t successes = 0;
  // The frequent values, and the totals of all values. Blanks do not count.
  std::vector<Tally> values = {};
  uint64_t rows = 0;
  unsigned functions = 0;
  // By Call::id, whether a completed operation has a value, and values[0].
  std::vector<bool> has_any = {};
  std::vector<bool> has_first = {};
  // Of a success flag: its bit in Call::flags, and the functions that set it.
  uint8_t flag_bit = 0;
  unsigned set_on = 0;
  // The strongest sign that it changes what an update does (modifiers.h), and
  // the message for that update.
  enum class Modifier : uint8_t { kNone, kWord, kOption, kCertain };
  Modifier modifier = Modifier::kNone;
  std::string modifier_refusal = {};
  bool is_on_reads = false;

  // `completed` is BitOf the function of a completed operation, or else 0.
  void Count(const Datum& datum, const lin::Values& known, unsigned completed,
             bool is_call, std::optional<size_t> id);
};

class FieldLedger {
 public:
  static constexpr size_t kNamesMax = 10'000;

  // Returns null past kNamesMax. `place` only speeds up the search.
  FieldUse* Find(size_t place, std::string_view name, const Rules& rules) {
    if (place < places_.size() && places_[place]->name == name) {
      return places_[place];
    }
    return Add(place, name, rules);
  }
  bool Has(std::string_view name) const { return by_name_.contains(name); }
  // In the order of their first occurrence.
  const std::deque<FieldUse>& uses() const { return uses_; }
  std::deque<FieldUse>& uses() { return uses_; }

 private:
  FieldUse* Add(size_t place, std::string_view name, const Rules& rules);

  std::deque<FieldUse> uses_;  // They never move.
  std::map<std::string_view, FieldUse*> by_name_;
  std::vector<FieldUse*> places_;
};

}  // namespace harness
