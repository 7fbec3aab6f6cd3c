#include "harness/lin/calls/lin_ops_reader.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "harness/lin/calls/read_time.h"

namespace harness {
namespace {

bool IsInteger(const Datum& datum) {
  return datum.kind == Datum::Kind::kValue &&
         lin::Values::IsInteger(datum.value);
}

std::unexpected<raft::Error> BadField(std::string_view field,
                                      std::string_view wanted) {
  return Bad(fmt::format("'{}' must be {}", field, wanted));
}

// The name of a field that the function has no use for; empty if there is none.
std::string_view WithoutMeaning(Function function, const Call& call) {
  const auto is_said = [](lin::Value value) {
    return value != lin::kUnseen && value != lin::kNil;
  };
  const bool takes = !Asks(function) || function == Function::kContains;
  if (is_said(call.argument) && !takes) return "a";
  if (is_said(call.second) && function != Function::kCompareAndSet) return "b";
  // What it is about stands in it.
  const bool joins = function == Function::kTransaction;
  return is_said(call.key) && joins ? "k" : "";
}

}  // namespace

bool LinOpsReader::Knows(const Record& record) {
  return record.Find("p") != nullptr && record.Find("f") != nullptr &&
         record.Find("s") != nullptr && record.Find("t0") != nullptr;
}

raft::Result<void> LinOpsReader::ReadHeader(const Record& header) {
  std::string model;
  std::optional<lin::Value> initial;
  for (const auto& [name, datum] : header.fields) {
    if (name == "model") model = datum.Word();
    if (name == "init" && !datum.is_nil()) initial = datum.In(log_.values);
    if (name != "format" && name != "model" && name != "init" && name != "n") {
      log_.ListUnused(name);
    }
    if (name != "n" || datum.is_nil()) continue;
    if (!IsInteger(datum) || datum.value < 0) {
      return BadField("n", "a number of operations");
    }
    promised_ = static_cast<uint64_t>(datum.value);
    promises_ = true;
  }
  const bool is_first = log_.files.size() == 1;
  if (!is_first && (log_.model != model || log_.initial != initial)) {
    return Bad("the header's model or init differs from the first file's");
  }
  log_.model = model;
  log_.initial = initial;
  return {};
}

raft::Result<void> LinOpsReader::ReadField(std::string_view name,
                                           const Datum& datum, Call& call) {
  const auto time = [&](lin::Time& field) -> raft::Result<void> {
    const auto read = ReadTime(datum, log_, call);
    if (!read) return BadField(name, "a time between -2^62 and 2^62");
    field = *read;
    return {};
  };
  if (name == "p") {
    if (datum.is_nil()) return BadField(name, "a process number or name");
    call.process = datum.In(log_.values);
  } else if (name == "f") {
    if (datum.kind == Datum::Kind::kValue) return BadField(name, "a string");
    call.function = log_.FunctionOf(datum.Word());
  } else if (name == "k") {
    call.key = datum.In(log_.values);
  } else if (name == "a") {
    call.argument = datum.In(log_.values);
  } else if (name == "b") {
    call.second = datum.In(log_.values);
  } else if (name == "o") {
    call.result = datum.In(log_.values);
  } else if (name == "s") {
    if (datum.Word() == "ok") {
      call.ended = Ended::kOk;
    } else if (datum.Word() == "fail") {
      call.ended = Ended::kDiffered;
    } else if (datum.Word() != "unknown") {
      return BadField("s", "ok, fail or unknown");
    }
  } else if (name == "t0") {
    return time(call.called_at);
  } else if (name == "t1") {
    if (!datum.is_nil()) return time(call.returned_at);
  } else if (name == "id") {
    if (!IsInteger(datum) || !std::in_range<uint32_t>(datum.value)) {
      return BadField(name, "a number from 0 to 4294967295");
    }
    if (!joined_) call.id = static_cast<uint32_t>(datum.value);
  } else {
    unread_.fields.push_back({name, datum});
  }
  return {};
}

raft::Result<void> LinOpsReader::Add(const Record& record) {
  constexpr uint16_t kNone = 0xffff;
  Call call = log_.NewCall(record.line);
  call.process = lin::kUnseen;
  call.function = kNone;
  call.called_at = lin::kNever;
  ++count_;
  bool ended = false;
  unread_.fields.clear();
  unread_.line = record.line;
  for (const auto& [name, datum] : record.fields) {
    if (auto read = ReadField(name, datum, call); !read) return read;
    ended |= name == "s";
  }
  if (call.process == lin::kUnseen || call.function == kNone || !ended ||
      call.called_at == lin::kNever) {
    return Bad("an operation needs p, f, s and t0");
  }
  if (const auto function = log_.meanings[call.function]) {
    const std::string_view field = WithoutMeaning(*function, call);
    if (!field.empty()) {
      return Bad(
          fmt::format("field '{}' is not allowed for this function", field));
    }
  }
  if (call.ended == Ended::kUnknown) {
    // Whoever gave up may say when.
    call.returned_at = lin::kNever;
    if (call.result != lin::kUnseen && call.result != lin::kNil) {
      return Bad("field 'o' is not allowed when the outcome is unknown");
    }
    call.result = lin::kUnseen;
  } else if (call.returned_at == lin::kNever) {
    return Bad("a completed operation needs t1");
  } else if (call.returned_at < call.called_at) {
    return Bad(
        fmt::format("the return time {} is earlier than the call time {}",
                    log_.positions.times.Text(call.returned_at),
                    log_.positions.times.Text(call.called_at)));
  }
  call.has_output = call.result != lin::kUnseen;
  log_.calls.Add(call);
  if (unread_.fields.empty()) return {};
  if (auto loaded = others_.Load(unread_); !loaded) return loaded;
  for (FieldSlot& slot : others_.slots()) slot.role = Role::kNone;
  others_.Close(log_.calls.end() - 1, /*is_response=*/true);
  return {};
}

raft::Result<void> LinOpsReader::Finish() {
  if (!promises_ || promised_ == count_) return {};
  return Bad(
      fmt::format("the header declares {} operation{}, but the file has {}",
                  promised_, promised_ == 1 ? "" : "s", count_));
}

}  // namespace harness
