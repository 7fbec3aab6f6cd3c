#include "harness/trace/end_of_run.h"

#include <algorithm>
#include <charconv>
#include <exception>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include "harness/action/apply.h"
#include "harness/action/host.h"
#include "harness/action/look_at.h"
#include "harness/trace/trace.h"
#include "invariants/all.h"
#include "invariants/linearizability/check.h"
#include "invariants/linearizability/explain.h"
#include "invariants/linearizability/model.h"
#include "raft/base/check.h"

namespace harness {
namespace {

using lin::Operation;
using lin::Value;

// `v1.2`, as clients write it, as a number; anything else by name.
Value NumberOf(std::string_view text, lin::Values& values) {
  constexpr int kSequenceBits = 40;
  uint64_t client = 0;
  uint64_t sequence = 0;
  const char* const end = text.data() + text.size();
  if (!text.starts_with('v')) return values.Name(text);
  const auto [dot, bad_client] = std::from_chars(text.data() + 1, end, client);
  if (bad_client != std::errc{} || dot == end || *dot != '.' ||
      client >= 1 << 16) {
    return values.Name(text);
  }
  const auto [last, bad_sequence] = std::from_chars(dot + 1, end, sequence);
  if (bad_sequence != std::errc{} || last != end ||
      sequence >> kSequenceBits != 0) {
    return values.Name(text);
  }
  return static_cast<Value>(client << kSequenceBits | sequence);
}

lin::Verb VerbOf(const HistoryEvent& event) {
  if (event.is_read) return lin::Verb::kRead;
  switch (event.command.kind) {
    case kv::Command::Kind::kPut:
      return lin::Verb::kWrite;
    case kv::Command::Kind::kDelete:
      return lin::Verb::kDelete;
    case kv::Command::Kind::kCompareAndSet:
      return lin::Verb::kCompareAndSet;
    case kv::Command::Kind::kGet:
      return lin::Verb::kRead;
    case kv::Command::Kind::kCreate:
    case kv::Command::Kind::kReplace:
    case kv::Command::Kind::kDeleteEqual:
      break;
  }
  raft::PanicWith("simulated clients do not send this kind of command");
}

uint32_t KeyOf(const std::string& name, std::vector<std::string>& keys) {
  const auto place = std::find(keys.begin(), keys.end(), name);
  if (place == keys.end()) {
    keys.push_back(name);
    return static_cast<uint32_t>(keys.size() - 1);
  }
  return static_cast<uint32_t>(place - keys.begin());
}

// Positions in the part, in the order of the log. What is not in it, as far as
// anybody knows, is left out.
std::vector<uint32_t> OrderOfTheLog(const Record& record, lin::Part part) {
  std::vector<uint32_t> order;
  order.reserve(part.size());
  for (uint32_t i = 0; i < part.size(); ++i) {
    if (record.history[part[i]].index != 0) order.push_back(i);
  }
  std::sort(order.begin(), order.end(), [&](uint32_t a, uint32_t b) {
    const HistoryEvent& first = record.history[part[a]];
    const HistoryEvent& second = record.history[part[b]];
    // A read sees all of the log up to its index.
    return std::tie(first.index, first.is_read, a) <
           std::tie(second.index, second.is_read, b);
  });
  return order;
}

}  // namespace

lin::History HistoryOf(const Record& record, bool named) {
  lin::History history;
  const auto value_of = [&](std::string_view text) -> Value {
    if (text.empty()) return lin::kNil;
    return named ? history.values.Name(text) : NumberOf(text, history.values);
  };
  history.operations.reserve(record.history.size());
  for (const HistoryEvent& event : record.history) {
    Operation& operation = history.operations.emplace_back();
    operation.process = static_cast<int64_t>(event.client);
    operation.key = KeyOf(event.command.key, history.keys);
    operation.verb = VerbOf(event);
    operation.argument = value_of(event.command.value);
    operation.expected = value_of(event.command.expected);
    // In an action calls come first, and answers then.
    operation.called_at = static_cast<lin::Time>(2 * event.called_at);
    if (event.answered_at == 0 || event.outcome.stale) {
      operation.status = lin::Status::kUnknown;
      continue;
    }
    if (!event.outcome.ok) operation.status = lin::Status::kFailed;
    operation.returned_at = static_cast<lin::Time>(2 * event.answered_at + 1);
    operation.result =
        event.outcome.found ? value_of(event.outcome.value.view()) : lin::kNil;
  }
  return history;
}

namespace {

// The operation of the conflict that returned last.
const Operation* LastOfConflict(const lin::History& history,
                                const lin::PartReport& report) {
  const Operation* last = nullptr;
  const auto end = [](const Operation& operation) {
    return operation.returned_at == lin::kNever ? lin::kAlways
                                                : operation.returned_at;
  };
  for (const lin::Witness& witness : report.finding.conflict) {
    const Operation& next = history.operations[report.part[witness.position]];
    if (last == nullptr || end(next) > end(*last)) last = &next;
  }
  return last;
}

// The Violation::key of a history without a linearization. It describes the
// operation of the conflict that returned last: its kind, whether it found a
// value, and whether it is impossible by itself.
std::string KeyOfConflict(const lin::History& history,
                          const lin::PartReport& report) {
  const Operation* const last = LastOfConflict(history, report);
  std::string key = last->verb == lin::Verb::kRead         ? "read"
                    : last->verb == lin::Verb::kWrite      ? "write"
                    : last->verb == lin::Verb::kDelete     ? "delete"
                    : last->status == lin::Status::kFailed ? "failed_cas"
                                                           : "cas";
  key += last->result == lin::kNil ? ".nil" : ".value";
  const bool alone =
      report.finding.reason.empty() && report.finding.conflict.size() == 1;
  return key + (alone ? ".impossible" : ".conflict");
}

std::optional<invariants::Violation> CheckHistory(World& world,
                                                  const lin::Budget& budget) {
  if (world.filter.Ignores("linearizability")) return std::nullopt;
  Record& record = world.record;
  const lin::Model& model = *lin::FindModel("kv");
  lin::History history = HistoryOf(record, /*named=*/false);
  if (!history.operations.empty()) ++record.histories;
  const uint64_t undecided = record.undecided;
  for (lin::PartReport& part : lin::SplitIntoParts(history, model)) {
    const std::vector<uint32_t> hint = OrderOfTheLog(record, part.part);
    lin::CheckPart(history, model, budget, hint, part);
    if (part.finding.verdict == lin::Verdict::kUndecided)
      lin::CheckPart(history, model, Enlarged(budget), hint, part);
    if (part.finding.verdict == lin::Verdict::kUndecided)
      record.undecided = undecided + 1;
    if (part.finding.verdict != lin::Verdict::kNot) continue;
    const lin::History told = HistoryOf(record, /*named=*/true);
    const std::string why = lin::InOneLine(told, model, part);
    invariants::Step step;
    step.no_order = why;
    auto violation = invariants::CheckAll(step, world.ghost);
    if (!violation) return std::nullopt;
    violation->key = KeyOfConflict(told, part);
    const HistoryEvent& call =
        record.history[LastOfConflict(told, part) - told.operations.data()];
    violation->call.command = CommandNumber(call.client, call.sequence);
    if (auto passed = world.filter.Pass(violation)) return passed;
  }
  return std::nullopt;
}

}  // namespace

std::optional<invariants::Violation> CheckEndOfRun(World& world,
                                                   const lin::Budget& budget) {
  if (auto violation = FinishRun(world)) return violation;
  if (world.can(Capability::kWorkload)) return std::nullopt;
  try {
    if (auto violation = CheckHistory(world, budget)) return violation;
  } catch (const std::exception& thrown) {
    return Thrown(raft::kNone, thrown.what(), "the linearizability check");
  }
  return IsOver(world) ? std::nullopt : world.filter.Pass(CheckLeaders(world));
}

}  // namespace harness
