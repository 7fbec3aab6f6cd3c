#include "harness/lin/event.h"

#include <fmt/format.h>

#include <array>

namespace harness {

std::optional<Event::Type> EventParser::FindType(const Datum& datum) {
  using Type = Event::Type;
  struct Name {
    std::string_view name;
    Type type;
  };
  constexpr auto kNames = std::to_array<Name>({{"invoke", Type::kInvoke},
                                               {"ok", Type::kOk},
                                               {"fail", Type::kFail},
                                               {"info", Type::kInfo},
                                               {"call", Type::kInvoke},
                                               {"return", Type::kOk},
                                               {"failed", Type::kFail},
                                               {"unknown", Type::kInfo},
                                               {"timeout", Type::kInfo}});
  std::string_view word = datum.Word();
  if (word.starts_with(':')) word.remove_prefix(1);
  for (const Name& known : kNames) {
    if (known.name == word) return known.type;
  }
  return std::nullopt;
}

// Whatever breaks things has a keyword for a name, as :nemesis.
bool EventParser::IsOther(const Datum& process) const {
  return process.kind == Datum::Kind::kWord || process.is_nil() ||
         process.text == "nemesis" || process.text.starts_with(':') ||
         (process.kind == Datum::Kind::kText && process.text.empty());
}

// Null, or an empty cell of a table.
bool EventParser::IsNothing(const Datum& datum) const {
  return log_.notation == Notation::kTexts ? IsBlank(datum) : datum.is_nil();
}

// Of several names for one thing the first counts.
void EventParser::Take(Role role, const Datum& datum, Fields& fields) const {
  const auto take = [&](const Datum*& field) {
    if (field == nullptr) field = &datum;
  };
  const auto is_no = [&] {
    return !IsBlank(datum) && IsNo(datum, log_.values);
  };
  switch (role) {
    case Role::kProcess:
      return take(fields.process);
    case Role::kType:
      if (fields.type == nullptr || FindType(datum)) fields.type = &datum;
      return;
    case Role::kFunction:
      return take(fields.function);
    case Role::kKey:
      if (!IsNothing(datum)) take(fields.key);
      return;
    case Role::kValue:
      return take(fields.value);
    case Role::kOutput:
      if (!IsNothing(datum)) take(fields.output);
      return;
    case Role::kExpected:
      return take(fields.expected);
    case Role::kNew:
      return take(fields.fresh);
    case Role::kTime:
      return take(fields.time);
    case Role::kExists:
      fields.absent |= is_no();
      return;
    case Role::kDone:
      fields.differed |= is_no();
      return;
    case Role::kError:
      // In Jepsen's own notation the type alone says how it ended.
      fields.erred |=
          log_.notation != Notation::kEdn && IsAnError(datum, log_.values);
      return;
    default:
      return;
  }
}

EventParser::Fields EventParser::TakeApart(const Record& record) {
  Fields fields;
  for (size_t i = 0; i < record.fields.size(); ++i) {
    const Field& field = record.fields[i];
    Take(roles_.Of(i, field.name), field.datum, fields);
  }
  return fields;
}

uint16_t EventParser::FunctionOf(const Fields& fields, Event::Type type) {
  if (fields.function == nullptr) {
    // Who calls without a name calls a transaction.
    const bool is_list = type == Event::Type::kInvoke &&
                         fields.value != nullptr &&
                         fields.value->kind == Datum::Kind::kValue &&
                         lin::Values::IsList(fields.value->value);
    return is_list ? log_.FunctionOf("txn") : Event::kNoFunction;
  }
  if (fields.function->kind == Datum::Kind::kValue) {
    return log_.FunctionOf(log_.values.Text(fields.function->value));
  }
  const std::string_view name = fields.function->Word();
  if (name != last_name_ || name.empty()) {
    last_function_ = log_.FunctionOf(name);
    last_name_ = name;
  }
  return last_function_;
}

raft::Result<std::optional<Event>> EventParser::Parse(const Record& record) {
  const Fields fields = TakeApart(record);
  time_ = fields.time;
  if (fields.process != nullptr && IsOther(*fields.process)) {
    return std::nullopt;
  }
  if (fields.type == nullptr) {
    return Bad(
        "the record has neither an event type (such as invoke or ok) nor a "
        "call time");
  }
  const auto type = FindType(*fields.type);
  if (!type) {
    return Bad(
        fmt::format("unknown event type {}: expected invoke, ok, fail or info",
                    log_.values.Text(fields.type->In(log_.values))));
  }
  const auto value = [&](const Datum* datum) {
    return datum == nullptr ? lin::kUnseen : datum->In(log_.values);
  };
  Event event{.type = *type,
              .absent = fields.absent,
              .differed = fields.differed,
              .erred = fields.erred,
              .function = FunctionOf(fields, *type),
              .line = static_cast<uint32_t>(record.line)};
  event.process = value(fields.process);
  event.key = value(fields.key);
  event.value = value(fields.value);
  event.output = value(fields.output);
  event.expected = value(fields.expected);
  event.fresh = value(fields.fresh);
  return event;
}

}  // namespace harness
