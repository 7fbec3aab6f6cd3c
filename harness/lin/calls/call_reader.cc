#include "harness/lin/calls/call_reader.h"

#include <algorithm>
#include <string_view>

namespace harness {
namespace {

bool IsInResponse(const FieldSlot& slot) {
  return slot.side == FieldSide::kResponse;
}
bool IsAnywhere(const FieldSlot&) { return true; }

bool IsOutput(const FieldSlot& slot) {
  return slot.role == Role::kOutput ||
         (slot.role == Role::kValue && IsInResponse(slot));
}

// A status of 0 means success, unless --types gives that to another number.
bool ZeroIsSuccess(const Rules& rules) {
  return std::ranges::none_of(rules.types, [](const auto& type) {
    return IsDigits(type.first) && FindOutcome(type.second) == OutcomeWord::kOk;
  });
}

}  // namespace

std::string CallReader::FunctionName(const FieldSlot& slot,
                                     bool false_is_read) {
  std::string name = SpellingOf(slot.datum, log_.values);
  const auto given = rules_.functions.find(name);
  if (given != rules_.functions.end()) return given->second;
  if (slot.datum.kind != Datum::Kind::kValue || rules_.strict) return name;
  if (false_is_read && TruthOf(name)) return name == "true" ? "write" : "read";
  // Porcupine's examples and MIT's labs number their functions so.
  const lin::Value number = slot.datum.value;
  if (number < 0 || number > 2 || !rules_.functions.empty()) return name;
  if (number < 2) return number == 0 ? "get" : "put";
  const bool compares =
      fields_.Peek(Role::kExpected) || fields_.Peek(Role::kSecond);
  log_.function_2 = compares ? "cas" : "append";
  return std::string(log_.function_2);
}

uint16_t CallReader::ReadFunction(bool false_is_read) {
  // Most records have one field for it, with a name that was seen before.
  if (FieldSlot* const first = fields_.Peek(Role::kFunction);
      first != nullptr && rules_.functions.empty()) {
    const auto known = std::ranges::find(log_.functions, first->datum.Word());
    const auto number = static_cast<uint16_t>(known - log_.functions.begin());
    if (known != log_.functions.end() && log_.meanings[number]) {
      first->is_read = true;
      return number;
    }
  }
  const auto is_named = [&](const FieldSlot& slot) {
    if (slot.datum.kind == Datum::Kind::kValue && rules_.functions.empty()) {
      return false;
    }
    return !IsInResponse(slot) &&
           log_.MeaningOf(FunctionName(slot, false)).has_value();
  };
  FieldSlot* slot = fields_.Peek(Role::kFunction, is_named);
  if (slot == nullptr) slot = fields_.Peek(Role::kType, is_named);
  if (slot == nullptr) slot = fields_.Peek(Role::kFunction);
  if (slot == nullptr && !of_events_) {
    slot = fields_.Peek(Role::kType, [&](const FieldSlot& type) {
      return !OutcomeOf(type.datum, log_.values, rules_);
    });
  }
  if (slot == nullptr || IsBlank(slot->datum)) return kNoFunction;
  slot->is_read = true;
  return log_.FunctionOf(FunctionName(*slot, false_is_read));
}

void CallReader::ReadRequest(Call& call) {
  const Function function = log_.MeaningOf(call);
  FieldSlot* const key = fields_.Peek(Role::kKey);
  const bool lacks_key =
      key != nullptr && of_events_ &&
      (log_.notation == Notation::kTexts ? IsBlank(key->datum)
                                         : key->datum.is_nil());
  if (!lacks_key) call.key = fields_.Take(key);
  call.argument = fields_.TakeAmount(function);
  if (call.argument != lin::kUnseen) return;
  FieldSlot* value = fields_.Peek(Role::kValue);
  // True and false are no owners of a lock, and may be its result.
  if ((function == Function::kAcquire || function == Function::kRelease) &&
      !of_events_ && value != nullptr &&
      TruthOf(SpellingOf(value->datum, log_.values))) {
    return;
  }
  const auto prefer = [&](FieldSlot* other) {
    if (other != nullptr && (value == nullptr || !IsBlank(other->datum))) {
      value = other;
    }
  };
  if (function == Function::kCompareAndSet) {
    if (FieldSlot* const expected = fields_.Peek(Role::kExpected)) {
      prefer(fields_.Peek(Role::kNew));
      call.second = fields_.Take(value);
      value = expected;
    } else {
      call.second = fields_.Take(Role::kSecond);
    }
  } else if (function == Function::kWrite &&
             (value == nullptr || IsBlank(value->datum))) {
    prefer(fields_.Peek(Role::kNew));
  }
  if (Asks(function) && function != Function::kContains && !of_events_ &&
      value != nullptr) {
    // Beside a response, the request of a read has no value.
    const bool has_response = std::ranges::any_of(
        fields_.slots(),
        [](const FieldSlot& slot) { return slot.role == Role::kOutput; });
    if (value->side != FieldSide::kTop && has_response) return;
    if (!fields_.IsUnset(*value)) log_.read_argument_field = value->use;
  }
  call.argument = fields_.Take(value);
  if ((function != Function::kWrite && function != Function::kCompareAndSet) ||
      call.second != lin::kUnseen) {
    return;
  }
  FieldSlot* version = fields_.Peek(Role::kExpectedVersion);
  if (version == nullptr) version = fields_.Peek(Role::kVersion);
  if (version == nullptr || IsNullWord(version->datum)) return;
  call.second = fields_.Take(version);
  call.expects_version = true;
  call.has_bare_version = !of_events_ && version->side == FieldSide::kTop &&
                          version->role == Role::kVersion &&
                          function == Function::kWrite;
  log_.version_field = version->use;
}

void CallReader::ReadStatus(bool has_type, Ending& ending, Call& call) {
  const FieldSlot* invalid = nullptr;
  for (FieldSlot& slot : fields_.slots()) {
    if (slot.role != Role::kType || slot.is_read) continue;
    const auto outcome = OutcomeOf(slot.datum, log_.values, rules_);
    const std::string spelling = SpellingOf(slot.datum, log_.values);
    const auto truth = TruthOf(spelling);
    if (outcome) {
      ending.Add(*outcome);
    } else if (truth && !slot.use->meaning.is_weak) {
      ending.done = truth;
    } else if (!IsNullWord(slot.datum) &&
               (spelling != "0" || !ZeroIsSuccess(rules_))) {
      if (!slot.use->meaning.is_weak) invalid = &slot;
      continue;
    }
    slot.is_read = has_type = true;
    if (truth || (!of_events_ && (outcome || spelling == "0"))) {
      fields_.MarkFlag(slot, truth == true || outcome == OutcomeWord::kOk,
                       call);
    }
  }
  if (invalid && (!has_type || invalid->use->meaning.suggests_result)) {
    fields_.RefuseStatus(*invalid);
  }
}

void CallReader::ReadError(FieldSlot& slot, Ending& ending) {
  // In Jepsen's own notation the type alone says how it ended.
  if (of_events_ && log_.notation == Notation::kEdn) {
    slot.is_harmless = true;
    return;
  }
  slot.is_read = true;
  if (const auto given = GivenOutcome(slot.datum, log_.values, rules_)) {
    ending.lacks_key |= given == OutcomeWord::kAbsent;
    return ending.Add(*given);
  }
  const std::string message = SpellingOf(slot.datum, log_.values);
  if (IsNullWord(slot.datum) || FlagOf(slot.datum, log_.values) == false ||
      slot.datum.value == log_.values.EmptyList() || ReportsNoError(message)) {
    return;
  }
  const auto outcome = FindOutcome(slot.datum.Word());
  if (outcome == OutcomeWord::kOk || outcome == OutcomeWord::kMismatch) {
    return ending.Add(*outcome);
  }
  if (outcome == OutcomeWord::kAbsent || ReportsAbsence(message)) {
    ending.absent = ending.lacks_key = true;
    return;
  }
  ending.erred = true;
  log_.CountError(message);
}

void CallReader::ReadFlags(Function function, Ending& ending, Call& call) {
  for (FieldSlot& slot : fields_.slots()) {
    if (slot.role == Role::kError) ReadError(slot, ending);
    if (slot.role < Role::kExists || slot.role > Role::kUnknown) continue;
    const auto flag = FlagOf(slot.datum, log_.values);
    if (!flag) {
      const auto outcome = OutcomeOf(slot.datum, log_.values, rules_);
      if (outcome) ending.Add(*outcome);
      slot.is_read = outcome || IsNullWord(slot.datum);
      continue;
    }
    slot.is_read = true;
    if (slot.role == Role::kDone) {
      ending.done = *flag && ending.done.value_or(true);
      fields_.MarkFlag(slot, *flag, call);
    } else if (slot.role == Role::kUnknown) {
      ending.unknown |= *flag;
      ending.answered = true;
    } else if (Asks(function)) {
      ending.absent |= !*flag;
      ending.answered |= *flag;
      ending.exists |= *flag;
    } else if (function == Function::kDelete || function == Function::kRemove) {
      call.result = log_.values.Literal(*flag ? "true" : "false");
      call.has_output = call.may_be_unset = true;
      log_.output_field = slot.use;
    } else {
      slot.is_read = !*flag;
      slot.is_harmless = rules_.fields.contains("exists");
    }
  }
}

FieldSlot* CallReader::PeekOutput() {
  FieldSlot* const output = fields_.Peek(Role::kOutput, IsAnywhere);
  FieldSlot* const member = fields_.Peek(Role::kValue, IsInResponse);
  if (output == nullptr || member == nullptr) return output ? output : member;
  return IsBlank(output->datum) ? member : output;
}

void CallReader::ReadValueRead(Function function, Ending& ending, Call& call) {
  FieldSlot* const echo = of_events_ ? fields_.Peek(Role::kValue) : nullptr;
  int values = echo != nullptr ? 1 : 0;
  for (const FieldSlot& slot : fields_.slots()) {
    values += IsOutput(slot) && !slot.is_read ? 1 : 0;
  }
  for (FieldSlot& slot : fields_.slots()) {
    if (!IsOutput(slot) || slot.is_read) continue;
    // A word is the outcome if another field has the value.
    auto outcome = GivenOutcome(slot.datum, log_.values, rules_);
    if (!outcome && values > 1 && slot.role == Role::kOutput &&
        (echo == nullptr || !IsBlank(echo->datum))) {
      outcome = FindOutcome(slot.datum.Word());
    }
    if (!outcome || FlagOf(slot.datum, log_.values) ||
        slot.datum.kind == Datum::Kind::kValue) {
      continue;
    }
    ending.Add(*outcome);
    slot.is_read = true;
  }
  FieldSlot* output = PeekOutput();
  if (echo != nullptr && (output == nullptr ||
                          (IsBlank(output->datum) && !IsBlank(echo->datum)))) {
    output = echo;
  }
  call.result = fields_.Take(output);
  call.has_output = output != nullptr && output != echo;
  if (echo != nullptr && !echo->is_read) {
    const lin::Value repeated = fields_.ValueOf(*echo);
    echo->is_read = repeated == call.argument || repeated == call.result;
  }
  // Some have one column for what is written and what is read.
  if (output == nullptr && !of_events_) call.result = call.argument;
  if (function == Function::kContains && !call.has_output && ending.exists) {
    call.result = log_.values.Literal("true");
  }
  if (ending.absent) call.result = lin::kNil;
  if (!lin::Values::IsName(call.result)) return;
  // Unlike `return`, these types rule out that the value is an error.
  for (const FieldSlot& slot : fields_.slots()) {
    call.is_confirmed |=
        slot.role == Role::kType &&
        ListHas(" ok OK Ok success SUCCESS ", slot.datum.Word());
  }
}

void CallReader::ReadUpdateResult(Ending& ending, Call& call) {
  const bool returns_previous =
      log_.ResultMode(call.function, rules_) == "previous";
  for (FieldSlot& slot : fields_.slots()) {
    if (!IsOutput(slot) || slot.is_read) continue;
    auto outcome = GivenOutcome(slot.datum, log_.values, rules_);
    if (returns_previous && outcome == OutcomeWord::kAbsent) continue;
    if (!outcome && !returns_previous &&
        fields_.ValueOf(slot) != call.argument) {
      outcome = rules_.strict ? FindOutcome(slot.datum.Word())
                              : FindOutcomeInMessage(slot.datum.Word());
    }
    if (!outcome || outcome == OutcomeWord::kInvoke) continue;
    if (log_.meanings[call.function] == Function::kCompareAndSet) {
      log_.cas_words.insert(fields_.ValueOf(slot));
    }
    ending.Add(*outcome);
    call.is_confirmed |= outcome == OutcomeWord::kOk;
    call.has_ok_output |= outcome == OutcomeWord::kOk;
    slot.is_read = log_.has_outcome_results = true;
  }
  FieldSlot* output = PeekOutput();
  FieldSlot* const previous = fields_.Peek(Role::kPrevious, IsAnywhere);
  // An empty cell of a shared column claims nothing.
  if (previous != nullptr && !call.has_output &&
      (output == nullptr || fields_.IsUnset(*output)) &&
      (previous->datum.is_nil() || !fields_.IsUnset(*previous))) {
    output = previous;
    call.tells_previous = true;
  }
  const bool is_blank =
      output == nullptr ||
      (IsNullWord(output->datum) && !returns_previous && !call.tells_previous);
  if (!is_blank && !call.has_output) {
    call.result = fields_.Take(output);
    call.has_output = true;
    call.may_be_unset = IsInResponse(*output);
    log_.output_field = output->use;
  } else if (is_blank && output != nullptr) {
    output->is_read = true;
    call.has_nil_output = !call.has_output;
  }
  // A transaction that only reports success has its reads in its value.
  if (call.has_output &&
      log_.meanings[call.function] == Function::kTransaction) {
    if (const auto truth = TruthOf(log_.Spelling(call.result))) {
      ending.done = truth;
      call.has_output = false;
      call.result = lin::kUnseen;
    }
  }
  FieldSlot* const echo = of_events_ ? fields_.Peek(Role::kValue) : nullptr;
  if (echo == nullptr) return;
  const lin::Value repeated = fields_.ValueOf(*echo);
  if (!call.has_output) call.result = repeated;
  echo->is_read = !call.has_output || repeated == call.argument ||
                  repeated == call.second || repeated == call.result;
}

void CallReader::ReadVersion(Function function, Call& call) {
  for (FieldSlot& slot : fields_.slots()) {
    if (slot.role < Role::kVersion || slot.role > Role::kNewVersion ||
        slot.is_read || IsNullWord(slot.datum)) {
      continue;
    }
    const lin::Value version = fields_.ValueOf(slot);
    if (function == Function::kRead && slot.side != FieldSide::kRequest) {
      call.second = version;
      slot.is_read = true;
      log_.version_field = slot.use;
    } else if (call.expects_version && version == call.second &&
               slot.side != FieldSide::kResponse) {
      slot.is_read = true;  // A return repeats its call.
    } else if (!Asks(function) && !fields_.IsUnset(slot) && !call.has_output &&
               (slot.role == Role::kNewVersion || call.expects_version) &&
               (function == Function::kWrite || call.expects_version) &&
               (call.result == lin::kUnseen || call.result == call.argument)) {
      call.result = version;
      call.tells_version = slot.is_read = true;
    }
  }
}

Ended CallReader::EndOf(Function function, const Ending& ending, Call& call) {
  const bool compares =
      function == Function::kCompareAndSet || call.expects_version;
  const bool refused = ending.done == false;
  call.is_confirmed |= ending.done == true;
  if (ending.absent) call.flags = UINT8_MAX;  // That explains a missing flag.
  if (ending.lacks_key && function == Function::kRead && !of_events_) {
    return Ended::kOk;
  }
  if (ending.unknown || (ending.erred && !(of_events_ && ending.failed))) {
    return Ended::kUnknown;
  }
  if ((compares && ending.mismatch) ||
      (refused && function == Function::kCompareAndSet)) {
    return Ended::kDiffered;
  }
  if (ending.failed) return Ended::kFailed;
  if (ending.absent && !Asks(function)) {
    if (call.expects_version) return Ended::kDiffered;
    if (function != Function::kDelete && function != Function::kRemove) {
      return Ended::kUnknown;
    }
    call.result = log_.values.Literal("false");
    call.has_output = true;
    return Ended::kOk;
  }
  const bool is_unset = ending.answered || ending.absent;
  if (refused && !is_unset) log_.has_false_ok = true;
  return ending.mismatch || (refused && !is_unset) ? Ended::kUnknown
                                                   : Ended::kOk;
}

void CallReader::ReadResponse(std::optional<OutcomeWord> type, Call& call) {
  const Function function = log_.MeaningOf(call);
  Ending ending;
  if (type) ending.Add(*type);
  ReadStatus(type.has_value(), ending, call);
  ReadFlags(function, ending, call);
  if (Asks(function)) {
    ReadValueRead(function, ending, call);
  } else {
    ReadUpdateResult(ending, call);
  }
  ReadVersion(function, call);
  call.ended = EndOf(function, ending, call);
}

}  // namespace harness
