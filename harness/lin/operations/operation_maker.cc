#include "harness/lin/operations/operation_maker.h"

#include <fmt/format.h>

#include <tuple>

#include "harness/lin/formats/collections.h"
#include "harness/lin/formats/record.h"
#include "harness/lin/operations/choose_model.h"
#include "harness/lin/operations/shape.h"

namespace harness {
namespace {

using lin::Kind;
using lin::kNil;
using lin::kUnseen;
using lin::Status;
using lin::Verb;

constexpr std::string_view kNoValue =
    "the operation has no value; name its field with --fields value=NAME";

bool IsSaid(lin::Value value) { return value != kUnseen && value != kNil; }

// Some return no more than that it went well.
bool IsYes(const lin::Values& values, lin::Value value) {
  if (!lin::Values::IsName(value)) return false;
  const std::string_view name = values.NameOf(value);
  return name == "true" || name == "ok" || name == "OK";
}

}  // namespace

// Texts of a table that are numbers.
lin::Value OperationMaker::Number(lin::Value value) {
  const bool converts =
      log_.notation == Notation::kTexts || model_.name == "extended-kv";
  return converts ? NumberInText(log_.values, value) : value;
}

lin::Value OperationMaker::Held(lin::Value value) {
  if (initial_.IsAbsent(value)) value = kNil;
  if (counts_) value = Number(value);
  if (model_.kind != Kind::kList) return initial_.In(value);
  if (value == log_.values.EmptyList()) return kNil;
  return texts_.are_texts() && log_.values.IsText(value)
             ? texts_.Cut(log_.values, value)
             : value;
}

// Of a list or a set: a list of them.
lin::Value OperationMaker::Elements(lin::Value value) {
  if (value == blank_) return kNil;
  if (log_.notation == Notation::kTexts && log_.values.IsText(value)) {
    return ListInText(log_.values, value);
  }
  if (value == log_.values.EmptyList()) return kNil;
  if (log_.values.MarkOf(value) != "#{") return value;
  const std::vector<lin::Value> elements = log_.values.Elements(value);
  lin::Value list = kNil;
  for (size_t i = 1; i < elements.size(); ++i) {
    list = log_.values.Append(list, elements[i]);
  }
  return list;
}

// Yes and no are 1 and 0.
lin::Value OperationMaker::Bit(lin::Value value) const {
  if (!lin::Values::IsName(value) ||
      (log_.values.IsText(value) && log_.notation != Notation::kTexts)) {
    return value;
  }
  const auto truth = TruthOf(log_.values.NameOf(value));
  return truth ? static_cast<lin::Value>(*truth) : value;
}

// An empty text says nothing where no value can stand.
Call OperationMaker::WithoutBlanks(Verb verb, Call call) const {
  const bool holds = verb == Verb::kWrite || verb == Verb::kAppend ||
                     verb == Verb::kCompareAndSet || verb == Verb::kEnqueue ||
                     verb == Verb::kAdd || verb == Verb::kRemove ||
                     verb == Verb::kContains;
  const bool is_text = verb == Verb::kWrite || verb == Verb::kCompareAndSet;
  if (call.argument == empty_ && (!holds || (counts_ && !is_text)))
    call.argument = kUnseen;
  if (call.result == empty_ && verb != Verb::kRead && verb != Verb::kDequeue) {
    call.result = kUnseen;
  }
  return call;
}

raft::Result<void> OperationMaker::Make(Function function, const Call& told,
                                        std::vector<lin::Operation>& made) {
  const Verb verb =
      told.expects_version ? Verb::kCompareAndSet : VerbIn(model_, function);
  if (!model_.Knows(verb) && !joins_) {
    return Bad(fmt::format("the {} model does not support '{}'", model_.name,
                           log_.functions[told.function]));
  }
  const Call call = WithoutBlanks(verb, told);
  has_reads_ |= Asks(function);
  observes_ |= function == Function::kDrain && call.ended == Ended::kOk;
  if (call.ended == Ended::kFailed &&
      !(verb == Verb::kCompareAndSet && rules_.failed_cas_differs)) {
    ++log_.left_out.failed;
    return {};
  }
  if (call.ended == Ended::kDiffered && verb != Verb::kCompareAndSet) {
    return Bad(
        "only a cas can have the status fail; omit operations that had no "
        "effect");
  }
  if (function == Function::kDrain) return MakeDrain(call, made);
  lin::Operation operation;
  operation.process = call.process;
  operation.verb = verb;
  operation.status = call.ended == Ended::kOk        ? Status::kOk
                     : call.ended == Ended::kUnknown ? Status::kUnknown
                                                     : Status::kFailed;
  operation.called_at = call.called_at;
  if (operation.status != Status::kUnknown) {
    operation.returned_at = call.returned_at;
  }
  const auto fate = joins_ ? MakeTransaction(function, call, operation)
                           : MakeOne(function, call, operation);
  if (!fate) return std::unexpected(fate.error());
  if (*fate == Fate::kSilent) {
    ++log_.left_out.silent;
    return {};
  }
  const std::string_view wrong = model_.wrong(operation, log_.values);
  if (!wrong.empty()) return Bad(std::string(wrong));
  observes_ |= operation.status != Status::kUnknown &&
               (operation.result != kUnseen || call.tells_existence ||
                verb == Verb::kCompareAndSet || verb == Verb::kAcquire);
  made.push_back(operation);
  return {};
}

raft::Result<OperationMaker::Fate> OperationMaker::MakeOne(
    Function function, const Call& call, lin::Operation& operation) {
  switch (operation.verb) {
    case Verb::kRead:
      return MakeRead(call, operation);
    case Verb::kCompareAndSet:
      return model_.name == "versioned-kv" ? MakeVersionedPut(call, operation)
                                           : MakeSwap(call, operation);
    case Verb::kDequeue:
      return MakeDequeue(call, operation);
    case Verb::kContains:
      return MakeContains(call, operation);
    default:
      return MakeMutation(function, call, operation);
  }
}

raft::Result<OperationMaker::Fate> OperationMaker::MakeDequeue(
    const Call& call, lin::Operation& operation) {
  if (operation.status == Status::kOk && call.result != kUnseen) {
    operation.result = Held(call.result);
  }
  return Fate::kKept;
}

raft::Result<OperationMaker::Fate> OperationMaker::MakeContains(
    const Call& call, lin::Operation& operation) {
  operation.argument = call.argument;
  if (operation.status != Status::kOk || call.result == kUnseen) {
    return Fate::kSilent;
  }
  // Some repeat what was asked for, and the answer behind it.
  const auto pair = PairOf(log_.values, call.result);
  const lin::Value told = pair ? pair->second : call.result;
  if (told == kNil && rules_.nil_says_nothing) {
    observes_ = true;
    return Fate::kSilent;
  }
  saw_nil_ |= told == kNil;
  operation.result = told == kNil ? 0 : Number(Bit(told));
  return Fate::kKept;
}

// What it holds is a version and a value; of nil alone the version is not told.
std::optional<std::pair<lin::Value, lin::Value>> OperationMaker::Versioned(
    lin::Value value) {
  if (!IsSaid(value) || value == blank_) return std::pair(kUnseen, value);
  auto pair = BothOf(log_.values, value);
  if (pair) pair->first = pair->first == kNil ? kUnseen : Number(pair->first);
  return pair;
}

raft::Result<OperationMaker::Fate> OperationMaker::MakeRead(
    const Call& call, lin::Operation& operation) {
  lin::Value seen = call.result;
  if (operation.status != Status::kOk || seen == kUnseen) return Fate::kSilent;
  lin::Value version = kUnseen;
  if (model_.name == "versioned-kv" && log_.format != kLinOps) {
    // Go prints an unset version as 0.
    if (call.second != 0) version = call.second;
  } else if (is_versioned_) {
    const auto pair = Versioned(seen);
    if (!pair) return Bad("the result is not a [version value] pair");
    std::tie(version, seen) = *pair;
  }
  const bool saw_nothing = seen == kNil || seen == blank_;
  saw_nil_ |= saw_nothing;
  if (saw_nothing && rules_.nil_says_nothing) {
    observes_ = true;
    if (version == kUnseen) return Fate::kSilent;
    seen = kUnseen;
  } else if (saw_nothing && !initial_.is_set()) {
    seen = kNil;
  }
  if (seen != kUnseen) {
    seen = model_.kind == Kind::kSet ? Elements(seen) : Held(seen);
  }
  if (is_versioned_) {
    seen = log_.values.Append(log_.values.Append(kNil, version), seen);
  }
  // A counter may be read as 0 before its first update.
  if (counts_ && model_.name == "extended-kv") operation.expected = 0;
  operation.result = seen;
  return Fate::kKept;
}

raft::Result<OperationMaker::Fate> OperationMaker::MakeSwap(
    const Call& call, lin::Operation& operation) {
  auto pair = std::optional(std::pair(call.argument, call.second));
  if (call.second == kUnseen) {
    lin::Value both = call.argument;
    if (versions_) {
      const auto inner = Versioned(both);
      both = inner ? inner->second : kNil;
    }
    pair = BothOf(log_.values, both);
  }
  if (!pair || pair->first == kUnseen) {
    return Bad("a cas needs both values, as [expected new]");
  }
  operation.expected = Held(pair->first);
  operation.argument = Held(pair->second);
  lin::Value told = call.result;
  if (told == kUnseen || operation.status == Status::kUnknown) {
    return Fate::kKept;
  }
  if (!log_.echoes || call.tells_previous) {
    operation.result = Before(told);
    // The value before it may be all that shows a failure.
    if (call.tells_previous && !call.is_confirmed &&
        operation.result != operation.expected) {
      operation.status = Status::kFailed;
    }
    return Fate::kKept;
  }
  if (operation.status != Status::kOk) return Fate::kKept;
  if (Bit(told) == 0 && !lin::Values::IsInteger(told)) {
    operation.status = Status::kFailed;  // It says `false`.
    return Fate::kKept;
  }
  if (versions_) {
    const auto both = Versioned(told);
    if (!both) return Bad("the result is not a [version value] pair");
    std::tie(operation.result, told) = *both;
  }
  const auto again = BothOf(log_.values, told);
  if (again && *again != *pair) {
    return Bad("the cas response has different values than the call");
  }
  return Fate::kKept;
}

raft::Result<lin::Value> OperationMaker::Repeated(lin::Value asked,
                                                  lin::Value told) const {
  if (!IsSaid(told) || told == asked || IsYes(log_.values, told)) return asked;
  if (!IsSaid(asked) || asked == blank_) return told;
  return Bad(
      fmt::format("the response has the value {}, but the call has {}; "
                  "if that is a result, see --results",
                  log_.values.Text(told), log_.values.Text(asked)));
}

lin::Value OperationMaker::Before(lin::Value told) {
  if (is_versioned_) return IsSaid(told) ? Number(told) : kUnseen;
  if (model_.kind == Kind::kSet) return told == kNil ? kUnseen : Bit(told);
  const bool sees = model_.kind == Kind::kRegister ||
                    model_.kind == Kind::kList || model_.name == "counter" ||
                    model_.name == "extended-kv";
  return sees || told != kNil ? Held(told) : kUnseen;
}

raft::Result<OperationMaker::Fate> OperationMaker::MakeMutation(
    Function function, const Call& call, lin::Operation& operation) {
  lin::Value asked = call.argument;
  lin::Value told = operation.status == Status::kOk ? call.result : kUnseen;
  if (versions_) {
    const auto before = Versioned(asked);
    if (!before) return Bad("the value is not a [version value] pair");
    asked = before->second;
    if (const auto after = Versioned(told)) {
      std::tie(operation.result, told) = *after;
    }
  }
  const bool echoes =
      log_.echoes && !call.tells_previous && !call.tells_version;
  if (!echoes && told != kUnseen) operation.result = Before(told);
  const Verb verb = operation.verb;
  if (verb == Verb::kAcquire || verb == Verb::kRelease) {
    if (model_.name == "mutex") {
      // The others have use for it.
      if (IsSaid(asked) && log_.format == kLinOps) {
        return Bad("field 'a' is not allowed for this function");
      }
    } else {
      operation.argument = IsSaid(asked) ? asked : call.process;
    }
    return Fate::kKept;
  }
  if (verb == Verb::kDelete) {
    // Go prints an unset integer as 0.
    const bool is_unset =
        call.key != kUnseen && log_.format != kLinOps && Number(asked) == 0;
    if (IsSaid(asked) && !is_unset) return Bad("a delete takes no value");
    if (call.tells_existence) operation.expected = call.second;
    // Nothing is there afterwards, which may not be how it was at first.
    if (initial_.is_set()) {
      operation.verb = Verb::kWrite;
      operation.argument = Held(kNil);
    }
    return Fate::kKept;
  }
  const bool counts =
      function == Function::kIncrement || function == Function::kDecrement;
  if (counts) {
    if (!IsSaid(asked)) asked = 1;
  } else if (echoes) {
    const auto repeated = Repeated(asked, told);
    if (!repeated) return std::unexpected(repeated.error());
    asked = *repeated;
  }
  if (asked == kUnseen) return Bad(std::string(kNoValue));
  if (counts_) asked = Number(asked);
  if (function == Function::kDecrement && lin::Values::IsInteger(asked)) {
    asked = -asked;
  }
  if (verb == Verb::kWrite) {
    operation.argument = Held(asked);
  } else if (verb == Verb::kAppend) {
    const lin::Value list = Held(asked);
    const bool is_list =
        lin::Values::IsList(list) || (list == kNil && asked != kNil);
    operation.argument = is_list ? list : log_.values.Append(kNil, list);
  } else {
    operation.argument = asked;
  }
  return Fate::kKept;
}

}  // namespace harness
