#include "harness/lin/report/history_page.h"

#include <algorithm>
#include <cstdint>
#include <nlohmann/json.hpp>
#include <string_view>
#include <unordered_map>
#include <utility>
#include <vector>

#include "harness/lin/formats/unicode.h"
#include "harness/lin/report/page.h"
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
  size_t part = 0;
};

std::vector<Mark> MarksOf(const lin::History& history,
                          const lin::Report& report) {
  std::vector<Mark> marks(history.operations.size());
  for (const lin::PartReport& part : report.parts) {
    size_t place = 0;
    for (const uint32_t position : part.finding.order) {
      Mark& mark = marks[part.part[position]];
      mark.place = ++place;
      mark.part = static_cast<size_t>(&part - report.parts.data());
    }
    for (const lin::Witness& witness : part.finding.conflict) {
      marks[part.part[witness.position]].conflicts = true;
    }
  }
  return marks;
}

// The keys, each with its verdict and the explanation of its conflicts.
json KeysOf(const Verdict& verdict) {
  const lin::History& history = verdict.loaded.history;
  json keys = json::array();
  for (const KeyVerdict& key : VerdictsByKey(verdict)) {
    const bool is_open = !verdict.nothing.empty();
    keys.push_back(
        {{"name", Excerpt(history.keys[key.key])},
         {"verdict", NameOf(is_open ? lin::Verdict::kUndecided : key.verdict)},
         {"explanation", ""}});
  }
  for (const lin::PartReport& part : verdict.report.parts) {
    if (part.finding.verdict != lin::Verdict::kNot) continue;
    keys[part.key]["explanation"].get_ref<std::string&>() +=
        ExplainPart(verdict, part);
  }
  return keys;
}

// Adds the lanes and the operations, in the layout that page/main.js describes.
void AddOperations(const Verdict& verdict, json& all) {
  const lin::History& history = verdict.loaded.history;
  const Positions& positions = verdict.loaded.positions;
  const std::vector<Mark> marks = MarksOf(history, verdict.report);
  // Times may be too large for JavaScript, and the page needs only their order.
  std::vector<lin::Time> times;
  for (const Operation& operation : history.operations) {
    times.push_back(operation.called_at);
    times.push_back(operation.returned_at);
  }
  std::ranges::sort(times);
  const auto rank = [&](lin::Time time) {
    return std::ranges::lower_bound(times, time) - times.begin();
  };
  json lanes = json::array();
  json operations = json::array();
  std::unordered_map<lin::Value, size_t> lane_of;  // Never iterated.
  for (size_t i = 0; i < history.operations.size(); ++i) {
    const Operation& operation = history.operations[i];
    const auto [lane, is_new] =
        lane_of.try_emplace(operation.process, lanes.size());
    if (is_new) {
      const lin::Values& values = history.values;
      lanes.push_back("process " +
                      Excerpt(values.IsText(operation.process)
                                  ? values.NameOf(operation.process)
                                  : values.Text(operation.process)));
    }
    const bool is_open = operation.returned_at == lin::kNever;
    operations.push_back(
        {history.IdOf(i), operation.key, lane->second,
         rank(operation.called_at),
         is_open ? json() : json(rank(operation.returned_at)),
         positions.Label(history, operation.called_at),
         is_open ? "" : positions.Label(history, operation.returned_at),
         KindOf(*verdict.model, operation, history.values),
         static_cast<int>(operation.status),
         Printable(lin::DeedInWords(*verdict.model, history, operation),
                   kWholeText),
         marks[i].place, marks[i].part, marks[i].conflicts ? 1 : 0});
  }
  all["lanes"] = std::move(lanes);
  all["operations"] = std::move(operations);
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

std::string HistoryPage(const Verdict& verdict) {
  const lin::Report& report = verdict.report;
  json all = {{"title", Printable(verdict.name, kWholeText)},
              {"verdict", NameOf(report.verdict)},
              {"why", ""},
              {"hint", HintOf(verdict)},
              {"model", verdict.model->name},
              {"keys", KeysOf(verdict)}};
  if (!verdict.nothing.empty()) {
    all["verdict"] = NameOf(lin::Verdict::kUndecided);
    all["why"] = verdict.nothing;
  } else if (const auto* part = report.First(lin::Verdict::kNot)) {
    all["why"] =
        Printable(lin::InOneLine(verdict.loaded.history, *verdict.model, *part),
                  kWholeText);
  } else if (report.verdict == lin::Verdict::kUndecided) {
    all["why"] = DecidedPrefix(verdict);
  }
  AddOperations(verdict, all);
  std::string page(HistoryPagePart("page.html"));
  Fill(page, "/*style*/", HistoryPagePart("page.css"));
  Fill(page, "/*layout*/", HistoryPagePart("layout.js"));
  Fill(page, "/*script*/", HistoryPagePart("main.js"));
  // The last one, so that nothing in it is taken for a mark.
  Fill(page, "/*history*/", Safe(all));
  return page;
}

}  // namespace harness
