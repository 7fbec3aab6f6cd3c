// Judges each unread field by its values (docs/history-formats.md).
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <set>
#include <string>
#include <utility>

#include "harness/lin/calls/modifiers.h"
#include "harness/lin/calls/outcomes.h"
#include "harness/lin/formats/unicode.h"
#include "harness/lin/operations/results.h"

namespace harness {
namespace {

class FieldJudge {
 public:
  explicit FieldJudge(const CallLog& log) : log_(log) {
    for (const Call& call : log.calls) {
      const auto function = log.meanings[call.function];
      if (!function || !call.is_complete()) continue;
      ++rows_[static_cast<size_t>(*function)];
      has_values_ = has_values_ ||
                    (Asks(*function) &&
                     !(log.IsEmpty(call.result) && log.IsEmpty(call.argument)));
    }
  }

  bool has_reads() const { return RowsOf(kAsk) != 0; }

  bool IsHarmlessConstant(const FieldUse& use) const {
    const Role role = use.meaning.role;
    const auto value = std::ranges::max_element(use.values, {}, &Tally::rows);
    if (use.rows == 0 || value->rows != use.rows) return false;
    if (ListHas(" deleted removed ", Folded(use.name)) &&
        RowsOf(BitOf(Function::kDelete) | BitOf(Function::kRemove)) == 0) {
      return has_values_ && FlagOf(value->text) == false;
    }
    if ((use.meaning.names_result &&
         !(ListHas(" done written ", Folded(use.name)) &&
           FlagOf(value->text) == true)) ||
        (role >= Role::kValue && role < Role::kUnknown) ||
        (role == Role::kType && use.values.size() > 1) ||
        IsFailureMark(use.meaning, *value)) {
      return false;
    }
    // Go writes an unset result as false in every row.
    constexpr unsigned kMayRefuse =
        BitOf(Function::kCompareAndSet) | BitOf(Function::kAcquire) |
        BitOf(Function::kDelete) | BitOf(Function::kRemove);
    if (use.meaning.is_past && !use.meaning.is_negative &&
        FlagOf(value->text) == false && RowsOf(kMayRefuse) != 0) {
      return false;
    }
    if (use.rows != RowsOf(~0U)) {
      return role == Role::kNone && has_values_ &&
             (use.functions & ~kAsk) == 0 && use.rows == RowsOf(kAsk);
    }
    return value->on_calls || has_values_ ||
           (use.meaning.is_code && ReportsNoError(value->text)) ||
           (use.meaning.is_negative && FlagOf(value->text) == false) ||
           (RowsOf(kAsk) != 0 && RowsOf(~kAsk) != 0 && !MayBeRead(value->text));
  }

  // Adds each set of values that most operations have, but not all.
  void AddSuspects(const FieldUse& use, std::vector<Suspect>& suspects) const {
    const uint64_t rows = RowsOf(use.functions);
    const uint64_t blanks = rows - std::min(rows, use.rows);
    const auto add = [&](bool with_blanks, uint64_t bonus, auto is_usual) {
      std::set<std::string> usual;
      if (with_blanks) usual.insert("");
      uint64_t count = with_blanks ? blanks : 0;
      for (const Tally& value : use.values) {
        if (!is_usual(value) && !IsNeutral(use, value)) continue;
        usual.insert(value.text);
        count += value.rows;
      }
      if (usual.empty() || count >= rows || 2 * count + bonus <= rows) return;
      Suspect suspect = {{{use.name, usual}}, {}};
      if (!suspects.empty() && suspects.back().usual == suspect.usual) return;
      const bool with_first = usual.contains(use.values[0].text);
      for (size_t id = 0; id < use.has_any.size(); ++id) {
        suspect.has_usual.push_back(
            use.has_any[id] ? with_first && use.has_first[id] : with_blanks);
      }
      suspects.push_back(std::move(suspect));
    };
    uint64_t failures = 0;  // They are no votes against the usual value.
    const Tally* top = nullptr;
    for (const Tally& value : use.values) {
      if (ReportsFailure(value.text)) {
        failures += value.rows;
      } else if (top == nullptr || value.rows > top->rows) {
        top = &value;
      }
    }
    if (top == nullptr && use.rows == RowsOf(~0U) && use.rows > 0 &&
        !use.meaning.is_exempt) {
      suspects.push_back({{{use.name, {"200"}}}, {}});  // All have failed.
    }
    // A field that all writes have, and no read, is not blank in most rows.
    const uint64_t others = blanks > 0 || rows == 1 ? RowsOf(~0U) - rows : 0;
    const auto is_unset = [](const Tally& value) {
      return FlagOf(value.text) == false;
    };
    if (top != nullptr) {
      const bool is_flag = use.values.size() == 1 && TruthOf(top->text) == true;
      add(false, is_flag ? rows : failures,
          [&](const Tally& value) { return &value == top; });
    }
    // A blank, 0 or false wins a tie, and needs no majority in a status.
    const bool is_status = use.meaning.is_code || use.meaning.is_negative;
    const uint64_t bonus = is_status ? rows : failures + (rows > 1 ? 1 : 0);
    add(blanks + others > 0, others + bonus, is_unset);
  }

  // The options that resolve a refusal.
  std::string Advice(const FieldUse& use) const {
    const FieldName& name = use.meaning;
    const std::string field = Excerpt(use.name);
    bool has_failure = false;
    bool has_result = false;  // A value that is no outcome.
    bool may_be_status = name.is_success;
    std::string ok_if;
    for (const Tally& value : use.values) {
      may_be_status |=
          name.role == Role::kNone && !name.names_result && !FlagOf(value.text);
      if (IsSuccess(use, value) ||
          (name.is_success && TruthOf(value.text) == true)) {
        ok_if += OptionWith(" --ok-if", field + "=" + Excerpt(value.text));
      } else {
        (ReportsFailure(value.text) ? has_failure : has_result) = true;
      }
    }
    // Reads that have it beside their value show that it is no result.
    const bool is_error = name.is_code || name.is_negative ||
                          (has_failure && !has_result) ||
                          (may_be_status && !ok_if.empty() && has_values_ &&
                           (use.functions & kAsk) != 0);
    return fmt::format(
        " pass{}, or else {}",
        is_error && !ok_if.empty()
            ? ok_if + " if other values mean an unknown outcome"
        : is_error
            ? OptionWith(" --fields", "error=" + field) + " if it is an error"
            : OptionWith(" --fields", "output=" + field) + " if it is a result",
        OptionWith("--ignore-fields", field));
  }

 private:
  // The number of completed operations of the functions (BitOf).
  uint64_t RowsOf(unsigned functions) const {
    uint64_t rows = 0;
    for (size_t i = 0; i < rows_.size(); ++i) {
      if ((functions >> i & 1) != 0) rows += rows_[i];
    }
    return rows;
  }

  static bool ReportsFailure(std::string_view text) {
    return !MayReportAbsence(text) &&
           (SuggestsFailure(text) ||
            ListHas(" 408 409 429 500 502 503 504 ", text));
  }

  static bool ReportsSuccess(const Tally& value) {
    return value.text == "0" || ReportsNoError(value.text) ||
           FindOutcome(value.text) == OutcomeWord::kOk;
  }

  // Beside another success code, 0 means that there was no response.
  static bool IsSuccess(const FieldUse& use, const Tally& value) {
    if (value.text != "0") return ReportsSuccess(value);
    return std::ranges::count_if(use.values, ReportsSuccess) == 1;
  }

  // A success, a missing key, or a value that only follows from the function.
  bool IsNeutral(const FieldUse& use, const Tally& value) const {
    const auto outcome = FindOutcome(value.text);
    if (outcome == OutcomeWord::kAbsent || ReportsAbsence(value.text)) {
      return (value.functions & BitOf(Function::kWrite)) == 0;
    }
    constexpr uint64_t kRowsMin = 3;
    // Beside a success code, even the value of a whole function is a status.
    const bool is_status = use.meaning.is_code ||
                           (!use.meaning.is_metadata && !FlagOf(value.text) &&
                            std::ranges::any_of(use.values, ReportsSuccess));
    // 0 beside 1 may be false.
    const bool may_succeed =
        value.text != "0" ||
        (use.meaning.is_code &&
         std::ranges::count(use.values, "1", &Tally::text) == 0);
    return (may_succeed && IsSuccess(use, value)) ||
           (value.rows >= kRowsMin && value.rows == RowsOf(value.functions) &&
            !is_status && !ReportsFailure(value.text));
  }

  bool IsFailureMark(const FieldName& name, const Tally& value) const {
    const std::string& text = value.text;
    if (name.is_exempt) return false;
    const bool has_successes = value.on_calls || has_values_;
    const bool is_setting = name.may_be_setting && has_successes;
    if (name.is_code && IsDigits(text)) {
      if (text == "0" || (text.size() == 3 && text[0] == '2')) return false;
      // The failures of gRPC and HTTP.
      const bool is_known = text.size() == 1 ||
                            (text.size() == 2 && text <= "16") ||
                            (text.size() == 3 && text >= "400" && text < "600");
      return !is_setting || (is_known && !name.suggests_version);
    }
    if (IsDigits(text) && ReportsFailure(text)) {
      return !has_successes && !name.is_metadata && RowsOf(kAsk) != 0;
    }
    if (const auto flag = FlagOf(text)) {
      return !is_setting &&
             (name.has_result_word || name.is_success ||
              name.role != Role::kNone) &&
             *flag == name.is_negative;
    }
    // `leader-timeout` is a label if a call or a successful read has it.
    const std::string folded = Folded(text);
    const bool is_label =
        has_successes && !name.has_result_word && !name.is_code &&
        !FindOutcome(text) && folded != text &&
        (!folded.starts_with("err") ||
         (text.starts_with("error-") && !SuggestsFailure(text.substr(6)))) &&
        !folded.starts_with("connection") && !folded.starts_with("not");
    return SuggestsFailure(text) && !is_label;
  }

  // Whether a read could have returned the text.
  bool MayBeRead(const std::string& text) const {
    return std::ranges::any_of(log_.calls, [&](const Call& call) {
      return (MayCount(log_.meanings[call.function]) && IsDigits(text)) ||
             log_.Spelling(call.argument) == text;
    });
  }

  const CallLog& log_;
  std::array<uint64_t, kFunctions> rows_ = {};
  bool has_values_ = false;  // Some read has returned a value.
};

}  // namespace

void JudgeUnreadFields(CallLog& log) {
  if (log.fields.uses().empty()) return;
  const FieldJudge judge(log);
  for (FieldUse& use : log.fields.uses()) {
    const FieldName& name = use.meaning;
    if (use.values.size() == 1 && log.NameModel(use.name, use.values[0].text)) {
      use.is_unused = false;
    }
    if (use.is_unused) log.ListUnused(use.name);
    if (use.refusal.empty() && !use.is_general) use.refusal = use.flag_refusal;
    if (use.refusal.empty() && use.successes < log.completed_updates) {
      use.refusal = use.status_refusal;
    }
    const bool is_harmless = judge.IsHarmlessConstant(use);
    if ((is_harmless || use.refusal.empty()) &&
        IsModifier(use, judge.has_reads())) {
      use.refusal = fmt::format(
          "{} it may be an option of the request, which no model has. If it "
          "changes nothing, pass {}",
          use.modifier_refusal, OptionWith("--ignore-fields", use.name));
      continue;
    }
    if (is_harmless) {
      use.refusal.clear();
      use.unread_on = 0;
      continue;
    }
    if (use.refusal.ends_with(';')) use.refusal += judge.Advice(use);
    // Jepsen copies the fields of a call into its return. A full list of values
    // may have missed a call.
    const auto on_calls = static_cast<size_t>(
        std::ranges::count(use.values, true, &Tally::on_calls));
    const bool is_copied =
        log.notation == Notation::kEdn && on_calls > 0 &&
        (on_calls == use.values.size() || use.values.size() == kTalliesMax);
    // No node or connection has such a name.
    const bool is_exempt =
        name.is_exempt &&
        std::ranges::none_of(use.values, [](const Tally& value) {
          return ListHas(" timeout timedout error fail failed reset refused ",
                         Folded(value.text));
        });
    const bool is_free =
        name.role == Role::kNone || name.is_weak || log.format == kLinOps;
    // ResolveFlags judges the blanks of a success flag that is never false.
    const bool is_flag =
        name.is_success && use.set_on != 0 && use.values.size() == 1;
    if (is_free && !is_exempt && !is_copied && !is_flag) {
      judge.AddSuspects(use, log.suspects);
    }
    const bool repeats = std::ranges::any_of(
        use.values, [](const Tally& value) { return value.rows > 1; });
    if (name.may_be_key && use.values.size() > 1 &&
        (repeats || !name.is_metadata)) {
      log.possible_keys.push_back(use.name);
    }
  }
}

raft::Result<void> ResolveMissing(const CallLog& log, const Rules& rules,
                                  std::string_view what, Call& call) {
  const std::string_view mode = log.ResultMode(call.function, rules);
  if (mode == "nil-fails") call.ended = Ended::kFailed;
  if (mode == "nil-unknown") call.ended = Ended::kUnknown;
  if (mode.starts_with("nil-") || mode == "ignore") return {};
  return log.BadCall(
      call,
      fmt::format("the {1} of this {0} is nil or blank, but others report "
                  "success; pass --results {0}=nil-fails if it had no "
                  "effect, {0}=nil-unknown if it may have had one, or "
                  "{0}=ignore if it succeeded",
                  log.functions[call.function], what));
}

raft::Result<void> ResolveFlags(CallLog& log, const Rules& rules) {
  if (log.flag_fields > kFlagsMax) {
    return log.BadFile(fmt::format(
        "more than {} fields report success; name some in --ignore-fields",
        kFlagsMax));
  }
  for (const FieldUse& use : log.fields.uses()) {
    if (use.set_on == 0) continue;
    // Every cas may have been refused, so that none has the flag.
    const unsigned expected_on =
        use.meaning.role == Role::kDone ? BitOf(Function::kCompareAndSet) : 0;
    for (Call& call : log.calls) {
      const auto function = log.meanings[call.function];
      const unsigned functions =
          use.set_on | (call.has_output || call.is_confirmed ? 0 : expected_on);
      if ((call.flags & use.flag_bit) != 0 || call.ended != Ended::kOk ||
          !function || (functions & BitOf(*function)) == 0) {
        continue;
      }
      if (rules.ok_if.contains(use.name)) {
        call.ended = Ended::kUnknown;
        continue;
      }
      auto done = ResolveMissing(log, rules, "field '" + use.name + "'", call);
      if (!done) return done;
    }
  }
  return {};
}

raft::Result<void> CheckOptions(CallLog& log, const Rules& rules) {
  for (const auto& [name, values] : rules.ok_if) {
    if (log.fields.Has(name)) continue;
    return log.BadFile(fmt::format("no record has the field '{}'", name));
  }
  if (!rules.strict) return {};
  std::vector<std::string> unread = log.unused_fields;
  std::erase_if(unread, [&](auto& name) { return rules.Ignores(name); });
  if (!unread.empty()) {
    return log.BadFile(
        "--strict refuses unread fields; map them with --fields or --ok-if, "
        "or pass " +
        OptionWith("--ignore-fields", fmt::to_string(fmt::join(unread, ","))));
  }
  if (log.guessed_counts) log.guess = "pass --results new or previous";
  if (log.guess.empty()) return {};
  return log.BadFile("--strict refuses to guess: " + log.guess);
}

}  // namespace harness
