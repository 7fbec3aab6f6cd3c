#include "harness/backends/server/checks/http_history.h"

#include <fmt/format.h>

#include <charconv>

#include "harness/action/backend/history_budget.h"
#include "invariants/linearizability/check.h"
#include "invariants/linearizability/explain.h"
#include "invariants/linearizability/model.h"

namespace harness::server_sim {

size_t HttpHistory::Begin(const Call& call) {
  facts_.push_back({.call = call, .sent_ms = run_.now() / kMillisecond});
  lin::Operation& operation = operations_.emplace_back();
  operation.process = static_cast<lin::Value>(operations_.size());
  operation.key = static_cast<uint32_t>(call.key);
  operation.status = lin::Status::kUnknown;
  operation.called_at = ++time_;
  if (call.kind == Call::Kind::kDelete) {
    operation.verb = lin::Verb::kDelete;
  } else if (call.kind == Call::Kind::kDeleteEqual) {
    operation.verb = lin::Verb::kCompareAndSet;
    // No key ever has this operation's own value.
    operation.expected =
        last_seen_ == lin::kNil ? operation.process : last_seen_;
  } else if (call.writes()) {
    const bool swaps = call.kind == Call::Kind::kSwap;
    operation.verb = swaps ? lin::Verb::kCompareAndSet : lin::Verb::kWrite;
    operation.argument = operation.process;
    if (swaps) operation.expected = last_seen_;
  }
  return operations_.size();
}

std::string HttpHistory::ValueOf(size_t number) const {
  std::string value = fmt::format("{}-", number);
  const size_t bytes = facts_[number - 1].call.bytes;
  while (value.size() < bytes) value.append(value, 0, bytes - value.size());
  return value;
}

std::optional<std::string> HttpHistory::ExpectedBy(size_t number) const {
  const lin::Value expected = operations_[number - 1].expected;
  if (expected == lin::kNil) return std::nullopt;
  return ValueOf(static_cast<size_t>(expected));
}

size_t HttpHistory::WriterOf(std::string_view value) const {
  size_t number = 0;
  std::from_chars(value.data(), value.data() + value.size(), number);
  const bool exists = number != 0 && number <= facts_.size();
  return exists && value == ValueOf(number) ? number : 0;
}

std::optional<uint64_t> HttpHistory::KeyOf(std::string_view value) const {
  const size_t number = WriterOf(value);
  if (number == 0) return std::nullopt;
  return facts_[number - 1].call.key;
}

lin::Value HttpHistory::Decode(std::string_view body) {
  const size_t number = WriterOf(body);
  if (number == 0) {
    run_.events.Violate(kResponsesAreValid, "value",
                        "a read returned {} bytes that no client has written",
                        body.size());
    return lin::kNil;
  }
  facts_[number - 1].was_read = true;
  return static_cast<lin::Value>(number);
}

void HttpHistory::OnServed(size_t number, unsigned status,
                           std::string_view body) {
  lin::Operation& operation = operations_[number - 1];
  const bool reads = operation.verb == lin::Verb::kRead;
  operation.returned_at = ++time_;
  operation.status = status == 412 ? lin::Status::kFailed : lin::Status::kOk;
  if (status == 404) operation.result = lin::kNil;
  if (status == 200) operation.result = Decode(body);
  if (operation.key == kConditionalKey && status != 412)
    last_seen_ = reads ? operation.result : operation.argument;
}

void HttpHistory::OnEnded(size_t number, raft::NodeId at, unsigned status) {
  Facts& facts = facts_[number - 1];
  facts.call.at = at;
  facts.ended_ms = run_.now() / kMillisecond;
  facts.status = status;
}

// A value is called by the number of the request that wrote it.
void HttpHistory::Blame(size_t number) {
  const Facts& facts = facts_[number - 1];
  const lin::Operation& operation = operations_[number - 1];
  const auto value = [](lin::Value one) {
    return one == lin::kNil ? "no value" : fmt::format("value {}", one);
  };
  std::string text = fmt::format("request {}: {} /-/kv/{}", number,
                                 !facts.call.writes()   ? "GET"
                                 : facts.call.deletes() ? "DELETE"
                                                        : "PUT",
                                 facts.call.key);
  if (facts.call.writes() && !facts.call.deletes())
    text += " with " + value(operation.argument);
  if (facts.call.compares()) text += " if it has " + value(operation.expected);
  text += facts.status == 0 ? ", no response"
                            : fmt::format(", status {}", facts.status);
  if (facts.status == 200) text += " with " + value(operation.result);
  run_.timeline.requests_at_fault.push_back(
      {facts.sent_ms, facts.ended_ms, facts.call.at, std::move(text)});
}

bool HttpHistory::Check(uint64_t& checked) {
  lin::History history;
  for (size_t i = 0; i < operations_.size(); ++i) {
    const lin::Operation& operation = operations_[i];
    const Facts& facts = facts_[i];
    if (facts.refusal != 0 && facts.was_read && !run_.events.violated()) {
      run_.events.Violate(kResponsesAreValid, "refused_write",
                          "request {} to write key {} got status {}, but a "
                          "read returned its value",
                          i + 1, operation.key, facts.refusal);
      if (run_.events.violated()) Blame(i + 1);
    }
    // Without conditions, a write that nobody has read explains nothing.
    const bool may_matter =
        facts.was_read || (operation.key == kConditionalKey &&
                           operation.verb != lin::Verb::kRead);
    if (facts.refusal != 0 ||
        (operation.status == lin::Status::kUnknown && !may_matter))
      continue;
    history.operations.push_back(operation);
    while (history.keys.size() <= operation.key)
      history.keys.push_back(std::to_string(history.keys.size()));
  }
  if (!history.operations.empty()) ++checked;
  const lin::Model& model = *lin::FindModel("kv");
  const lin::Report report = CheckHistoryOfARun(history, model);
  if (const lin::PartReport* const part = report.First(lin::Verdict::kNot)) {
    const auto violate = [&] {
      run_.events.Violate("linearizability", "http", "{}",
                          lin::InOneLine(history, model, *part));
    };
    if (run_.events.During(violate) == nullptr) return true;
    for (const lin::Witness& witness : part->finding.conflict) {
      const size_t position = part->part[witness.position];
      Blame(static_cast<size_t>(history.operations[position].process));
    }
  }
  return report.verdict != lin::Verdict::kUndecided;
}

}  // namespace harness::server_sim
