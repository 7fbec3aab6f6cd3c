#include "harness/lin/calls/event_reader.h"

#include <fmt/format.h>

#include <algorithm>
#include <string_view>

#include "harness/lin/calls/read_time.h"
#include "harness/lin/calls/time_reader.h"
#include "harness/lin/formats/unicode.h"

namespace harness {
namespace {

constexpr std::string_view kNoOrder =
    "linearizability needs processes and invocations; Elle checks transactions "
    "without a real-time order";

}  // namespace

EventReader::EventReader(CallLog& log, const Rules& rules, bool by_time)
    : log_(log),
      rules_(rules),
      by_time_(by_time),
      fields_(log, rules),
      reader_(log, rules, fields_, true),
      pairs_(64),
      pairs_by_id_(rules.fields.contains("id")) {
  log.echoes = true;
  log.empty_text_is_initial = log.notation == Notation::kTexts;
  log.positions.by_place = !by_time;
}

// A call may have a status, too, so any field that says `invoke` decides.
std::optional<OutcomeWord> EventReader::ReadType() {
  FieldSlot* best = nullptr;
  std::optional<OutcomeWord> type;
  for (FieldSlot& slot : fields_.slots()) {
    if (slot.role != Role::kType && slot.role != Role::kFunction) continue;
    // TiPocket's `action` is the type, but a nemesis's `f` may be `start`.
    if (slot.use->name == "f") continue;
    auto outcome = OutcomeOf(slot.datum, log_.values, rules_);
    if (!outcome && slot.role == Role::kType &&
        Folded(slot.use->name) == "kind" && fields_.Peek(Role::kId)) {
      // porcupine.Event.
      if (const auto flag = FlagOf(slot.datum, log_.values)) {
        outcome = *flag ? OutcomeWord::kOk : OutcomeWord::kInvoke;
        pairs_by_id_ = true;
      }
    }
    if (!outcome) continue;
    const auto rank = [](const FieldSlot& of, OutcomeWord given) {
      return (of.role == Role::kType ? 0 : 2) +
             (given == OutcomeWord::kInvoke ? 0 : 1);
    };
    if (best == nullptr || !type ||
        (*outcome == OutcomeWord::kInvoke &&
         Folded(slot.use->name) == "action") ||
        rank(slot, *outcome) < rank(*best, *type)) {
      best = &slot;
      type = outcome;
    }
  }
  if (best != nullptr) best->is_read = true;
  return type;
}

raft::Result<std::optional<EventReader::Event>> EventReader::ReadUntyped() {
  const FieldSlot* const action = fields_.Peek(Role::kFunction);
  FieldSlot* const state = fields_.Peek(Role::kValue);
  if (action != nullptr && action->datum.text == "dump" && state != nullptr) {
    // TiPocket records the initial state.
    if (invoked_) return Bad("a state is dumped after the first operation");
    log_.initial = fields_.Take(state);
    return std::nullopt;
  }
  const FieldSlot* const type = fields_.Peek(Role::kType);
  if (type == nullptr && action == nullptr &&
      std::ranges::any_of(fields_.slots(), [](const FieldSlot& slot) {
        return lin::Values::IsList(slot.datum.value);
      })) {
    return Bad(
        "the record has no function and no event type; an object that wraps "
        "the operations must have their list as a direct member, and --fields "
        "maps other field names");
  }
  if (type == nullptr) {
    return Bad(
        "the record has neither an event type (such as invoke or ok) nor a "
        "call time; name its fields with --fields, such as type=NAME or "
        "call=NAME,return=NAME");
  }
  const std::string word = Excerpt(SpellingOf(type->datum, log_.values));
  if (FindFunction(word)) {
    return Bad(
        "the operation has no call time; name its fields with --fields "
        "call=NAME,return=NAME");
  }
  return Bad(
      fmt::format("unknown event type {}: expected invoke, ok, fail or info; "
                  "map it with {}",
                  word, OptionWith("--types", word + "=TYPE")));
}

// Whatever breaks things has a keyword for a name, as :nemesis, or at least no
// number, and calls functions of its own.
bool EventReader::IsClient(const FieldSlot* process, const Event& event) const {
  if (process == nullptr || lin::Values::IsInteger(event.process)) return true;
  const Datum& name = process->datum;
  if (name.Word() == "nemesis" || name.text == ":nemesis") return false;
  if (!name.text.empty() &&
      name.text.find_first_not_of("0123456789") == std::string::npos) {
    return true;
  }
  if (event.function != CallReader::kNoFunction &&
      !log_.meanings[event.function]) {
    return false;
  }
  const uint32_t number = pairs_.Find(event.pair);
  return by_time_ || event.type != OutcomeWord::kUnknown ||
         (number != lin::ValueIndex::kNone && open_[number] != kNone);
}

raft::Result<std::optional<EventReader::Event>> EventReader::Parse(
    const Record& record) {
  if (auto loaded = fields_.Load(record); !loaded) {
    return std::unexpected(loaded.error());
  }
  Event event{.line = static_cast<uint32_t>(record.line)};
  FieldSlot* const top_process = fields_.Peek(Role::kProcess);
  const auto type = ReadType();
  if (!type &&
      (top_process == nullptr || top_process->datum.Word() != "nemesis")) {
    return ReadUntyped();
  }
  event.type = type.value_or(OutcomeWord::kUnknown);
  const bool invokes = event.type == OutcomeWord::kInvoke;
  const FieldSlot* const value = fields_.Peek(Role::kValue);
  const bool has_map =
      value != nullptr && log_.values.MarkOf(value->datum.value) == "{";
  const bool in_data = value != nullptr && value->use->name == "data";
  const bool has_list =
      value != nullptr && !has_map && lin::Values::IsList(value->datum.value);
  if (!is_wrapped_ && invokes) {
    is_wrapped_ = has_map && fields_.Peek(Role::kFunction) == nullptr;
  }
  const bool wraps = is_wrapped_.value_or(has_map && in_data) ||
                     (has_map && by_time_ && !is_wrapped_ && pairs_by_id_);
  const FieldSide side = invokes ? FieldSide::kRequest : FieldSide::kResponse;
  if (auto expanded = fields_.Expand(wraps ? side : FieldSide::kTop);
      !expanded) {
    return std::unexpected(expanded.error());
  }
  // Go's structs have no nil.
  log_.empty_text_is_initial |= wraps;
  event.function = reader_.ReadFunction(/*false_is_read=*/wraps && in_data);
  // Who calls without a name calls a transaction.
  if (event.function == CallReader::kNoFunction && invokes && has_list) {
    event.function = log_.FunctionOf("txn");
  }
  FieldSlot* const process = fields_.Peek(Role::kProcess);
  event.pair = event.process = fields_.Take(process);
  if (pairs_by_id_ || process == nullptr) {
    event.pair = fields_.Take(Role::kId);
    if (process == nullptr) event.process = 0;
  }
  if (!IsClient(process, event)) {
    if (invokes && !foreign_call_ && process != nullptr &&
        (process->datum.kind == Datum::Kind::kText || rules_.strict) &&
        !process->datum.text.contains("nemesis") &&
        event.function != CallReader::kNoFunction) {
      foreign_call_ = event;
    }
    return std::nullopt;
  }
  if (event.pair == lin::kUnseen ||
      (!pairs_by_id_ && process != nullptr && IsBlank(process->datum))) {
    return Bad(
        fmt::format("the event has no {}; name its field with --fields "
                    "{}=NAME, or else: {}",
                    pairs_by_id_ ? "id" : "process",
                    pairs_by_id_ ? "id" : "process", kNoOrder));
  }
  has_numbers_ |= lin::Values::IsInteger(event.process);
  return event;
}

raft::Result<void> EventReader::Add(const Record& record) {
  auto event = Parse(record);
  if (!event) return std::unexpected(event.error());
  if (!*event) {
    ++log_.left_out.of_others;
    fields_.Close(nullptr, false);
    return {};
  }
  if (by_time_) return Hold(**event, record);
  // The number of the line, if it is the only event there.
  last_ = std::max(last_ + 1, static_cast<lin::Time>(record.line));
  log_.positions.are_lines &= last_ == static_cast<lin::Time>(record.line);
  CountTime(**event);
  (*event)->time = last_;
  return Take(**event);
}

void EventReader::CountTime(const Event& event) {
  FieldSlot* const slot = PeekTime(event);
  const auto find_clock = [&] {
    if (clocks_.is_done()) return;
    OpenCallOf(event.pair);
    clocks_.Add(fields_.slots(), log_.values, pairs_.Find(event.pair),
                event.type != OutcomeWord::kInvoke);
  };
  if (slot == nullptr) return find_clock();
  Positions& positions = log_.positions;
  const int digits = positions.times.fraction_digits();
  const auto time = positions.times.Read(slot->datum, log_.values);
  if (!time) return find_clock();
  slot->is_read = true;
  if (const int now = positions.times.fraction_digits(); now != digits) {
    if (latest_ != lin::kAlways) Lengthen(latest_, now);
    for (lin::Time& earlier : positions.event_times) {
      if (!Lengthen(earlier, now)) earlier = lin::kNever;
    }
  }
  positions.event_times.resize(static_cast<size_t>(last_), lin::kNever);
  positions.event_times.push_back(*time);
  ++times_;
  if (*time < latest_ && back_++ == 0) {
    log_.contradicting_time = slot->use->name;
  }
  latest_ = std::max(latest_, *time);
}

raft::Result<void> EventReader::Hold(Event event, const Record& record) {
  const FieldSlot* const slot = PeekTime(event);
  if (slot == nullptr) {
    return Bad(
        "the event has no time, which --by-time and --join need; name its "
        "field with --fields time=NAME");
  }
  const TimeReader& times = log_.positions.times;
  const int digits = times.fraction_digits();
  Call none;
  const auto time = ReadTime(slot->datum, log_, none);
  if (!time) {
    return Bad(
        fmt::format("the event's time is invalid: {}", time.error().Text()));
  }
  if (times.fraction_digits() != digits) {
    for (Held& earlier : held_) {
      if (Lengthen(earlier.event.time, times.fraction_digits())) continue;
      return Bad("earlier times are too large to be compared with a fraction");
    }
  }
  event.time = *time;
  const size_t begin = held_fields_.size();
  for (size_t i = 0; i < record.fields.size(); ++i) {
    const FieldSlot& field = fields_.slots()[i];
    if (&field == slot) continue;
    held_fields_.push_back({field.use, field.datum.In(log_.values)});
  }
  held_.push_back({event, begin, held_fields_.size()});
  return {};
}

// What is at the same time comes in the order of lines, or the reverse where
// the newest stands first; but a process returns before it calls again.
raft::Result<void> EventReader::PutInOrder() {
  const bool newest_first =
      !held_.empty() && held_.back().event.time < held_.front().event.time;
  std::sort(held_.begin(), held_.end(), [&](const Held& a, const Held& b) {
    if (a.event.time != b.event.time) return a.event.time < b.event.time;
    return newest_first ? b.begin < a.begin : a.begin < b.begin;
  });
  Record record;
  for (auto held = held_.begin(); held != held_.end(); ++held) {
    const lin::Time time = held->event.time;
    const auto next = std::find_if(held, held_.end(), [&](const Held& other) {
      const bool is_open = OpenCallOf(other.event.pair) != kNone;
      return other.event.time != time ||
             is_open != (other.event.type == OutcomeWord::kInvoke);
    });
    if (next != held_.end() && next->event.time == time) {
      std::rotate(held, next, next + 1);
    }
    record.line = held->event.line;
    record.fields.clear();
    for (size_t i = held->begin; i < held->end; ++i) {
      record.fields.push_back(
          {held_fields_[i].use->name,
           Datum::From(log_.values, held_fields_[i].value)});
    }
    const auto parsed = Parse(record);
    const raft::Result<void> taken =
        parsed ? Take(held->event) : std::unexpected(parsed.error());
    if (!taken) {
      return BadLine(log_.files.back(), record.line, taken.error().Text());
    }
  }
  return {};
}

size_t& EventReader::OpenCallOf(lin::Value pair) {
  const uint32_t number = pairs_.Number(pair);
  if (number == open_.size()) open_.push_back(kNone);
  return open_[number];
}

raft::Result<void> EventReader::Take(const Event& event) {
  size_t& open = OpenCallOf(event.pair);
  return event.type == OutcomeWord::kInvoke ? Invoke(event, open)
                                            : Return(event, open);
}

raft::Result<void> EventReader::Invoke(const Event& event, size_t& open) {
  if (event.function == CallReader::kNoFunction) {
    return Bad(CallReader::kNoFunctionText);
  }
  invoked_ = true;
  if (open != kNone) {
    const bool has_id = fields_.Peek(Role::kId) != nullptr;
    return Bad(fmt::format(
        "{} {} already has a pending operation{}",
        event.pair == event.process && !pairs_by_id_ ? "process" : "id",
        log_.values.Text(event.pair),
        has_id ? "; --fields id=NAME pairs events by an id instead" : ""));
  }
  open = log_.calls.size();
  Call call = log_.NewCall(event.line);
  call.process = event.process;
  call.called_at = event.time;
  call.function = event.function;
  reader_.ReadRequest(call);
  fields_.Close(&call, /*is_response=*/false);
  log_.calls.Add(call);
  return {};
}

raft::Result<void> EventReader::Return(const Event& event, size_t& open) {
  if (open == kNone) {
    // A client may log a note, unless it may be an update whose call is lost.
    if (event.type == OutcomeWord::kUnknown &&
        event.function != CallReader::kNoFunction) {
      const auto function = log_.meanings[event.function];
      if (!function || Asks(*function)) {
        ++log_.left_out.of_others;
        fields_.Close(nullptr, false);
        return {};
      }
    }
    return Bad(fmt::format("process {} returns without a pending operation{}{}",
                           log_.values.Text(event.process),
                           invoked_ ? "" : "; ", invoked_ ? "" : kNoOrder));
  }
  Call& call = log_.calls[open];
  open = kNone;
  // Some say only that it returned, or give the function another name.
  if (event.function != CallReader::kNoFunction &&
      event.function != call.function &&
      (!log_.meanings[event.function] ||
       log_.meanings[event.function] != log_.meanings[call.function])) {
    return Bad(fmt::format(
        "the response is for {}, but the pending operation is {}",
        log_.functions[event.function], log_.functions[call.function]));
  }
  if (FieldSlot* const slot = fields_.Peek(Role::kKey);
      slot != nullptr && !IsBlank(slot->datum)) {
    const lin::Value key = fields_.Take(slot);
    if (call.key == lin::kUnseen) call.key = key;
    if (key != call.key) {
      return Bad("the response has a different key than the call");
    }
  }
  // A return may repeat the values of a compare-and-set.
  for (FieldSlot& slot : fields_.slots()) {
    if (slot.role < Role::kExpected || slot.role > Role::kSecond) continue;
    const lin::Value value = fields_.ValueOf(slot);
    slot.is_read = value == call.argument || value == call.second;
  }
  reader_.ReadResponse(event.type, call);
  if (event.type != OutcomeWord::kUnknown) call.returned_at = event.time;
  fields_.Close(&call, /*is_response=*/true);
  return {};
}

raft::Result<void> EventReader::Finish() {
  if (auto put = PutInOrder(); !put) return put;
  // Where clients have names, a misspelled function looks like a nemesis.
  if (foreign_call_ && (!has_numbers_ || rules_.strict)) {
    return BadLine(
        log_.files.back(), foreign_call_->line,
        UnknownFunctionText(log_.functions[foreign_call_->function]));
  }
  if (times_ == 0) log_.contradicting_time = clocks_.Contradicting();
  if (back_ != 0) {
    log_.notes.push_back(
        fmt::format("{} of {} times {} earlier than a preceding time; events "
                    "are ordered by line unless you pass --by-time",
                    back_, times_, back_ == 1 ? "is" : "are"));
  }
  return {};
}

}  // namespace harness
