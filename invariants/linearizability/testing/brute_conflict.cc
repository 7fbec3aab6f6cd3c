#include "invariants/linearizability/testing/brute_conflict.h"

#include <fmt/format.h>

#include <algorithm>
#include <bit>
#include <set>
#include <utility>
#include <vector>

#include "invariants/linearizability/transaction.h"
#include "raft/base/check.h"

namespace lin {
namespace {

class Definition {
 public:
  Definition(const History& history, const Model& model, uint32_t members)
      : history_(history), model_(model), members_(members) {}

  bool IsConflict() { return !CanGoOn({}, 0, kAlways); }

 private:
  bool IsMember(size_t i) const { return (members_ >> i & 1) != 0; }

  bool Step(State& state, size_t i) {
    Operation operation = history_.operations[i];
    if (!IsMember(i)) {
      if (operation.status == Status::kFailed ||
          model_.is_pure(operation, history_.values)) {
        return false;  // It only saw something.
      }
      if (operation.verb == Verb::kCompareAndSet) {
        operation.verb = Verb::kWrite;
      }
      if (operation.verb != Verb::kDequeue) operation.result = kUnseen;
      if (operation.verb == Verb::kTransaction && model_.name != "etcd") {
        std::vector<Deed> deeds = DeedsOf(history_.values, operation.argument);
        for (Deed& deed : deeds) {
          if (deed.what == Deed::What::kRead) deed.value = kUnseen;
        }
        operation.argument = PutTransaction(history_.values, deeds);
      }
    }
    return model_.step(state, operation, history_.values);
  }

  // `latest_call` is that of all that are `done`.
  bool CanGoOn(const State& state, uint32_t done, Time latest_call) {
    if (!seen_.emplace(done, std::vector<Value>(state.begin(), state.end()))
             .second) {
      return false;
    }
    const auto& operations = history_.operations;
    const auto must = [&](size_t i) {
      return IsMember(i) && operations[i].status != Status::kUnknown &&
             (done >> i & 1) == 0;
    };
    bool all_done = true;
    for (size_t i = 0; i < operations.size(); ++i) all_done &= !must(i);
    if (all_done) return true;
    for (size_t i = 0; i < operations.size(); ++i) {
      if ((done >> i & 1) != 0 || operations[i].returned_at < latest_call) {
        continue;
      }
      bool comes_too_late = false;
      for (size_t j = 0; j < operations.size(); ++j) {
        comes_too_late |=
            must(j) && operations[j].returned_at < operations[i].called_at;
      }
      State after = state;
      if (!comes_too_late && Step(after, i) &&
          CanGoOn(after, done | 1u << i,
                  std::max(latest_call, operations[i].called_at))) {
        return true;
      }
    }
    return false;
  }

  History history_;
  const Model& model_;
  const uint32_t members_;
  std::set<std::pair<uint32_t, std::vector<Value>>> seen_;
};

// The least conflict of fewer than `most` operations; 0 if there is none.
uint32_t FindSmaller(const History& history, const Model& model, int most) {
  const uint32_t end = 1u << history.operations.size();
  for (int size = 1; size < most; ++size) {
    for (uint32_t some = 1; some < end; ++some) {
      if (std::popcount(some) == size && IsConflict(history, model, some)) {
        return some;
      }
    }
  }
  return 0;
}

}  // namespace

bool IsConflict(const History& history, const Model& model, uint32_t members) {
  RAFT_CHECK(history.operations.size() <= 32, "{} operations are too many",
             history.operations.size());
  return Definition(history, model, members).IsConflict();
}

std::string WrongWithConflict(const History& history, const Model& model,
                              const Finding& finding) {
  uint32_t found = 0;
  for (const Witness& witness : finding.conflict) {
    found |= 1u << witness.position;
  }
  const std::string told = fmt::format("{:b}", found);
  if (!IsConflict(history, model, found)) return told + " is no conflict";
  for (uint32_t rest = found; rest != 0; rest &= rest - 1) {
    const uint32_t fewer = found & ~(rest & -rest);
    if (!finding.fewer_may_do && IsConflict(history, model, fewer)) {
      return fmt::format("{} is a conflict, too, without all of {}", told,
                         fewer);
    }
  }
  const int size = std::popcount(found);
  const uint32_t smaller = FindSmaller(history, model, (size + 1) / 2);
  return smaller == 0
             ? ""
             : fmt::format("{:b} is much smaller than {}", smaller, told);
}

}  // namespace lin
