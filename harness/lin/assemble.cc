#include "harness/lin/assemble.h"

#include <fmt/format.h>

#include <algorithm>
#include <tuple>
#include <utility>

#include "harness/lin/choose_model.h"
#include "harness/lin/deeds.h"
#include "harness/lin/initial.h"
#include "harness/lin/operation_maker.h"
#include "harness/lin/shape.h"
#include "harness/lin/text_lists.h"
#include "harness/lin/times.h"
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
    if (auto done = FindFunctions(); !done) {
      return std::unexpected(done.error());
    }
    if (auto done = SortCalls(); !done) return std::unexpected(done.error());
    if (auto done = TakeShape(); !done) return std::unexpected(done.error());
    if (auto done = FindModel(); !done) return std::unexpected(done.error());
    if (auto done = MakeOperations(); !done) {
      return std::unexpected(done.error());
    }
    if (log_.fraction_digits > 0) {
      log_.notes.push_back(fmt::format(
          "times are printed multiplied by 10^{}, so that they are integers",
          log_.fraction_digits));
    }
    Untie(loaded_.history);
    loaded_.history.values = std::move(log_.values);
    loaded_.model = model_->name;
    loaded_.left_out = log_.left_out;
    loaded_.unused_fields = std::move(log_.unused_fields);
    loaded_.notes = std::move(log_.notes);
    return std::move(loaded_);
  }

 private:
  std::unexpected<raft::Error> BadCall(const Call& call,
                                       std::string_view reason) const {
    return BadLine(log_.files[call.file], call.line, reason);
  }

  raft::Result<void> FindFunctions() {
    for (size_t i = 0; i < log_.functions.size(); ++i) {
      const auto function = log_.meanings[i];
      functions_.push_back(function.value_or(Function::kRead));
      if (function) continue;
      for (const Call& call : log_.calls) {
        if (call.function != i) continue;
        return BadCall(call,
                       fmt::format("unknown function '{}'", log_.functions[i]));
      }
    }
    return {};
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
        return BadCall(call,
                       fmt::format("process {} already has a pending operation",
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
      keys = FindKeys(log_, functions_, has_pairs);
    }
    // A version that nobody was told is nil, and no key.
    if (keys == Keys::kAll && !rules_.independent &&
        rules_.model == "versioned-register" &&
        AreVersioned(log_, functions_, keys)) {
      keys = Keys::kNone;
    }
    if (rules_.independent.value_or(false)) {
      if (keys == Keys::kNone) keys = Keys::kAll;
    } else if (keys == Keys::kAll) {
      log_.notes.push_back(
          "values are treated as [key value] pairs, as in jepsen.independent; "
          "use --no-independent to treat each pair as one value");
    } else if (has_pairs && !rules_.independent && keys == Keys::kNone) {
      log_.notes.push_back(
          "each pair is treated as one value; use --independent to treat pairs "
          "as [key value]");
    }
    if (keys != Keys::kNone) {
      for (Call& call : log_.calls) {
        const Function function = functions_[call.function];
        if (TakeKey(log_.values, function, keys, call)) continue;
        return BadCall(call, "the value is not a [key value] pair");
      }
    }
    if (!rules_.model.empty()) {
      versions_ = rules_.model == "versioned-register" && log_.echoes;
    } else if (AreVersioned(log_, functions_, keys)) {
      versions_ = true;
      log_.notes.push_back(
          "values are treated as [version value] pairs; use --model to "
          "override this");
    }
    return {};
  }

  // By the option, the header, or what was called.
  raft::Result<void> FindModel() {
    std::string name = !rules_.model.empty() ? rules_.model : log_.model;
    model_ = lin::FindModel(name);
    // What a transaction can do alone.
    const bool may_be_plain =
        name.empty() ||
        (model_ != nullptr && (model_->kind == lin::Kind::kRegister ||
                               model_->kind == lin::Kind::kList));
    if (may_be_plain && MakePlain(log_, functions_)) {
      log_.notes.push_back(
          "each transaction has one step and is treated as a plain operation");
    }
    if (name.empty()) name = ChooseModel(log_, functions_, versions_);
    model_ = lin::FindModel(name);
    if (model_ != nullptr) return {};
    return BadLine(log_.files.empty() ? "" : log_.files[0], 1,
                   fmt::format("unknown model '{}'", name));
  }

  raft::Result<void> MakeOperations() {
    Initial initial = Initial::Choose(log_, rules_.initial);
    if (initial.is_set() && !HoldsValues()) {
      if (!IsEmpty(initial.value())) {
        return BadLine(log_.files.empty() ? "" : log_.files[0], 1,
                       fmt::format("only register models take an initial "
                                   "value, but the model is {}",
                                   model_->name));
      }
      initial = Initial();
    }
    const bool appends =
        model_->name == "multi-register" && HaveAppends(log_, functions_);
    const TextLists texts = model_->kind == lin::Kind::kList
                                ? TextLists::Of(log_, functions_)
                                : TextLists();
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
      const auto done = maker.Make(functions_[call.function], call, made);
      if (!done) return BadCall(call, done.error().Text());
      if (made.empty()) continue;
      const uint32_t key = KeyOf(call.key);
      if (functions_[call.function] == Function::kDrain &&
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
    loaded_.saw_nil = maker.saw_nil();
    return {};
  }

  bool HoldsValues() const {
    return model_->kind == lin::Kind::kRegister ||
           model_->name == "versioned-register" ||
           model_->name == "multi-register";
  }

  // What others than registers hold at first.
  bool IsEmpty(lin::Value value) {
    return model_->name == "counter" ? value == 0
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
    if (std::find(functions_.begin(), functions_.end(), Function::kDrain) ==
        functions_.end()) {
      return counts;
    }
    for (const Call& call : log_.calls) {
      const size_t key = DrainedKey(call);
      if (key == counts.size()) counts.push_back(0);
      switch (functions_[call.function]) {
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
  std::vector<Function> functions_;  // By number in the log.
  bool versions_ = false;            // Values are [version value].
  const lin::Model* model_ = nullptr;
  Loaded loaded_;
  lin::ValueIndex keys_;
  lin::ValueIndex drained_keys_{1};
};

}  // namespace

raft::Result<Loaded> Assemble(CallLog log, const Rules& rules) {
  return Assembler(std::move(log), rules).Run();
}

}  // namespace harness
