#include "invariants/linearizability/explain.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <numeric>
#include <set>
#include <vector>

#include "invariants/linearizability/explain/positions.h"
#include "invariants/linearizability/explain/words.h"

namespace lin {
namespace {

std::string_view ReasonOf(const Finding& finding) {
  if (!finding.reason.empty()) return finding.reason;
  return finding.conflict.size() == 1
             ? "the result is impossible at every point between the call and "
               "the return"
             : "no order of the operations produces the observed results";
}

// The operation of the conflict that returned last, as a position: the others
// alone have an order.
uint32_t LastOf(const History& history, const PartReport& report) {
  const auto& conflict = report.finding.conflict;
  const auto end = [&](const Witness& witness) {
    const Time returned_at =
        history.operations[report.part[witness.position]].returned_at;
    return returned_at == kNever ? kAlways : returned_at;
  };
  return std::max_element(conflict.begin(), conflict.end(),
                          [&](const Witness& a, const Witness& b) {
                            return end(a) < end(b);
                          })
      ->position;
}

std::string When(const PositionText& position, const Operation& operation) {
  const std::string called_at = position(operation.called_at);
  if (operation.returned_at == kNever) {
    return fmt::format("called at {}, outcome unknown", called_at);
  }
  return fmt::format("called at {}, returned at {}", called_at,
                     position(operation.returned_at));
}

// `process 3 read 5`, without when.
std::string InWords(const Model& model, const History& history,
                    const Operation& operation) {
  return fmt::format("process {}: {}", history.values.Text(operation.process),
                     DeedInWords(model, history, operation));
}

// `1 operation`, `2 operations`.
std::string Operations(size_t count) {
  return fmt::format("{} operation{}", count, count == 1 ? "" : "s");
}

// Where the values come from that reads of a conflict saw, if that is none of
// its operations.
std::string WhoWrote(const History& history, const PartReport& report,
                     const PositionText& position) {
  struct Writes {
    Time until = kAlways;  // When the last read of the value returned.
    uint32_t last = 0;     // An index of History::operations.
    size_t count = 0;
  };
  std::map<Value, Writes> seen;
  std::set<uint32_t> members;
  for (const Witness& witness : report.finding.conflict) {
    const uint32_t index = report.part[witness.position];
    const Operation& operation = history.operations[index];
    members.insert(index);
    if (operation.verb != Verb::kRead) continue;
    Writes& writes = seen[operation.result];
    writes.until = std::max(writes.until, operation.returned_at);
  }
  for (const uint32_t index : report.part) {
    const Operation& operation = history.operations[index];
    const bool writes = operation.verb == Verb::kWrite ||
                        (operation.verb == Verb::kCompareAndSet &&
                         operation.status != Status::kFailed);
    const auto value = seen.find(operation.argument);
    if (!writes || value == seen.end()) continue;
    // Nothing is to be said of what stands above.
    if (members.contains(index)) value->second.until = kAlways;
    if (operation.called_at > value->second.until) continue;
    value->second.last = index;
    ++value->second.count;
  }
  std::string text;
  for (const auto& [value, writes] : seen) {
    if (writes.until == kAlways || value == kNil) continue;
    if (writes.count == 0) {
      text += fmt::format("  No operation had written {} by then.\n",
                          history.values.Text(value));
      continue;
    }
    const Operation& last = history.operations[writes.last];
    text += fmt::format("  Value {} was last written by #{} ({})",
                        history.values.Text(value), history.IdOf(writes.last),
                        When(position, last));
    text += writes.count == 1
                ? ".\n"
                : fmt::format(", and {} time{} before that.\n",
                              writes.count - 1, writes.count == 2 ? "" : "s");
  }
  return text;
}

// Two reads of a list that only grows must agree up to the end of the shorter,
// and a later one is not shorter.
std::string WhereListsDiffer(const History& history, const PartReport& report) {
  std::vector<uint32_t> reads;
  for (const Witness& witness : report.finding.conflict) {
    const uint32_t index = report.part[witness.position];
    const Operation& operation = history.operations[index];
    if (operation.verb != Verb::kRead) continue;
    if (operation.result != kNil && !Values::IsList(operation.result)) return "";
    reads.push_back(index);
  }
  if (reads.size() != 2) return "";
  std::ranges::sort(reads, {}, [&](uint32_t index) {
    return history.operations[index].returned_at;
  });
  const Values& values = history.values;
  const auto earlier = values.Elements(history.operations[reads[0]].result);
  const auto later = values.Elements(history.operations[reads[1]].result);
  const auto [one, other] = std::ranges::mismatch(earlier, later);
  if (one == earlier.end()) return "";
  return fmt::format(
      "  Element {} of the list is {} in #{}, but {} in #{}{}.\n",
      1 + (one - earlier.begin()), values.Text(*one), history.IdOf(reads[0]),
      other == later.end() ? "missing" : values.Text(*other),
      history.IdOf(reads[1]),
      other != later.end() && std::ranges::count(later, *one) == 0
          ? fmt::format(", which lacks {}", values.Text(*one))
          : "");
}

}  // namespace

std::string Explain(const History& history, const Model& model,
                    const PartReport& report) {
  return Explain(history, model, report, [&](Time time) {
    return fmt::to_string(history.ToldOf(time));
  });
}

std::string Explain(const History& history, const Model& model,
                    const PartReport& report,
                    const PositionText& position_text) {
  constexpr size_t kShown = 30;
  const Finding& finding = report.finding;
  const size_t count = finding.conflict.size();
  constexpr size_t kKeyBytesMax = 200;
  std::string key = history.keys[report.key];
  if (key.size() > kKeyBytesMax) key = key.substr(0, kKeyBytesMax) + "...";
  std::string text = fmt::format(
      "  Conflict in {} of {}{}: {}.\n", count, Operations(report.part.size()),
      key.empty() ? "" : fmt::format(" on key '{}'", key), ReasonOf(finding));
  const auto id = [&](uint32_t position) {
    return history.IdOf(report.part[position]);
  };
  for (size_t i = 0; i < std::min(count, kShown); ++i) {
    const uint32_t position = finding.conflict[i].position;
    const Operation& operation = history.operations[report.part[position]];
    text += fmt::format("    #{} {} ({})\n", id(position),
                        InWords(model, history, operation),
                        When(position_text, operation));
  }
  if (count > kShown) {
    text += fmt::format("    and {} more\n", count - kShown);
  }
  if (finding.fewer_may_do) {
    text += "  This set may not be minimal: minimization reached its limit.\n";
  }
  if (finding.stands_alone && model.kind == Kind::kRegister) {
    text += WhoWrote(history, report, position_text);
  }
  if (model.kind == Kind::kList) text += WhereListsDiffer(history, report);
  if (finding.order.size() > 1) {
    text += fmt::format("  Without #{}, a valid order is",
                        id(LastOf(history, report)));
    for (const uint32_t position : finding.order) {
      text += fmt::format(" #{}", id(position));
    }
    text += ".\n";
  }
  return text;
}

std::string DecidedInWords(const History& history, const Report& report) {
  std::vector<uint32_t> all(history.operations.size());
  std::iota(all.begin(), all.end(), 0);
  return DecidedInWords(history, all, report.decided_until);
}

std::string DecidedInWords(const History& history, Part part, Time until) {
  return DecidedInWords(history, part, until, [&](Time time) {
    return fmt::format("time {}", history.ToldOf(time));
  });
}

std::string DecidedInWords(const History& history, Part part, Time until,
                           const PositionText& position) {
  size_t called = 0;
  size_t returned = 0;
  for (const uint32_t index : part) {
    called += history.operations[index].called_at < until ? 1 : 0;
    returned += history.operations[index].returned_at < until ? 1 : 0;
  }
  if (called == 0) return "no prefix was verified";
  return fmt::format(
      "the history is linearizable until {}, when {} of {} had been "
      "called and {} had returned",
      position(until), called, Operations(part.size()), returned);
}

std::string InOneLine(const History& history, const Model& model,
                      const PartReport& report) {
  const uint32_t last = report.part[LastOf(history, report)];
  return fmt::format("cannot linearize process {}'s operation ({}): {}",
                     history.values.Text(history.operations[last].process),
                     DeedInWords(model, history, history.operations[last]),
                     ReasonOf(report.finding));
}

}  // namespace lin
