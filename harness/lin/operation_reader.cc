#include "harness/lin/operation_reader.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <initializer_list>

#include "harness/lin/read_time.h"

namespace harness {
namespace {

// Whether what a field holds may be all that was asked for, and not a value.
bool IsInput(std::string_view name) {
  const Role role = RoleOf(name);
  return role == Role::kValue && name != "value" && name != "Value" &&
         name != "val" && name != "v";
}

// Porcupine's own examples number their functions so.
std::string_view NumberedFunction(lin::Value number) {
  constexpr auto kNames =
      std::to_array<std::string_view>({"get", "put", "append"});
  return number >= 0 && number < 3 ? kNames[static_cast<size_t>(number)] : "";
}

}  // namespace

raft::Result<void> OperationReader::Say(Role role, const Datum& datum,
                                        bool of_output, Said& said) {
  const auto value = [&] { return datum.In(log_.values); };
  switch (role) {
    case Role::kProcess:
      if (!of_output) said.call.process = value();
      break;
    case Role::kType:
      said.type = datum;
      said.has_type = !IsNo(datum, log_.values);
      break;
    case Role::kFunction:
      said.function = datum;
      said.has_function = true;
      break;
    case Role::kKey:
      if (!of_output) said.call.key = value();
      break;
    case Role::kValue:
      (of_output ? said.call.result : said.call.argument) = value();
      said.has_output |= of_output;
      break;
    case Role::kOutput:
      said.call.result = value();
      said.has_output = true;
      break;
    case Role::kExpected:
      if (!of_output) said.expected = value();
      break;
    case Role::kNew:
      if (!of_output) said.fresh = value();
      break;
    case Role::kExists:
      said.absent = !IsBlank(datum) && IsNo(datum, log_.values);
      said.answered |= !IsNo(datum, log_.values);
      break;
    case Role::kDone:
      if (!IsBlank(datum)) said.done = !IsNo(datum, log_.values);
      break;
    case Role::kUnknown:
      said.unknown |= !IsNo(datum, log_.values);
      said.answered |= !IsBlank(datum);
      break;
    case Role::kError:
      if (datum.text == "ErrNoKey") {
        said.no_key = true;
      } else {
        said.unknown |= IsAnError(datum, log_.values);
      }
      break;
    case Role::kCalled:
    case Role::kReturned:
      return of_output ? raft::Result<void>() : SayTime(role, datum, said.call);
    default:
      break;
  }
  return {};
}

raft::Result<void> OperationReader::SayTime(Role role, const Datum& datum,
                                            Call& call) {
  const bool returned = role == Role::kReturned;
  if (returned && IsBlank(datum)) return {};
  // Whoever never heard of an end often says that it was at the latest time
  // that there is.
  constexpr std::string_view kLatest = "9223372036854775807";
  const bool is_literal =
      datum.kind == Datum::Kind::kValue && lin::Values::IsName(datum.value);
  if (returned &&
      (datum.text == kLatest ||
       (is_literal && log_.values.NameOf(datum.value) == kLatest))) {
    return {};
  }
  const auto time = ReadTime(datum, log_);
  if (!time) {
    return Bad(fmt::format("invalid {} time: {}", returned ? "return" : "call",
                           log_.values.Text(datum.In(log_.values))));
  }
  (returned ? call.returned_at : call.called_at) = *time;
  return {};
}

raft::Result<bool> OperationReader::SayAll(const Datum& datum, bool of_output,
                                           Said& said) {
  if (datum.kind != Datum::Kind::kValue ||
      log_.values.MarkOf(datum.value) != "{") {
    return false;
  }
  constexpr size_t kPlaces = 100;  // Of other fields.
  const std::vector<lin::Value> elements = log_.values.Elements(datum.value);
  bool is_one_of_fields = elements.size() == 1;
  for (size_t i = 1; i + 1 < elements.size(); i += 2) {
    if (!lin::Values::IsName(elements[i])) continue;
    std::string_view name = log_.values.NameOf(elements[i]);
    if (name.starts_with(':')) name.remove_prefix(1);
    const Role role = roles_.Of(kPlaces + i, name);
    if (role == Role::kNone) continue;
    is_one_of_fields = true;
    Datum field = Datum::Of(elements[i + 1]);
    if (log_.values.IsText(field.value)) {
      field = {Datum::Kind::kText, lin::kNil, log_.values.NameOf(field.value)};
    }
    const auto read = Say(role, field, of_output, said);
    if (!read) return std::unexpected(read.error());
  }
  return is_one_of_fields;
}

raft::Result<void> OperationReader::Add(const Record& record) {
  Said said;
  for (size_t i = 0; i < record.fields.size(); ++i) {
    const Datum& datum = record.fields[i].datum;
    const std::string_view name = record.fields[i].name;
    const Role role = roles_.Of(i, name);
    said.has_call |= role == Role::kCalled;
    said.has_output |= role == Role::kOutput;
    if (role == Role::kOutput || (role == Role::kValue && IsInput(name))) {
      const auto all = SayAll(datum, role == Role::kOutput, said);
      if (!all) return std::unexpected(all.error());
      if (*all) continue;
    }
    if (auto read = Say(role, datum, false, said); !read) return read;
  }
  if (!said.has_call) return Bad("the operation has no call time");
  said.call.id = static_cast<uint32_t>(log_.calls.size());
  said.call.line = static_cast<uint32_t>(record.line);
  said.call.file = static_cast<uint16_t>(log_.files.size() - 1);
  if (auto put = PutTogether(said); !put) return put;
  log_.calls.Add(said.call);
  return {};
}

raft::Result<Function> OperationReader::FindCalled(Said& said) {
  if (!said.has_function && said.has_type) {
    said.function = said.type;
    said.has_type = false;
  } else if (!said.has_function) {
    return Bad("the operation has no function name");
  }
  std::string name(said.function.Word());
  if (said.function.kind == Datum::Kind::kValue) {
    name = NumberedFunction(said.function.value);
    if (name == "append" && said.expected != lin::kUnseen) name = "cas";
  }
  const auto function = FindFunction(name);
  if (!function) {
    return Bad(fmt::format("unknown function {}",
                           log_.values.Text(said.function.In(log_.values))));
  }
  said.call.function = log_.FunctionOf(name);
  return *function;
}

void OperationReader::PutValues(Function function, Said& said) {
  Call& call = said.call;
  if (Asks(function)) {
    // Some have one column for what is written and what is read.
    if (!said.has_output) call.result = call.argument;
    if (function != Function::kContains) call.argument = lin::kUnseen;
    if (said.absent || said.no_key) call.result = lin::kNil;
    return;
  }
  if (function == Function::kTransaction) {
    // The same; but some tell only how it went.
    if (!said.has_output) call.result = call.argument;
    if (!lin::Values::IsList(call.result)) call.result = lin::kUnseen;
    return;
  }
  if (function == Function::kCompareAndSet) {
    if (!said.done && IsFalse(call.result)) said.done = false;
    if (said.expected != lin::kUnseen) {
      call.second = said.fresh != lin::kUnseen ? said.fresh : call.argument;
      call.argument = said.expected;
    }
  }
  call.result = lin::kUnseen;
}

bool OperationReader::IsFalse(lin::Value value) const {
  return lin::Values::IsName(value) &&
         !TruthOf(log_.values.NameOf(value)).value_or(true);
}

raft::Result<Ended> OperationReader::FindEnd(Function function,
                                             const Said& said) {
  if (said.unknown || said.call.returned_at == lin::kNever ||
      (said.no_key && !Asks(function))) {
    return Ended::kUnknown;
  }
  const std::string_view type = said.has_type ? said.type.Word() : "ok";
  const auto is = [&](std::initializer_list<std::string_view> names) {
    return std::find(names.begin(), names.end(), type) != names.end();
  };
  const bool ok = is({"ok", "OK", "success", "done"});
  const bool failed = is({"fail", "failed", "FAILED"});
  if (is({"info", "unknown", "timeout", "error"})) return Ended::kUnknown;
  if (!ok && !failed) {
    return Bad(fmt::format("invalid status {}: expected ok, fail or unknown",
                           log_.values.Text(said.type.In(log_.values))));
  }
  if (!said.done.value_or(true)) {
    if (function == Function::kCompareAndSet) return Ended::kDiffered;
    // Where all functions have one kind of output, the others leave it false.
    if (!said.answered && !said.no_key) return Ended::kUnknown;
  }
  return ok ? Ended::kOk : Ended::kFailed;
}

raft::Result<void> OperationReader::PutTogether(Said& said) {
  const auto function = FindCalled(said);
  if (!function) return std::unexpected(function.error());
  Call& call = said.call;
  PutValues(*function, said);
  const auto ended = FindEnd(*function, said);
  if (!ended) return std::unexpected(ended.error());
  call.ended = *ended;
  if (call.returned_at < call.called_at) {
    // What stands for a time that nobody knows.
    if (call.ended == Ended::kUnknown && call.returned_at <= 0) {
      call.returned_at = lin::kNever;
      return {};
    }
    return Bad(
        fmt::format("the return time {} is earlier than the call time {}",
                    call.returned_at, call.called_at));
  }
  return {};
}

}  // namespace harness
