#include "harness/lin/calls/record_fields.h"

#include <fmt/format.h>

#include <algorithm>
#include <string>
#include <string_view>

#include "harness/lin/calls/modifiers.h"
#include "harness/lin/calls/outcomes.h"
#include "harness/lin/formats/collections.h"
#include "harness/lin/formats/unicode.h"

namespace harness {
namespace {

constexpr std::string_view kCountNames =
    " id newid nextid seq seqno seqnum sequence sequencenumber index idx size "
    "len length ";

std::vector<lin::Value> NamesIn(const std::vector<lin::Value>& members) {
  std::vector<lin::Value> names;
  for (size_t i = 1; i < members.size(); i += 2) names.push_back(members[i]);
  return names;
}

}  // namespace

raft::Result<void> RecordFields::Add(std::string_view name, const Datum& datum,
                                     FieldSide side) {
  FieldUse* const use = log_.fields.Find(slots_.size(), name, rules_);
  if (use == nullptr) {
    return Bad(
        fmt::format("the records have more than {} different field names",
                    FieldLedger::kNamesMax));
  }
  slots_.push_back({use, datum, use->meaning.role, side});
  if (use->meaning.role == Role::kVersion &&
      (datum.text.starts_with('v') ||
       std::ranges::count(datum.text, '.') > datum.text.ends_with(".0"))) {
    slots_.back().role = Role::kNone;  // That of a program: 1.2, 1.2.0 or v3.
  }
  roles_ |= RoleBit(use->meaning.role);
  return {};
}

raft::Result<void> RecordFields::Load(const Record& record) {
  slots_.clear();
  roles_ = 0;
  line_ = record.line;
  for (const Field& field : record.fields) {
    if (auto added = Add(field.name, field.datum, FieldSide::kTop); !added) {
      return added;
    }
  }
  return {};
}

bool RecordFields::WritesPlainValues() {
  const auto is_plain = [&](const FieldSlot& slot) {
    if (slot.side == FieldSide::kResponse || IsUnset(slot)) return false;
    return slot.role == Role::kValue
               ? !lin::Values::IsList(slot.datum.value)
               : slot.role == Role::kFunction &&
                     MayCount(log_.MeaningOf(slot.datum.Word()));
  };
  return writes_plain_ = writes_plain_ || std::ranges::any_of(slots_, is_plain);
}

// Whether the map in a slot has fields of the operation, or is one value.
bool RecordFields::HoldsFields(const FieldSlot& slot,
                               const std::vector<lin::Value>& members) {
  if (members.size() == 1) return true;
  const std::vector<lin::Value> names = NamesIn(members);
  if (slot.role == Role::kOutput && names == written_names_) return false;
  const bool may_be_response =
      slot.role == Role::kOutput && written_names_.empty();
  if (may_be_response && WritesPlainValues()) return true;
  return std::ranges::any_of(names, [&](lin::Value name) {
    const FieldUse* const use =
        log_.fields.Find(slots_.size(), MemberName(log_.values, name), rules_);
    if (use == nullptr) return false;
    const FieldName& field = use->meaning;
    return (field.role != Role::kNone && field.role < Role::kTime) ||
           (may_be_response &&
            (field.is_code || field.is_negative || field.is_ignored));
  });
}

raft::Result<void> RecordFields::Expand(FieldSide value_side) {
  // The loop also visits the slots that it adds.
  for (size_t i = 0; i < slots_.size(); ++i) {
    const FieldSlot slot = slots_[i];
    if (slot.is_read || !lin::Values::IsList(slot.datum.value)) continue;
    FieldSide side = FieldSide::kTop;
    if (slot.role == Role::kOutput) {
      side = FieldSide::kResponse;
    } else if (slot.role == Role::kFunction) {
      side = FieldSide::kRequest;
    } else if (slot.role == Role::kValue && slot.side == FieldSide::kTop) {
      const bool is_request =
          slot.use->meaning.is_request && Folded(slot.use->name) != "data";
      side = is_request ? FieldSide::kRequest : value_side;
    }
    if (side == FieldSide::kTop) continue;
    const std::vector<lin::Value> members =
        MembersOf(log_.values, slot.datum.value);
    if (members.empty() || !HoldsFields(slot, members)) continue;
    slots_[i].is_read = true;
    for (size_t j = 1; j + 1 < members.size(); j += 2) {
      auto added = Add(MemberName(log_.values, members[j]),
                       Datum::From(log_.values, members[j + 1]), side);
      if (!added) return added;
    }
  }
  return {};
}

lin::Value RecordFields::ValueOf(const FieldSlot& slot) {
  // pandas prints a column of integers as 1.0 if one cell is empty.
  const std::string_view text = slot.datum.text;
  if (log_.notation == Notation::kTexts && text.size() > 2 &&
      text.ends_with(".0") &&
      text.find_first_not_of("-0123456789") == text.size() - 2) {
    return log_.values.Name(text.substr(0, text.size() - 2));
  }
  return slot.datum.In(log_.values);
}

lin::Value RecordFields::Take(FieldSlot* slot) {
  if (slot == nullptr) return lin::kUnseen;
  for (FieldSlot& other : slots_) {
    other.is_read |= other.role == slot->role && other.side == slot->side &&
                     other.datum.value == slot->datum.value &&
                     other.datum.text == slot->datum.text;
  }
  return ValueOf(*slot);
}

lin::Value RecordFields::TakeAmount(Function function) {
  if (!MayCount(function)) return lin::kUnseen;
  FieldSlot* const amount = Peek(Role::kValue, [](const FieldSlot& slot) {
    if (!slot.use->meaning.is_weak || slot.side == FieldSide::kResponse) {
      return false;
    }
    const std::string name = Folded(slot.use->name);
    return (name == "delta" || name == "amount") && !IsBlank(slot.datum);
  });
  if (amount == nullptr || amount == Peek(Role::kValue)) return lin::kUnseen;
  amount->is_read = true;
  return ValueOf(*amount);
}

bool RecordFields::IsUnset(const FieldSlot& slot) const {
  return IsBlank(slot.datum) || (slot.side != FieldSide::kTop &&
                                 slot.datum.kind == Datum::Kind::kValue &&
                                 FlagOf(slot.datum, log_.values) == false);
}

// Whether the value is an object with a member such as `error` that is set.
bool RecordFields::HasResultMember(lin::Value value) const {
  const std::vector<lin::Value> members = MembersOf(log_.values, value);
  for (size_t i = 1; i + 1 < members.size(); i += 2) {
    const FieldUse* const use = log_.fields.Find(
        slots_.size(), MemberName(log_.values, members[i]), rules_);
    if (use != nullptr && use->meaning.suggests_result &&
        !IsNullWord(Datum::From(log_.values, members[i + 1]))) {
      return true;
    }
  }
  return false;
}

// Whether the value is an object that reports a failure, at any depth.
bool RecordFields::HasFailureMember(lin::Value value) const {
  if (!lin::Values::IsList(value)) return false;
  const std::vector<lin::Value> members = MembersOf(log_.values, value);
  for (size_t i = 1; i + 1 < members.size(); i += 2) {
    if (HasFailureMember(members[i + 1])) return true;
    const FieldUse* const use = log_.fields.Find(
        slots_.size(), MemberName(log_.values, members[i]), rules_);
    const Datum datum = Datum::From(log_.values, members[i + 1]);
    if (use == nullptr || !use->meaning.suggests_result || IsNullWord(datum))
      continue;
    const std::string text = SpellingOf(datum, log_.values);
    const bool is_false = FlagOf(datum, log_.values) == false;
    if (SuggestsFailure(text) ||
        (use->meaning.role == Role::kDone && is_false) ||
        (use->meaning.is_code && text.size() == 3 && text.starts_with("50")) ||
        (use->meaning.role == Role::kError && !is_false &&
         !ReportsNoError(text))) {
      return true;
    }
  }
  return false;
}

// Whether an unread field may change what a completed update means.
bool RecordFields::MayBeResult(const FieldSlot& slot, Function function,
                               const Call& call) const {
  const FieldName& name = slot.use->meaning;
  if (name.is_metadata && slot.role == Role::kNone) {
    return (name.has_result_word && SuggestsFailure(slot.datum.Word())) ||
           HasFailureMember(slot.datum.value);
  }
  const std::string spelling = SpellingOf(slot.datum, log_.values);
  // A flag such as `completed` has the name of a time.
  if (slot.role == Role::kReturned && TruthOf(spelling) == false) return true;
  if (slot.role == Role::kNone && (HasResultMember(slot.datum.value) ||
                                   HasFailureMember(slot.datum.value))) {
    return true;
  }
  if (slot.role >= Role::kTime || slot.role == Role::kProcess ||
      slot.role == Role::kKey) {
    return false;
  }
  const std::string& text = slot.use->name;
  if (slot.role >= Role::kValue) {
    // Often the ends of a message, or its payload.
    const bool is_vague = text == "from" || text == "to" ||
                          (slot.role == Role::kValue && name.is_weak &&
                           slot.side == FieldSide::kTop);
    return !is_vague && !IsUnset(slot);
  }
  if (name.suggests_result || slot.side == FieldSide::kResponse) return true;
  if (SuggestsFailure(slot.datum.Word())) return true;
  // These functions usually return something, under whatever name. In
  // Jepsen's events that name is `value`.
  const bool is_jepsen = log_.echoes && log_.notation == Notation::kEdn &&
                         call.result != lin::kUnseen &&
                         call.ended != Ended::kDiffered;
  const bool counts = MayCount(function);
  if (is_jepsen) {
    // Two increments return the same number, which their calls do not have.
    const auto repeats = [](const Tally& value) {
      return value.rows > 1 && !value.on_calls && IsDigits(value.text);
    };
    return counts && (text == "count" || text == "total" ||
                      (function != Function::kAdd && !name.is_exempt &&
                       std::ranges::any_of(slot.use->values, repeats)));
  }
  if (name.names_result && !IsUnset(slot)) {
    const bool is_flag = ListHas(" done written ", Folded(text));
    if (!is_flag || FlagOf(slot.datum, log_.values) == false) return true;
  }
  // The `true` of an increment is no count.
  const bool has_result =
      call.has_output && (!counts || function == Function::kAdd ||
                          !TruthOf(log_.Spelling(call.result)));
  if (has_result || call.ended != Ended::kOk) return false;
  if (function == Function::kTransaction) {
    return lin::Values::IsList(slot.datum.value);
  }
  if (counts && function != Function::kAdd &&
      log_.values.MarkOf(slot.datum.value) == "{") {
    return true;
  }
  if (counts && IsDigits(spelling)) return true;
  return !call.is_confirmed && function != Function::kWrite &&
         function != Function::kAppend && TruthOf(spelling).has_value();
}

// Whether an unread 0, 1, yes or no may be the result of a completed update.
// A lock or a cas with a true flag has succeeded under both readings.
bool RecordFields::MayBeFlagResult(const FieldSlot& slot, Function function,
                                   const Call& call) const {
  if (slot.role != Role::kNone || call.has_output || call.ended != Ended::kOk ||
      (log_.echoes && log_.notation == Notation::kEdn)) {
    return false;
  }
  if (slot.use->meaning.is_metadata) {
    // Some names of metadata also suit a counter's value or a lock's result.
    const std::string name = " " + Folded(slot.use->name) + " ";
    if (function == Function::kAcquire) {
      return name.contains("leader") &&
             FlagOf(slot.datum, log_.values) == false;
    }
    return MayCount(function) && function != Function::kAdd &&
           kCountNames.contains(name) &&
           IsDigits(SpellingOf(slot.datum, log_.values));
  }
  if (function == Function::kDelete || function == Function::kRemove) {
    return FlagOf(slot.datum, log_.values).has_value();
  }
  return (function == Function::kAcquire ||
          function == Function::kCompareAndSet) &&
         FlagOf(slot.datum, log_.values) == false;
}

// Whether an unread field is a status such as `code: 200` or `errors: 0`.
bool RecordFields::ReportsSuccess(const FieldSlot& slot,
                                  Function function) const {
  const FieldName& meaning = slot.use->meaning;
  if (slot.role != Role::kNone || meaning.suggests_version) return false;
  const std::string name = Folded(slot.use->name);
  const bool is_code = name.contains("err") || name.contains("code");
  if (!is_code && !name.contains("stat") && !name.contains("http")) {
    return false;
  }
  const std::string text = SpellingOf(slot.datum, log_.values);
  if (FindOutcome(text) == OutcomeWord::kOk) return true;
  // The `state` of a counter may be any number.
  return (is_code || !MayCount(function)) &&
         (ReportsNoError(text) || (is_code && text == "0"));
}

// Whether an unread field may change what a completed read has observed.
bool RecordFields::MayBeValueRead(const FieldSlot& slot, const Call& call) {
  if (slot.role != Role::kNone) {
    return slot.role >= Role::kExists && slot.role <= Role::kError &&
           !IsUnset(slot);
  }
  if ((call.result == lin::kUnseen || log_.IsEmpty(call.result)) &&
      HasFailureMember(slot.datum.value)) {
    return true;
  }
  if (slot.use->meaning.is_metadata) return false;
  if (call.result == lin::kUnseen) return true;
  const std::string text = SpellingOf(slot.datum, log_.values);
  // A read that failed has no value, but did not observe nil.
  const bool is_server_error = slot.use->meaning.suggests_result &&
                               !slot.use->meaning.suggests_version &&
                               text.size() == 3 && text.starts_with("50");
  if (log_.IsEmpty(call.result) && (is_server_error || SuggestsFailure(text))) {
    return FindOutcome(text) != OutcomeWord::kAbsent && !ReportsAbsence(text);
  }
  // `value` may be the one that the test expected.
  if (!slot.use->meaning.names_result || call.has_output) return false;
  return ListHas(" actual observed seen got ", Folded(slot.use->name)) &&
         ValueOf(slot) != call.result;
}

std::string RecordFields::Refusal(const FieldSlot& slot,
                                  const Call& call) const {
  return fmt::format(
      "{}:{}: the field '{}' ({}) of this {} is not read, and may change the "
      "verdict;",
      log_.files.back(), line_, Excerpt(slot.use->name),
      Excerpt(SpellingOf(slot.datum, log_.values)),
      log_.functions[call.function]);
}

void RecordFields::RefuseStatus(const FieldSlot& slot) {
  if (!slot.use->refusal.empty()) return;
  const std::string word = Excerpt(SpellingOf(slot.datum, log_.values));
  slot.use->refusal = fmt::format(
      "{}:{}: invalid status {}: expected ok, fail or unknown; map it to one "
      "with {}, or pass {}",
      log_.files.back(), line_, word, OptionWith("--types", word + "=TYPE"),
      OptionWith("--ignore-fields", slot.use->name));
}

void RecordFields::MarkFlag(const FieldSlot& slot, bool is_set, Call& call) {
  FieldUse& use = *slot.use;
  if (use.flag_bit == 0) {
    use.flag_bit = static_cast<uint8_t>(1 << (log_.flag_fields++ % kFlagsMax));
  }
  call.flags |= use.flag_bit;
  const auto function = log_.meanings[call.function];
  if (is_set && function) use.set_on |= BitOf(*function);
}

void RecordFields::ApplyOkValues(Call* call) {
  for (FieldSlot& slot : slots_) {
    const auto given = rules_.ok_if.find(slot.use->name);
    if (given == rules_.ok_if.end()) continue;
    slot.is_read = true;
    if (call == nullptr || IsNullWord(slot.datum)) continue;
    if (!given->second.contains("")) MarkFlag(slot, true, *call);
    if (call->is_complete() &&
        !given->second.contains(SpellingOf(slot.datum, log_.values))) {
      call->ended = Ended::kUnknown;
    }
  }
}

void RecordFields::Close(Call* call, bool is_response) {
  static constexpr std::optional<Function> kNoCall;  // gcc 12 warns of nullopt.
  const auto function = call ? log_.meanings[call->function] : kNoCall;
  if (!rules_.ok_if.empty()) ApplyOkValues(is_response ? call : nullptr);
  const bool is_complete = function && is_response && call->is_complete();
  if (call != nullptr && lin::Values::IsList(call->argument) &&
      log_.values.MarkOf(call->argument) == "{") {
    written_names_ = NamesIn(log_.values.Elements(call->argument));
  }
  if (is_complete && !Asks(*function)) ++log_.completed_updates;
  std::optional<size_t> id;  // Those of lin-ops-1 may be any numbers.
  if (is_complete && log_.format != kLinOps) id = call->id;
  for (const FieldSlot& slot : slots_) {
    if (slot.is_read) continue;
    FieldUse& use = *slot.use;
    // The records of a nemesis have the same fields as those of clients.
    use.is_unused |= slot.role == Role::kNone || (call && !IsUnset(slot));
    if (!function || use.meaning.is_ignored || slot.is_harmless) continue;
    if (IsNullWord(slot.datum)) continue;
    use.Count(slot.datum, log_.values, is_complete ? BitOf(*function) : 0,
              !is_response, id);
    if (use.meaning.is_success && is_complete) {
      const auto truth = TruthOf(SpellingOf(slot.datum, log_.values));
      if (truth) MarkFlag(slot, *truth, *call);
    }
    if (const bool is_update = !Asks(*function);
        (is_update ? use.modifier != FieldUse::Modifier::kCertain
                   : !use.is_on_reads) &&
        !IsBlank(slot.datum) &&
        NoteModifier(SpellingOf(slot.datum, log_.values), is_update, use)) {
      use.modifier_refusal = Refusal(slot, *call);
    }
    bool refuses = false;
    if (Asks(*function)) {
      if (is_complete && (slot.role == Role::kNone || !IsUnset(slot))) {
        use.unread_on |= BitOf(*function);
      }
      refuses = is_complete && MayBeValueRead(slot, *call);
    } else if (is_complete) {
      refuses = MayBeResult(slot, *function, *call);
      if (refuses && ReportsSuccess(slot, *function)) {
        if (use.successes++ == 0) use.status_refusal = Refusal(slot, *call);
        continue;
      }
    } else if (!is_response) {
      // A condition of the request.
      refuses =
          (use.meaning.suggests_version || slot.role == Role::kExpected) &&
          use.name != "from" && !IsUnset(slot);
    }
    if (refuses && use.refusal.empty()) use.refusal = Refusal(slot, *call);
    use.is_general |=
        !is_response || Asks(*function) || function == Function::kWrite;
    if (is_complete && !use.is_general && use.flag_refusal.empty() &&
        MayBeFlagResult(slot, *function, *call)) {
      use.flag_refusal = Refusal(slot, *call);
    }
  }
}

}  // namespace harness
