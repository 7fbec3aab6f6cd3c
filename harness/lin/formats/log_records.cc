#include "harness/lin/formats/log_records.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <optional>

#include "harness/lin/formats/edn_parser.h"

namespace harness {
namespace {

constexpr std::string_view kBlanks = " \t";

// A line of an operation, taken apart.
struct Parts {
  std::string_view process;
  std::string_view type;
  std::string_view rest;  // From the function on.
  bool logged = false;    // A logger stands before it.
};

bool IsProcess(std::string_view word) {
  if (word.starts_with(':')) return word.size() > 1;
  return !word.empty() &&
         word.find_first_not_of("0123456789", word[0] == '-') ==
             std::string_view::npos;
}

std::optional<Parts> TakeApart(std::string_view line) {
  constexpr auto kTypes =
      std::to_array<std::string_view>({":invoke", ":ok", ":fail", ":info"});
  for (size_t colon = line.find(':'); colon != std::string_view::npos;
       colon = line.find(':', colon + 1)) {
    if (colon == 0 || kBlanks.find(line[colon - 1]) == std::string_view::npos) {
      continue;
    }
    const size_t end =
        std::min(line.find_first_of(kBlanks, colon), line.size());
    const std::string_view type = line.substr(colon, end - colon);
    if (std::find(kTypes.begin(), kTypes.end(), type) == kTypes.end()) continue;
    std::string_view before = line.substr(0, colon);
    before = before.substr(0, before.find_last_not_of(kBlanks) + 1);
    const size_t blank = before.find_last_of(kBlanks);
    const size_t begin = blank == std::string_view::npos ? 0 : blank + 1;
    const std::string_view process = before.substr(begin);
    if (!IsProcess(process)) return std::nullopt;
    // In a log, words before it are not its own.
    const std::string_view head = before.substr(0, begin);
    const bool logged =
        head.contains("jepsen.util") || head.contains("jepsen.print");
    if (!logged && head.find_first_not_of(kBlanks) != std::string_view::npos) {
      return std::nullopt;
    }
    const size_t rest =
        std::min(line.find_first_not_of(kBlanks, end), line.size());
    return Parts{process, type, line.substr(rest), logged};
  }
  return std::nullopt;
}

}  // namespace

raft::Result<bool> LogRecords::Next(Record& record) {
  record.fields.clear();
  std::optional<Parts> parts;
  const auto remember = [&](const char* place, size_t line) {
    SetRestart(place, line);
    passed_over_before_ = passed_over_;
    logged_before_ = logged_;
  };
  remember(lines_.place(), lines_.number() + 1);
  while (!parts) {
    if (!lines_.Next()) return false;
    remember(lines_.line().data(), lines_.number());
    parts = TakeApart(lines_.line());
    // An analysis at the end of a log quotes operations, without a logger.
    if (parts && logged_ && !parts->logged) parts.reset();
    passed_over_ += parts ? 0 : 1;
  }
  logged_ = parts->logged;
  record.line = lines_.number();
  EdnParser process(parts->process, values_);
  const auto who = process.Read();
  if (!who) return std::unexpected(who.error());
  record.fields.push_back({"process", *who});
  record.fields.push_back(
      {"type", {Datum::Kind::kWord, lin::kNil, parts->type}});
  EdnParser rest(parts->rest, values_, depth_max_);
  for (const std::string_view name : {"f", "value"}) {
    const auto more = rest.Blanks();
    if (more && !*more) break;
    const auto datum =
        more ? rest.Read() : raft::Result<Datum>(std::unexpected(more.error()));
    if (!datum) {
      // Of what failed, the text of an error may stand there.
      if (name == "value" &&
          (parts->type == ":info" || parts->type == ":fail")) {
        break;
      }
      return std::unexpected(datum.error());
    }
    Datum kept = *datum;
    if (kept.kind == Datum::Kind::kText) {
      kept = {kept.kind, kept.value, values_.NameOf(values_.Name(kept.text))};
    }
    record.fields.push_back({name, kept});
  }
  if (record.fields.size() == 2) return Bad("an operation needs a function");
  return true;
}

void LogRecords::Resume(std::string_view text) {
  lines_ = Lines(text, restart_line());
  passed_over_ = passed_over_before_;
  logged_ = logged_before_;
}

bool LooksLikeALog(std::string_view text) {
  Lines lines(text);
  while (lines.Next()) {
    const std::string_view line = lines.line();
    if (line.starts_with("INFO") ||
        line.find("\tINFO\t") != std::string_view::npos || TakeApart(line)) {
      return true;
    }
  }
  return false;
}

}  // namespace harness
