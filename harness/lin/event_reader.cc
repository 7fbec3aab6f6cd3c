#include "harness/lin/event_reader.h"

#include <fmt/format.h>

#include <algorithm>

#include "harness/lin/read_time.h"

namespace harness {
namespace {

constexpr std::string_view kNoOrder =
    "linearizability needs processes and invocations; Elle checks transactions "
    "without a real-time order";

// What an event says that was told.
lin::Value ToldBy(const Event& event, Function function) {
  if (event.absent && Asks(function)) return lin::kNil;
  const bool answers =
      Answers(function) &&
      (function != Function::kTransaction || lin::Values::IsList(event.output));
  return answers && event.output != lin::kUnseen ? event.output : event.value;
}

Ended EndOf(const Event& event, Function function) {
  using Type = Event::Type;
  if (event.type == Type::kInfo) return Ended::kUnknown;
  if (event.differed && function == Function::kCompareAndSet) {
    return Ended::kDiffered;
  }
  if (event.type == Type::kFail) return Ended::kFailed;
  return event.erred || event.differed ? Ended::kUnknown : Ended::kOk;
}

}  // namespace

EventReader::EventReader(CallLog& log, const Rules& rules, bool by_time)
    : log_(log),
      by_time_(by_time),
      first_call_(log.calls.size()),
      parser_(log, rules),
      processes_(64) {
  log.may_be_keyed = true;
  log.echoes = true;
  log.empty_text_is_initial = log.notation == Notation::kTexts;
}

raft::Result<void> EventReader::Add(const Record& record) {
  auto event = parser_.Parse(record);
  if (!event) return std::unexpected(event.error());
  if (!*event) {
    ++log_.left_out.of_others;
    return {};
  }
  if ((*event)->process == lin::kUnseen) {
    return Bad(fmt::format("the event has no process; {}", kNoOrder));
  }
  if (by_time_) return Hold(**event);
  CountTime();
  // The number of the line, if it is the only event there.
  last_ = std::max(last_ + 1, static_cast<lin::Time>(record.line));
  (*event)->time = last_;
  return Take(**event);
}

void EventReader::CountTime() {
  if (parser_.time() == nullptr) return;
  const int digits = fraction_digits_;
  const auto time = ReadTime(*parser_.time(), log_.values, fraction_digits_);
  if (!time) return;
  if (fraction_digits_ != digits && latest_ != lin::kAlways) {
    Lengthen(latest_, fraction_digits_);
  }
  ++times_;
  if (*time < latest_) ++back_;
  latest_ = std::max(latest_, *time);
}

raft::Result<void> EventReader::Hold(Event event) {
  if (parser_.time() == nullptr) {
    return Bad("the event has no time, which --by-time and --join need");
  }
  const int digits = log_.fraction_digits;
  const auto time = ReadTime(*parser_.time(), log_);
  if (!time) return Bad("the event's time is not a number or a date");
  if (log_.fraction_digits != digits) {
    for (Event& earlier : held_) Lengthen(earlier.time, log_.fraction_digits);
  }
  event.time = *time;
  event.place = held_.size();
  held_.push_back(event);
  return {};
}

// What is at the same time comes in the order of lines, or the reverse where
// the newest stands first; but a process returns before it calls again.
raft::Result<void> EventReader::PutInOrder() {
  const bool newest_first =
      !held_.empty() && held_.back().time < held_.front().time;
  std::sort(held_.begin(), held_.end(), [&](const Event& a, const Event& b) {
    if (a.time != b.time) return a.time < b.time;
    return newest_first ? b.place < a.place : a.place < b.place;
  });
  for (size_t i = 0; i < held_.size(); ++i) {
    const auto fits = [&](const Event& event) {
      const bool is_open = OpenCallOf(event.process) != kNone;
      return is_open != (event.type == Event::Type::kInvoke);
    };
    size_t next = i;
    while (next < held_.size() && held_[next].time == held_[i].time &&
           !fits(held_[next])) {
      ++next;
    }
    if (next < held_.size() && held_[next].time == held_[i].time) {
      std::rotate(held_.begin() + static_cast<ptrdiff_t>(i),
                  held_.begin() + static_cast<ptrdiff_t>(next),
                  held_.begin() + static_cast<ptrdiff_t>(next) + 1);
    }
    if (auto taken = Take(held_[i]); !taken) {
      return BadLine(log_.files.back(), held_[i].line, taken.error().Text());
    }
  }
  held_.clear();
  return {};
}

size_t& EventReader::OpenCallOf(lin::Value process) {
  const uint32_t number = processes_.Number(process);
  if (number == open_.size()) open_.push_back(kNone);
  return open_[number];
}

raft::Result<void> EventReader::Take(const Event& event) {
  const bool is_number = lin::Values::IsInteger(event.process);
  has_numbers_ |= is_number;
  named_ += is_number ? 0 : 1;
  size_t& open = OpenCallOf(event.process);
  auto taken = event.type == Event::Type::kInvoke ? Invoke(event, open)
                                                  : Return(event, open);
  if (taken || is_number) return taken;
  // It may be none of the clients.
  if (wrong_with_named_.empty()) {
    wrong_with_named_ = taken.error().Text();
    line_of_wrong_ = event.line;
  }
  return {};
}

raft::Result<void> EventReader::Invoke(const Event& event, size_t& open) {
  if (event.function == Event::kNoFunction) {
    return Bad("the operation has no function name");
  }
  invoked_ = true;
  if (open != kNone) {
    return Bad(fmt::format("process {} already has a pending operation",
                           log_.values.Text(event.process)));
  }
  open = log_.calls.size();
  Call call;
  call.process = event.process;
  call.key = event.key;
  call.argument = event.value;
  if (event.expected != lin::kUnseen &&
      log_.meanings[event.function] == Function::kCompareAndSet) {
    call.second = event.fresh == lin::kUnseen ? event.value : event.fresh;
    call.argument = event.expected;
  }
  call.called_at = event.time;
  call.id = static_cast<uint32_t>(log_.calls.size());
  call.line = event.line;
  call.file = static_cast<uint16_t>(log_.files.size() - 1);
  call.function = event.function;
  log_.calls.Add(call);
  return {};
}

raft::Result<void> EventReader::Return(const Event& event, size_t& open) {
  if (open == kNone) {
    return Bad(fmt::format("process {} returns without a pending operation{}{}",
                           log_.values.Text(event.process),
                           invoked_ ? "" : "; ", invoked_ ? "" : kNoOrder));
  }
  Call& call = log_.calls[open];
  open = kNone;
  // Some say only that it returned, or give the function another name.
  if (event.function != Event::kNoFunction && event.function != call.function &&
      (!log_.meanings[event.function] ||
       log_.meanings[event.function] != log_.meanings[call.function])) {
    return Bad(fmt::format(
        "the response is for {}, but the pending operation is {}",
        log_.functions[event.function], log_.functions[call.function]));
  }
  if (event.key != lin::kUnseen) {
    if (call.key == lin::kUnseen) call.key = event.key;
    if (event.key != call.key) {
      return Bad("the response has a different key than the call");
    }
  }
  const Function function =
      log_.meanings[call.function].value_or(Function::kRead);
  call.result = ToldBy(event, function);
  call.ended = EndOf(event, function);
  if (call.ended != Ended::kUnknown) call.returned_at = event.time;
  return {};
}

void EventReader::LeaveOutNamed() {
  log_.left_out.of_others += named_;
  size_t kept = first_call_;
  for (size_t i = first_call_; i < log_.calls.size(); ++i) {
    if (!lin::Values::IsInteger(log_.calls[i].process)) continue;
    log_.calls[kept++] = log_.calls[i];
  }
  log_.calls.Resize(kept);
}

raft::Result<void> EventReader::Finish() {
  if (auto put = PutInOrder(); !put) return put;
  if (!has_numbers_ && !wrong_with_named_.empty()) {
    return BadLine(log_.files.back(), line_of_wrong_, wrong_with_named_);
  }
  if (named_ != 0 && has_numbers_) LeaveOutNamed();
  if (back_ != 0) {
    log_.notes.push_back(
        fmt::format("{} of {} times {} earlier than a preceding time; events "
                    "are ordered by line unless you pass --by-time",
                    back_, times_, back_ == 1 ? "is" : "are"));
  }
  return {};
}

}  // namespace harness
