#include "harness/lin/operations/assemble.h"

#include <fmt/format.h>

#include <algorithm>
#include <tuple>
#include <utility>

#include "harness/flags/plural.h"
#include "harness/lin/formats/collections.h"
#include "harness/lin/operations/choose_model.h"
#include "harness/lin/operations/deeds.h"
#include "harness/lin/operations/initial.h"
#include "harness/lin/operations/operation_maker.h"
#include "harness/lin/operations/results.h"
#include "harness/lin/operations/shape.h"
#include "harness/lin/operations/text_lists.h"
#include "harness/lin/operations/times.h"
#include "invariants/linearizability/model.h"
#include "invariants/linearizability/value_index.h"

namespace harness {
namespace {

using lin::Verb;

class Assembler {
 public:
  Assembler(CallLog log, const Rules& rules)
      : log_(std::move(log)), rules_(rules), keys_(64) {}

  raft::Result<Loaded> Run() {
    if (MakeTransactions(log_)) {
      log_.notes.push_back("reads and writes are treated as transactions");
    }
    for (const auto step : {&Assembler::FindFunctions, &Assembler::SortCalls,
                            &Assembler::TakeShape, &Assembler::ReadResults,
                            &Assembler::MakeOperations}) {
      if (auto ok = (this->*step)(); !ok) return std::unexpected(ok.error());
    }
    NoteErrors();
    if (auto done = CheckOptions(log_, rules_); !done) {
      return std::unexpected(done.error());
    }
    log_.calls = {};
    Untie(loaded_.history);
    loaded_.history.values = std::move(log_.values);
    loaded_.model = model_->name;
    static_cast<ReadFacts&>(loaded_) = std::move(log_);
    return std::move(loaded_);
  }

 private:
  raft::Result<void> FindFunctions() {
    for (size_t i = 0; i < log_.functions.size(); ++i) {
      if (log_.meanings[i]) continue;
      for (const Call& call : log_.calls) {
        if (call.function != i) continue;
        return log_.BadCall(call, UnknownFunctionText(log_.functions[i]));
      }
    }
    if (log_.function_2.empty()) return {};
    log_.Note(fmt::format("the function 2 is treated as {}; see --functions",
                          log_.function_2));
    for (const Call& call : log_.calls) {
      if (log_.functions[call.function] != log_.function_2) continue;
      for (const lin::Value value : {call.argument, call.second}) {
        if (value != 0 && !log_.IsEmpty(value)) return {};
      }
    }
    return log_.BadFile(
        "the function 2 never has a value; name the functions, such as "
        "--functions 0=get,1=put,2=delete");
  }

  // Until when its process cannot go on: after an outcome that it does not know
  // it can at once.
  static lin::Time BusyUntil(const Call& call) {
    return call.ended == Ended::kUnknown ? lin::kAlways : call.returned_at;
  }

  // In the order in which they were called.
  raft::Result<void> SortCalls() {
    const auto earlier = [](const Call& a, const Call& b) {
      if (a.called_at != b.called_at) return a.called_at < b.called_at;
      // Of two of one process what is over at once comes first.
      const lin::Time a_until = BusyUntil(a);
      const lin::Time b_until = BusyUntil(b);
      return std::tie(a_until, a.file, a.line, a.id) <
             std::tie(b_until, b.file, b.line, b.id);
    };
    if (!std::is_sorted(log_.calls.begin(), log_.calls.end(), earlier)) {
      std::sort(log_.calls.begin(), log_.calls.end(), earlier);
    }
    if (!log_.one_call_each) return {};
    lin::ValueIndex processes(64);
    std::vector<lin::Time> ends;  // Of the last call of each.
    for (const Call& call : log_.calls) {
      const uint32_t number = processes.Number(call.process);
      if (number == ends.size()) ends.push_back(lin::kAlways);
      if (ends[number] > call.called_at) {
        return log_.BadCall(
            call, fmt::format("process {} already has a pending operation",
                              log_.values.Text(call.process)));
      }
      ends[number] = std::max(ends[number], BusyUntil(call));
    }
    return {};
  }

  raft::Result<void> TakeShape() {
    bool has_pairs = false;
    Keys keys = Keys::kNone;
    if (rules_.independent.value_or(true)) {
      keys = FindKeys(log_, has_pairs);
    }
    // A version that nobody was told is nil, and no key.
    if (keys == Keys::kAll && !rules_.independent &&
        rules_.model == "versioned-register" && AreVersioned(log_, keys)) {
      keys = Keys::kNone;
    }
    if (rules_.independent.value_or(false)) {
      if (keys == Keys::kNone) keys = Keys::kAll;
    } else if (keys == Keys::kAll) {
      log_.Guess(
          "values are treated as [key value] pairs, as in jepsen.independent; "
          "use --no-independent to treat each pair as one value");
    } else if (has_pairs && !rules_.independent && keys == Keys::kNone) {
      log_.Guess(
          "each pair is treated as one value; use --independent to treat pairs "
          "as [key value]");
    }
    if (keys != Keys::kNone) {
      for (Call& call : log_.calls) {
        const Function function = log_.MeaningOf(call);
        if (TakeKey(log_.values, function, keys, call)) continue;
        return log_.BadCall(call, "the value is not a [key value] pair");
      }
    }
    if (!rules_.model.empty()) {
      versions_ = rules_.model == "versioned-register" && log_.echoes;
    } else if (AreVersioned(log_, keys)) {
      versions_ = true;
      log_.Guess(
          "values are treated as [version value] pairs; use --model to "
          "override this");
    }
    return {};
  }

  // Also finds the model, on which the meaning of results depends.
  raft::Result<void> ReadResults() {
    initial_ = Initial::Choose(log_, rules_);
    const bool is_free_form =
        log_.format != kLinOps && log_.format != kEtcdOperations;
    JudgeUnreadFields(log_);
    for (const FieldUse& use : log_.fields.uses()) {
      if (!use.refusal.empty()) return Bad(use.refusal);
    }
    if (log_.format != kEtcdOperations) {
      auto done = ResolveFlags(log_, rules_);
      if (done) done = ResolveReads(log_, rules_, initial_);
      if (!done) return done;
    }
    for (Call& call : log_.calls) {
      const Function function = log_.MeaningOf(call);
      if (Asks(function) && initial_.IsAbsent(call.result)) {
        call.result = lin::kNil;
      }
      // One column has what a transaction asks for and what it reads.
      if (function == Function::kTransaction && is_free_form && !log_.echoes &&
          !call.has_output) {
        call.result = call.argument;
      }
    }
    if (!is_free_form) return FindModel(false);
    const auto has_versions = ResolveVersions(log_);
    if (!has_versions) return std::unexpected(has_versions.error());
    if (auto done = FindModel(*has_versions); !done) return done;
    const auto model = ResolveUpdates(log_, *model_, rules_);
    if (!model) return std::unexpected(model.error());
    model_ = *model;
    return {};
  }

  // An error that is none would turn completed operations into unknown ones.
  void NoteErrors() {
    if (log_.has_false_ok) {
      log_.Guess(
          "a false 'ok' means an unknown outcome, as with --ok-if NAME=true; "
          "use --fields exists=NAME if "
          "it means a missing value, or output=NAME if it is a lock's result");
    }
    if (log_.errors.empty()) return;
    const auto most = std::ranges::max_element(
        log_.errors, {}, [](const auto& error) { return error.second; });
    log_.notes.push_back(fmt::format(
        "an error means an unknown outcome, unless --types maps it; the most "
        "frequent is '{}' ({})",
        most->first, Plural(most->second, "operation")));
  }

  // By the option, the header, or what was called.
  raft::Result<void> FindModel(bool has_versioned_puts) {
    std::string name = !rules_.model.empty() ? rules_.model : log_.model;
    if (has_versioned_puts) {
      if (!name.empty() && name != "versioned-kv") {
        return log_.BadFile(
            fmt::format("the writes have versions, which the {} "
                        "model does not check; omit --model, or "
                        "name the field in --ignore-fields",
                        name));
      }
      name = "versioned-kv";
    }
    model_ = lin::FindModel(name);
    // What a transaction can do alone.
    const bool may_be_plain =
        name.empty() ||
        (model_ != nullptr && (model_->kind == lin::Kind::kRegister ||
                               model_->kind == lin::Kind::kList));
    if (may_be_plain && MakePlain(log_)) {
      log_.notes.push_back(
          "each transaction has one step and is treated as a plain operation");
    }
    if (name.empty()) name = ChooseModel(log_, versions_);
    model_ = lin::FindModel(name);
    if (model_ != nullptr) return {};
    return log_.BadFile(fmt::format("unknown model '{}'", name));
  }

  raft::Result<void> MakeOperations() {
    Initial initial = initial_;
    if (initial.is_set() && !HoldsValues()) {
      if (!IsEmpty(initial.value())) {
        return log_.BadFile(
            fmt::format("only register models take an initial "
                        "value, but the model is {}",
                        model_->name));
      }
      Rules rules = rules_;
      rules.initial.reset();
      log_.initial.reset();
      log_.values.CallNil("nil");
      initial = Initial::Choose(log_, rules);
    }
    const bool appends = model_->name == "multi-register" && HaveAppends(log_);
    const TextLists texts =
        model_->kind == lin::Kind::kList ? TextLists::Of(log_) : TextLists();
    OperationMaker maker(log_, *model_, rules_, initial, texts, versions_,
                         appends);
    const std::vector<lin::Value> drained = CountDrained();
    lin::History& history = loaded_.history;
    history.operations.reserve(log_.calls.size());
    history.ids.reserve(log_.calls.size());
    std::vector<lin::Operation> made;
    for (size_t i = 0; i < log_.calls.size(); ++i) {
      const Call& call = log_.calls[i];
      made.clear();
      const auto done = maker.Make(log_.MeaningOf(call), call, made);
      if (!done) return log_.BadCall(call, done.error().Text());
      if (made.empty()) continue;
      const uint32_t key = KeyOf(call.key);
      if (log_.MeaningOf(call) == Function::kDrain &&
          call.ended != Ended::kOk) {
        SpreadDrain(static_cast<size_t>(
                        std::max<lin::Value>(drained[DrainedKey(call)], 0)),
                    made);
      }
      for (lin::Operation& operation : made) {
        operation.key = key;
        history.operations.push_back(operation);
        history.ids.push_back(call.id);
      }
      log_.calls.GiveBack(i);
    }
    if (!drained.empty()) {
      log_.notes.push_back(
          "a drain counts as one dequeue per element that it may have removed");
    }
    if (history.keys.empty()) KeyOf(lin::kUnseen);
    loaded_.initial = initial.value();
    log_.lacks_reads |= maker.dropped_all_reads();
    loaded_.saw_nil = maker.saw_nil();
    return {};
  }

  bool HoldsValues() const {
    return model_->kind == lin::Kind::kRegister ||
           model_->name.starts_with("versioned-") ||
           model_->name == "multi-register";
  }

  // What others than registers hold at first.
  bool IsEmpty(lin::Value value) {
    const bool counts =
        model_->name == "counter" || model_->name == "extended-kv";
    return counts ? NumberInText(log_.values, value) == 0
                  : value == log_.values.EmptyList() ||
                        value == log_.values.Name("") ||
                        log_.values.Notation(value) == "#{}";
  }

  uint32_t KeyOf(lin::Value key) {
    if (model_->Knows(Verb::kTransaction)) key = lin::kUnseen;
    const uint32_t number = keys_.Number(key);
    if (number == loaded_.history.keys.size()) {
      loaded_.history.keys.push_back(
          key == lin::kUnseen ? "" : log_.values.Notation(key));
    }
    return number;
  }

  // By key, how many elements drains of unknown outcome may have taken: as many
  // as were put in and not seen to come out.
  std::vector<lin::Value> CountDrained() {
    std::vector<lin::Value> counts;
    if (!log_.Mentions(Function::kDrain)) return counts;
    for (const Call& call : log_.calls) {
      const size_t key = DrainedKey(call);
      if (key == counts.size()) counts.push_back(0);
      switch (log_.MeaningOf(call)) {
        case Function::kEnqueue:
        case Function::kPush:
        case Function::kInsert:
        case Function::kAdd:
          counts[key] += call.ended == Ended::kFailed ? 0 : 1;
          break;
        case Function::kDrain:
          if (call.ended == Ended::kOk && lin::Values::IsList(call.result)) {
            counts[key] -= static_cast<lin::Value>(
                log_.values.Elements(call.result).size());
          }
          break;
        default:
          counts[key] -= call.ended == Ended::kOk && TookOne(call) ? 1 : 0;
      }
    }
    return counts;
  }
  bool TookOne(const Call& dequeue) {
    return dequeue.result != lin::kNil && dequeue.result != lin::kUnseen &&
           !(log_.empty_text_is_initial &&
             dequeue.result == log_.values.Name(""));
  }
  size_t DrainedKey(const Call& call) { return drained_keys_.Number(call.key); }

  static void SpreadDrain(size_t count, std::vector<lin::Operation>& made) {
    lin::Operation dequeue = made[0];
    made.clear();
    for (size_t i = 0; i < count; ++i) {
      dequeue.expected = static_cast<lin::Value>(i);
      made.push_back(dequeue);
    }
  }

  CallLog log_;
  const Rules& rules_;
  bool versions_ = false;            // Values are [version value].
  const lin::Model* model_ = nullptr;
  Initial initial_;
  Loaded loaded_;
  lin::ValueIndex keys_;
  lin::ValueIndex drained_keys_{1};
};

}  // namespace

raft::Result<Loaded> Assemble(CallLog log, const Rules& rules) {
  return Assembler(std::move(log), rules).Run();
}

}  // namespace harness
