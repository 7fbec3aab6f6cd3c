#include "harness/lin/history_page.h"

#include <algorithm>
#include <cstdint>
#include <nlohmann/json.hpp>
#include <unordered_map>
#include <vector>

#include "harness/lin/page.h"
#include "harness/lin/verdict.h"
#include "invariants/linearizability/explain.h"
#include "invariants/linearizability/explain/words.h"

namespace harness {
namespace {

using lin::Operation;
using nlohmann::json;

// What shape an operation has: 0 if it saw something, 1 if it changed
// something, 2 if both.
int KindOf(const lin::Model& model, const Operation& operation,
           const lin::Values& values) {
  switch (operation.verb) {
    case lin::Verb::kCompareAndSet:
    case lin::Verb::kDequeue:
      return 2;
    case lin::Verb::kTransaction:
      return model.is_pure(operation, values) ? 0 : 2;
    default:
      return model.is_pure(operation, values) ? 0 : 1;
  }
}

// What a report says of an operation.
struct Mark {
  json place = nullptr;  // In the order of its part, from 1 on.
  bool conflicts = false;
};

std::vector<Mark> MarksOf(const lin::History& history,
                          const lin::Report& report) {
  std::vector<Mark> marks(history.operations.size());
  for (const lin::PartReport& part : report.parts) {
    if (part.finding.verdict != lin::Verdict::kNot) {
      size_t place = 0;
      for (const uint32_t position : part.finding.order) {
        marks[part.part[position]].place = ++place;
      }
    }
    for (const lin::Witness& witness : part.finding.conflict) {
      marks[part.part[witness.position]].conflicts = true;
    }
  }
  return marks;
}

std::string ExplainConflicts(const lin::History& history,
                             const lin::Model& model,
                             const lin::Report& report) {
  std::string text;
  for (const lin::PartReport& part : report.parts) {
    if (part.finding.verdict != lin::Verdict::kNot) continue;
    text += lin::Explain(history, model, part);
  }
  return text;
}

// Replaces a mark of the page.
void Fill(std::string& page, std::string_view mark, std::string_view text) {
  const size_t place = page.find(mark);
  if (place != std::string::npos) page.replace(place, mark.size(), text);
}

// As a part of a page, in which `<` might end a script.
std::string Safe(const json& all) {
  std::string safe;
  for (const char c : all.dump(-1, ' ', true, json::error_handler_t::replace)) {
    if (c == '<') {
      safe += "\\u003c";
    } else {
      safe += c;
    }
  }
  return safe;
}

}  // namespace

std::string HistoryPage(std::string_view title, const lin::History& history,
                        const lin::Model& model, const lin::Report& report,
                        std::string_view nothing_to_check) {
  json all = {
      {"title", title}, {"verdict", NameOf(report.verdict)}, {"why", ""}};
  all["model"] = model.name;
  all["explanation"] = ExplainConflicts(history, model, report);
  if (!nothing_to_check.empty()) {
    all["verdict"] = NameOf(lin::Verdict::kUndecided);
    all["why"] = nothing_to_check;
  } else if (const auto* part = report.First(lin::Verdict::kNot)) {
    all["why"] = lin::InOneLine(history, model, *part);
  } else if (report.verdict == lin::Verdict::kUndecided) {
    all["why"] = lin::DecidedInWords(history, report);
  }
  const std::vector<Mark> marks = MarksOf(history, report);
  json& lanes = all["lanes"] = json::array();
  json& ids = all["ids"] = json::array();
  json& operations = all["operations"] = json::array();
  std::unordered_map<lin::Value, size_t> lane_of;  // Never iterated.
  // Times of files may be too large for a page: it counts from the first one.
  const lin::Time begin =
      history.operations.empty()
          ? 0
          : history.ToldOf(history.operations.front().called_at);
  lin::Time end = 0;
  const auto since_begin = [&](lin::Time time) {
    const lin::Time since = history.ToldOf(time) - begin;
    end = std::max(end, since);
    return since;
  };
  for (size_t i = 0; i < history.operations.size(); ++i) {
    const Operation& operation = history.operations[i];
    const auto [lane, is_new] =
        lane_of.try_emplace(operation.process, lanes.size());
    if (is_new) {
      lanes.push_back("process " + history.values.Text(operation.process));
    }
    const lin::Time called = since_begin(operation.called_at);
    json returned = nullptr;
    if (operation.returned_at != lin::kNever) {
      returned = since_begin(operation.returned_at);
    }
    ids.push_back(history.IdOf(i));
    std::string words = lin::DeedInWords(model, history, operation);
    if (history.keys.size() > 1) {
      words += " (" + history.keys[operation.key] + ")";
    }
    operations.push_back({lane->second, called, returned,
                          KindOf(model, operation, history.values),
                          operation.status == lin::Status::kFailed    ? 1
                          : operation.status == lin::Status::kUnknown ? 2
                                                                      : 0,
                          words, marks[i].place, marks[i].conflicts ? 1 : 0});
  }
  all["begin"] = std::to_string(begin);
  all["end"] = end;
  std::string page(HistoryPagePart("page.html"));
  Fill(page, "/*style*/", HistoryPagePart("page.css"));
  Fill(page, "/*script*/", HistoryPagePart("main.js"));
  // The last one, so that nothing in it is taken for a mark.
  Fill(page, "/*history*/", Safe(all));
  return page;
}

}  // namespace harness
