#include "harness/lin/calls/operation_reader.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <string_view>
#include <vector>

#include "harness/lin/calls/outcomes.h"
#include "harness/lin/calls/read_time.h"
#include "harness/lin/calls/time_reader.h"
#include "harness/lin/formats/unicode.h"

namespace harness {

// Whoever never heard of an end often gives the latest time that there is, or
// Go's zero time.
bool OperationReader::MeansNever(const Datum& time) const {
  if (IsNullWord(time)) return true;
  const bool is_literal = lin::Values::IsName(time.value);
  const std::string_view text =
      is_literal ? log_.values.NameOf(time.value) : time.text;
  return text == "9223372036854775807" || text == "18446744073709551615" ||
         text == "inf" || text == "Infinity" || text == "##Inf" ||
         text.starts_with("0001-01-01");
}

// `ret` beside `call`, and `response` beside `invoke`, is a time unless the
// record has another.
FieldSlot* OperationReader::FindReturnTime(const FieldSlot& called) {
  if (FieldSlot* const returned = fields_.Peek(Role::kReturned)) {
    has_return_field_ = true;
    return returned;
  }
  if (has_return_field_) return nullptr;
  FieldSlot* const found =
      fields_.Peek(Role::kOutput, [&](const FieldSlot& slot) {
        if (inferred_return_ != nullptr) return slot.use == inferred_return_;
        const std::string name = Folded(slot.use->name);
        const std::string call = Folded(called.use->name);
        const bool is_paired =
            (call == "call" && name == "ret") ||
            (call.starts_with("inv") &&
             (name.starts_with("resp") || name == "ret" || name == "res"));
        if (!is_paired || slot.side != FieldSide::kTop) return false;
        return MeansNever(slot.datum) ||
               TimeReader().Read(slot.datum, log_.values).has_value();
      });
  if (found != nullptr && inferred_return_ == nullptr) {
    inferred_return_ = found->use;
    log_.Guess(
        fmt::format("the field '{0}' is treated as the return time, as "
                    "with --fields return={0}",
                    found->use->name));
  }
  return found;
}

raft::Result<void> OperationReader::ReadTimes(Call& call) {
  FieldSlot* const called = fields_.Peek(Role::kCalled);
  if (called == nullptr) return Bad("the operation has no call time");
  FieldSlot* const returned = FindReturnTime(*called);
  if (has_return_field_ && inferred_return_ != nullptr) {
    return Bad(fmt::format(
        "'{}' is the return time of earlier records, but this one has "
        "another; pass {} if it is a result",
        inferred_return_->name,
        OptionWith("--fields", "output=" + inferred_return_->name)));
  }
  for (FieldSlot* const slot : {called, returned}) {
    if (slot == nullptr) continue;
    slot->is_read = true;
    if (slot == returned && MeansNever(slot->datum)) continue;
    const auto time = ReadTime(slot->datum, log_, call);
    if (!time) {
      return Bad(fmt::format(
          "invalid {} time {}: {}", slot == called ? "call" : "return",
          log_.values.Text(slot->datum.In(log_.values)), time.error().Text()));
    }
    (slot == called ? call.called_at : call.returned_at) = *time;
  }
  if (returned == nullptr) return {};
  const std::string_view unit = called->use->meaning.unit;
  const std::string_view other = returned->use->meaning.unit;
  if (unit.empty() || other.empty() || unit == other) return {};
  return Bad(fmt::format("'{}' and '{}' have different units",
                         called->use->name, returned->use->name));
}

raft::Result<void> OperationReader::Add(const Record& record) {
  if (auto loaded = fields_.Load(record); !loaded) return loaded;
  const bool has_function = fields_.Peek(Role::kFunction) != nullptr;
  auto expanded =
      fields_.Expand(has_function ? FieldSide::kTop : FieldSide::kRequest);
  if (!expanded) return expanded;
  Call call = log_.NewCall(record.line);
  if (auto read = ReadTimes(call); !read) return read;
  if (FieldSlot* const process = fields_.Peek(Role::kProcess)) {
    call.process = fields_.Take(process);
  }
  call.function = reader_.ReadFunction();
  if (call.function == CallReader::kNoFunction) {
    return Bad(CallReader::kNoFunctionText);
  }
  if (!log_.meanings[call.function]) {
    return Bad(UnknownFunctionText(log_.functions[call.function]));
  }
  reader_.ReadRequest(call);
  reader_.ReadResponse(std::nullopt, call);
  if (call.returned_at == lin::kNever && call.ended != Ended::kFailed) {
    call.ended = Ended::kUnknown;
  }
  if (call.returned_at < call.called_at) {
    // What stands for a time that nobody knows.
    if (call.ended != Ended::kUnknown || call.returned_at > 0) {
      const TimeReader& times = log_.positions.times;
      return Bad(fmt::format(
          "the return time {} is earlier than the call time {}",
          times.Text(call.returned_at), times.Text(call.called_at)));
    }
    call.returned_at = lin::kNever;
  }
  fields_.Close(&call, /*is_response=*/true);
  log_.calls.Add(call);
  return {};
}

raft::Result<void> OperationReader::Finish() const {
  if (has_return_field_ || inferred_return_ != nullptr) return {};
  std::vector<std::string> unused;
  for (const FieldUse& use : log_.fields.uses()) {
    if (use.is_unused) unused.push_back(Excerpt(use.name));
  }
  // Without a field that could be one, no operation has returned.
  if (unused.empty() && log_.output_field == nullptr) return {};
  return Bad(fmt::format(
      "no operation has a return time; name its field with --fields "
      "return=NAME{}{}",
      unused.empty() ? "" : ". Unused fields: ", fmt::join(unused, ", ")));
}

}  // namespace harness
