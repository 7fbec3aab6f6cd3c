#include <string>

#include "harness/lin/report/verdict.h"
#include "invariants/linearizability/cut.h"
#include "invariants/linearizability/explain.h"

namespace harness {
namespace {

using Json = nlohmann::ordered_json;

// Null for a history of one object without a name.
Json KeyOf(const lin::History& history, uint32_t key) {
  return history.keys[key].empty() ? Json(nullptr) : Json(history.keys[key]);
}

Json IdsOf(const lin::History& history, const lin::PartReport& part) {
  Json ids = Json::array();
  for (const uint32_t position : part.finding.order) {
    ids.push_back(history.IdOf(part.part[position]));
  }
  return ids;
}

Json ConflictOf(const lin::History& history, const lin::PartReport& part) {
  Json ids = Json::array();
  for (const lin::Witness& witness : part.finding.conflict) {
    ids.push_back(history.IdOf(part.part[witness.position]));
  }
  return ids;
}

Json WrongOrOpen(const Verdict& verdict, const lin::PartReport& part) {
  const lin::History& history = verdict.loaded.history;
  Json json = {{"key", KeyOf(history, part.key)},
               {"verdict", NameOf(part.finding.verdict)},
               {"engine", part.engine}};
  if (part.finding.verdict == lin::Verdict::kNot) {
    json["conflict"] = ConflictOf(history, part);
    json["fewer_may_do"] = part.finding.fewer_may_do;
    json["why"] = lin::InOneLine(history, *verdict.model, part);
  } else {
    json["decided"] =
        lin::CountCalled(history, part.part, part.finding.decided_until);
    json["of"] = part.part.size();
  }
  return json;
}

Json LeftOutOf(const LeftOut& left_out) {
  return {{"failed", left_out.failed},
          {"say_nothing", left_out.silent},
          {"of_no_client", left_out.of_others},
          {"lines", left_out.lines}};
}

}  // namespace

Json InJson(const Verdict& verdict, bool orders) {
  const Loaded& loaded = verdict.loaded;
  const lin::History& history = loaded.history;
  const lin::Report& report = verdict.report;
  const bool nothing = !verdict.nothing.empty();
  Json json = {
      {"file", verdict.name},
      {"verdict", NameOf(nothing ? lin::Verdict::kUndecided : report.verdict)},
      {"model", loaded.model},
      {"operations", history.operations.size()},
      {"parts", report.parts.size()},
      {"engines", EnginesOf(report)},
      {"seconds", verdict.seconds},
      {"left_out", LeftOutOf(loaded.left_out)},
      {"unused_fields", loaded.unused_fields},
      {"notes", loaded.notes}};
  if (nothing) {
    json["why"] = verdict.nothing;
    return json;
  }
  const std::string hint = HintOf(verdict);
  if (!hint.empty()) json["hint"] = hint;
  if (!verdict.passes_with.empty()) json["passes_with"] = verdict.passes_with;
  json["keys"] = Json::array();
  for (const KeyVerdict& key : VerdictsByKey(verdict)) {
    json["keys"].push_back({{"key", KeyOf(history, key.key)},
                            {"verdict", NameOf(key.verdict)},
                            {"operations", key.operations},
                            {"engines", key.engines}});
  }
  if (report.verdict == lin::Verdict::kUndecided) {
    const size_t count = report.CountDecided(history);
    json["linearizable_prefix"] = {{"operations", count}, {"until", nullptr}};
    if (count > 0) {
      json["linearizable_prefix"]["until"] =
          history.ToldOf(report.decided_until);
      json["linearizable_prefix"]["until_text"] =
          loaded.positions.Text(history, report.decided_until);
    }
  }
  for (const lin::PartReport& part : report.parts) {
    if (part.finding.verdict == lin::Verdict::kLinearizable) continue;
    json["wrong_or_open"].push_back(WrongOrOpen(verdict, part));
  }
  if (orders) {
    json["orders"] = Json::array();
    for (const lin::PartReport& part : report.parts) {
      json["orders"].push_back(IdsOf(history, part));
    }
  }
  return json;
}

}  // namespace harness
