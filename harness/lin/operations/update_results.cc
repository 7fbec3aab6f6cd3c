#include <fmt/format.h>

#include <array>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include "harness/lin/calls/outcomes.h"
#include "harness/lin/formats/collections.h"
#include "harness/lin/formats/unicode.h"
#include "harness/lin/operations/choose_model.h"
#include "harness/lin/operations/results.h"
#include "harness/lin/operations/shape.h"

namespace harness {
namespace {

using lin::Verb;

constexpr const char* kCasAdvice = "pass --results cas=previous or cas=ignore";

class UpdateResolver {
 public:
  UpdateResolver(CallLog& log, const lin::Model& model, const Rules& rules)
      : log_(log), model_(&model), rules_(rules) {}

  raft::Result<const lin::Model*> Run() {
    KeepFailedSwaps();
    if (log_.echoes) FindResultsInValues();
    Summarize();
    for (Call& call : log_.calls) {
      if (Asks(log_.MeaningOf(call))) continue;
      if (auto done = ResolveNil(call); !done) {
        return std::unexpected(done.error());
      }
      if (!call.has_output || Resolve(call)) continue;
      const std::string& name = log_.functions[call.function];
      const std::string previous = fmt::format(
          "--results {}=previous if it is the value before the operation, ",
          name);
      return log_.BadCall(
          call, fmt::format(
                    "the result '{}' of this {} is not read, and may change "
                    "the verdict; pass {}--types WORD=ok (or fail, or unknown) "
                    "if it is a status, or --results {}=ignore",
                    Excerpt(log_.Spelling(call.result)), name,
                    ChecksPrevious() ? previous : "", name));
    }
    return model_;
  }

 private:
  // What the results of one function have in common.
  struct Summary {
    bool all_unset = true;  // The 0 or false of an unset member.
    bool all_zero = true;
    bool all_true = true;
    bool all_repeat = true;  // The argument.
    bool any = false;
    bool any_other_than_bit = false;
    bool any_success = false;  // OK or true.
    bool any_found = false;    // A refused cas returns a value of its own.
    uint64_t refusals = 0;     // Those with a result.
  };

  Verb VerbOf(const Call& call) const {
    return VerbIn(*model_, log_.MeaningOf(call));
  }
  bool Counts(const Call& call) const {
    return VerbOf(call) == Verb::kAdd && model_->kind != lin::Kind::kSet;
  }
  bool IsStore() const {
    return model_->kind == lin::Kind::kRegister ||
           model_->name == "extended-kv";
  }
  bool ChecksPrevious() const {
    return IsStore() || model_->kind == lin::Kind::kList;
  }
  // Of true, false, 1 and 0.
  std::optional<bool> Bit(lin::Value value) const {
    const std::string word = log_.Spelling(value);
    return word == "1" ? true : word == "0" ? false : TruthOf(word);
  }
  Summary& SummaryOf(const Call& call) {
    return summaries_[static_cast<size_t>(log_.MeaningOf(call))];
  }

  // Whether the result of a cas is its expected value, and its new value.
  std::pair<bool, bool> Repeats(const Call& call) {
    auto values = std::pair(call.argument, call.second);
    if (call.second == lin::kUnseen) {
      if (call.result == call.argument) return {true, true};
      values = BothOf(log_.values, call.argument).value_or(values);
    }
    return {call.result == values.first, call.result == values.second};
  }

  void KeepFailedSwaps() {
    std::set<lin::Value> dropped;
    for (Call& call : log_.calls) {
      if (call.ended != Ended::kFailed || log_.IsEmpty(call.result) ||
          VerbOf(call) != Verb::kCompareAndSet) {
        continue;
      }
      const std::string_view mode = log_.ResultMode(call.function, rules_);
      // A result of its own is what it found, unless that is a filler.
      const bool has_found = call.has_output && Bit(call.result) != false &&
                             !call.expects_version && mode != "ignore" &&
                             Repeats(call) == std::pair(false, false);
      if (rules_.failed_cas_differs ||
          (has_found && (mode == "previous" || rules_.trusts_refused_cas))) {
        call.ended = Ended::kDiffered;
        call.may_be_filler = true;
      } else if (has_found) {
        dropped.insert(call.result);
      }
    }
    const size_t count = dropped.size();
    if (count == 0) return;
    log_.guess = kCasAdvice;
    // A result that nothing writes is a message.
    for (const Call& call : log_.calls) {
      EraseWritten(log_.values, call.argument, dropped);
      dropped.erase(call.second);
    }
    log_.drops_found = dropped.size() < count;
  }

  // The value of a return event repeats the call, or else is its result.
  void FindResultsInValues() {
    const auto is_said = [&](const Call& call) {
      return call.is_complete() && !call.has_output && !call.tells_version &&
             call.result != lin::kUnseen &&
             !IsBlank(Datum::From(log_.values, call.result));
    };
    unsigned returning = 0;
    bool is_nil_usual = false;
    for (Call& call : log_.calls) {
      const Function function = log_.MeaningOf(call);
      is_nil_usual |= call.result == lin::kNil && call.ended == Ended::kOk &&
                      !Asks(function);
      if (Asks(function) || call.result == call.argument || !is_said(call)) {
        continue;
      }
      const Datum word = Datum::From(log_.values, call.result);
      const auto outcome = OutcomeOf(word, log_.values, rules_);
      const bool lacks_argument =
          call.argument == lin::kUnseen || call.argument == lin::kNil;
      const Verb verb = VerbOf(call);
      const bool takes_none = verb == Verb::kDelete || verb == Verb::kAcquire ||
                              verb == Verb::kRelease || Counts(call);
      if (call.ended == Ended::kDiffered) {
        // A refused cas may return the value that it found.
        const bool is_word =
            IsNullWord(word) || outcome || FindOutcomeInMessage(word.Word());
        call.may_be_filler |= call.result == 0;
        call.has_output =
            !call.expects_version && call.result != call.second &&
            !lin::Values::IsList(call.result) &&
            (call.second != lin::kUnseen ||
             !BothOf(log_.values, call.result)) &&
            (!is_word || log_.ResultMode(call.function, rules_) == "previous");
        log_.checks_results |= call.has_output;
      } else if (outcome && (takes_none || !lacks_argument) &&
                 outcome != OutcomeWord::kInvoke &&
                 outcome <= OutcomeWord::kUnknown) {
        if (outcome == OutcomeWord::kFail) call.ended = Ended::kFailed;
        if (outcome == OutcomeWord::kUnknown) call.ended = Ended::kUnknown;
        call.result = lin::kUnseen;
        call.is_confirmed = true;
      } else if (verb == Verb::kCompareAndSet) {
        call.has_output = call.result != call.second &&
                          !BothOf(log_.values, call.result).has_value();
      } else if (const auto mode = log_.ResultMode(call.function, rules_);
                 takes_none || (!mode.empty() && !mode.starts_with("nil-"))) {
        returning |= BitOf(function);
      } else {
        call.has_output =
            !lacks_argument && TruthOf(log_.Spelling(call.result));
      }
    }
    for (Call& call : log_.calls) {
      if (call.ended == Ended::kDiffered && call.result == lin::kNil &&
          !call.has_output && !is_nil_usual && !call.expects_version) {
        call.has_output = call.may_be_filler = true;
      }
      if ((returning & BitOf(log_.MeaningOf(call))) == 0) continue;
      call.has_output = call.has_output || is_said(call);
    }
  }

  void Summarize() {
    for (const Call& call : log_.calls) {
      SummaryOf(call).any_success |= call.has_ok_output;
      if (call.ended == Ended::kDiffered && call.has_output) {
        ++SummaryOf(call).refusals;
        SummaryOf(call).any_found =
            SummaryOf(call).any_found ||
            (call.result != lin::kNil && call.result != 0 &&
             !TruthOf(log_.Spelling(call.result)) &&
             Repeats(call) == std::pair(false, false));
      }
      if (Asks(log_.MeaningOf(call)) || !call.has_output ||
          call.ended != Ended::kOk) {
        continue;
      }
      Summary& summary = SummaryOf(call);
      const std::string word = log_.Spelling(call.result);
      summary.any = true;
      summary.any_success |= TruthOf(word) == true;
      summary.all_unset &= call.may_be_unset && Bit(call.result) == false;
      summary.all_zero &= word == "0";
      summary.all_true &= TruthOf(word) == true;
      summary.all_repeat &=
          call.result == call.argument || call.result == call.second;
      summary.any_other_than_bit |= !Bit(call.result).has_value();
    }
  }

  static bool Drop(Call& call) {
    call.result = lin::kUnseen;
    call.has_output = call.tells_previous = false;
    return true;
  }
  static bool End(Call& call, Ended ended) {
    call.ended = ended;
    return Drop(call);
  }
  // Drops a result that is taken for a status, which --strict refuses.
  bool Guess(Call& call, Ended ended) {
    if (log_.guess.empty()) {
      log_.guess = fmt::format(
          "pass {} if that result is a status, or else --results {}=ignore",
          OptionWith("--types", log_.Spelling(call.result) + "=TYPE"),
          log_.functions[call.function]);
    }
    return End(call, ended);
  }

  raft::Result<void> ResolveNil(Call& call) {
    const Summary& summary = SummaryOf(call);
    const bool is_omitted =
        summary.any_success && !call.has_output && !call.has_ok_output &&
        (log_.IsEmpty(call.result) || call.result == call.argument);
    if ((!call.has_nil_output && !is_omitted) || call.ended != Ended::kOk)
      return {};
    // A request may succeed without getting the lock or swapping the value.
    const bool may_refuse =
        summary.any && (VerbOf(call) == Verb::kAcquire ||
                        VerbOf(call) == Verb::kCompareAndSet);
    if (call.is_confirmed && !may_refuse) return {};
    const std::string_view mode = log_.ResultMode(call.function, rules_);
    if (mode.empty() ? !summary.any_success : !mode.starts_with("nil-"))
      return {};
    return ResolveMissing(log_, rules_, "result", call);
  }

  // Returns false if the result has no known meaning.
  bool Resolve(Call& call) {
    if (!call.is_complete()) return Drop(call);
    std::string_view mode = log_.ResultMode(call.function, rules_);
    if (mode.starts_with("nil-")) mode = {};
    if (mode == "ignore") {
      log_.Note(fmt::format("the results of {} are ignored",
                            log_.functions[call.function]));
      return Drop(call);
    }
    if (log_.MeaningOf(call) == Function::kTransaction) {
      return lin::Values::IsList(call.result) ||
             call.result == log_.values.EmptyList();
    }
    if (Counts(call)) return ResolveCount(call, mode);
    const Verb verb = VerbOf(call);
    if ((mode == "previous" || call.tells_previous) && ChecksPrevious()) {
      if (IsNullWord(Datum::From(log_.values, call.result))) {
        call.result = lin::kNil;
      }
      call.tells_previous = true;
      return true;
    }
    if (call.tells_previous) return false;
    if (verb == Verb::kCompareAndSet) return ResolveSwap(call);
    if (verb == Verb::kDelete) return ResolveDelete(call);
    const Summary& summary = SummaryOf(call);
    const auto bit = Bit(call.result);
    if (verb == Verb::kAcquire || verb == Verb::kRelease) {
      if (summary.all_repeat) return Drop(call);
      if (summary.all_unset && summary.all_zero) return Guess(call, call.ended);
      if (summary.any_other_than_bit || summary.all_zero) return false;
      if (bit == true) return Drop(call);
      // 0 is a success in C.
      return log_.Spelling(call.result) == "0" ? Guess(call, Ended::kFailed)
                                               : End(call, Ended::kFailed);
    }
    if (model_->kind == lin::Kind::kSet) {
      if (summary.all_repeat && summary.any_other_than_bit) return Drop(call);
      if (summary.all_unset) return Guess(call, call.ended);
      if (!bit) return false;
      call.result = *bit ? 1 : 0;
      call.tells_previous = log_.checks_results = true;
      return true;
    }
    if (summary.all_repeat) return Drop(call);
    if (summary.all_zero || summary.all_unset) return Guess(call, call.ended);
    return ResolveFlag(call);
  }

  // A full queue refuses an element. Of other updates, false may be a timeout.
  bool ResolveFlag(Call& call) {
    const auto truth = TruthOf(log_.Spelling(call.result));
    if (!truth || *truth) return truth.has_value() && Drop(call);
    return Guess(call, VerbOf(call) == Verb::kEnqueue ? Ended::kFailed
                                                      : Ended::kUnknown);
  }

  bool ResolveCount(Call& call, std::string_view mode) {
    if (IsNullWord(Datum::From(log_.values, call.result))) return Drop(call);
    const lin::Value count = NumberInText(log_.values, call.result);
    if (!lin::Values::IsInteger(count)) return ResolveFlag(call);
    log_.checks_results = true;
    if (mode == "previous" || call.tells_previous) {
      call.result = count;
      call.tells_previous = true;
      return true;
    }
    if (mode.empty() && SummaryOf(call).all_unset) return false;
    log_.guessed_counts |= mode.empty();
    lin::Value amount = NumberInText(log_.values, call.argument);
    if (!lin::Values::IsInteger(amount)) amount = 1;
    const bool subtracts = log_.MeaningOf(call) == Function::kDecrement;
    call.result = subtracts ? count + amount : count - amount;
    call.tells_previous = true;
    return lin::Values::IsInteger(call.result);
  }

  bool ResolveSwap(Call& call) {
    const auto truth = TruthOf(log_.Spelling(call.result));
    if (truth == true) return Drop(call);
    if (truth == false) return End(call, Ended::kDiffered);
    const bool is_unset = call.may_be_unset && call.result == 0;
    const auto [returns_expected, returns_new] = Repeats(call);
    const bool repeats = returns_expected || returns_new;
    if (call.ended == Ended::kDiffered) {
      if (call.expects_version || (returns_expected && returns_new)) {
        return Drop(call);
      }
      const Summary& summary = SummaryOf(call);
      call.tells_previous =  // The value that it found.
          rules_.trusts_refused_cas ||
          (!is_unset && !call.may_be_filler && (!repeats || summary.any_found));
      if (call.tells_previous) return true;
      // So many refusals without a value of their own show a convention.
      constexpr uint64_t kRefusalsMin = 3;
      log_.drops_found |=
          summary.any_found || (!is_unset && summary.refusals < kRefusalsMin);
      if (log_.guess.empty()) log_.guess = kCasAdvice;
      return Drop(call);
    }
    if (call.is_confirmed) return (repeats || is_unset) && Drop(call);
    // A cas that returns its new value has succeeded, unless that is a status.
    return returns_new && SummaryOf(call).any_other_than_bit && Drop(call);
  }

  bool ResolveDelete(Call& call) {
    const Summary& deletes = SummaryOf(call);
    const Summary& writes = summaries_[static_cast<size_t>(Function::kWrite)];
    // Where writes return true as well, it only means success.
    if (deletes.all_unset ||
        (deletes.all_true && writes.any && writes.all_true)) {
      return Guess(call, call.ended);
    }
    if (deletes.any_other_than_bit || !IsStore() || rules_.initial ||
        log_.initial) {
      return false;
    }
    call.second = Bit(call.result) == true ? 1 : 0;
    log_.checks_results = true;
    model_ = lin::FindModel("extended-kv");
    Drop(call);
    call.tells_existence = true;
    return true;
  }

  CallLog& log_;
  const lin::Model* model_;
  const Rules& rules_;
  std::array<Summary, kFunctions> summaries_;
};

}  // namespace

raft::Result<const lin::Model*> ResolveUpdates(CallLog& log,
                                               const lin::Model& model,
                                               const Rules& rules) {
  return UpdateResolver(log, model, rules).Run();
}

}  // namespace harness
