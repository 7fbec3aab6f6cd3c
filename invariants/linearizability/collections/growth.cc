#include "invariants/linearizability/collections/growth.h"

#include <algorithm>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "invariants/linearizability/value_index.h"

namespace lin {
namespace {

// An element, and who is about it.
struct Member {
  uint32_t adder = kNoOne;   // Whose call made it one.
  bool is_told = false;      // He was told that he did.
  bool is_there = false;     // Somebody saw it, or added it for sure.
  uint32_t missed = kNoOne;  // The last to be called who did not see it.
  // The level from which on it is there: the last one if no read saw it.
  uint32_t level = kNoOne;
  uint32_t read_by = kNoOne;  // The last one looked at who did.
};

class Grower {
 public:
  Grower(const History& history, Part part)
      : history_(history), part_(part), numbers_(part.size()) {}

  Finding Run() {
    for (uint32_t i = 0; i < part_.size(); ++i) {
      if (At(i).verb == Verb::kRemove) return {};
    }
    if (FindAdders() && MakeLevels() && Schedule() && PlaceOthers()) Place();
    return std::move(finding_);
  }

 private:
  // When something takes effect, as early as can be.
  struct Step {
    Time time = 0;      // The call that it had to wait for.
    uint32_t rank = 0;  // Of those that waited for the same one.
    uint32_t position = 0;
  };

  const Operation& At(uint32_t position) const {
    return history_.operations[part_[position]];
  }
  bool IsOpen(uint32_t i) const { return At(i).status == Status::kUnknown; }

  bool Fail(std::vector<uint32_t> conflict, std::string reason) {
    std::sort(conflict.begin(), conflict.end());
    const auto end = std::unique(conflict.begin(), conflict.end());
    finding_.verdict = Verdict::kNot;
    finding_.reason = std::move(reason);
    for (auto i = conflict.begin(); i != end; ++i) {
      finding_.conflict.push_back({*i});
    }
    return false;
  }

  uint32_t NumberOf(Value element) {
    const uint32_t number = numbers_.Number(element);
    if (number == members_.size()) members_.emplace_back();
    return number;
  }

  // What an operation about one element says.
  enum class Says : uint8_t { kNothing, kAdds, kIsNew, kIsThere, kIsMissing };
  Says WhatSays(const Operation& operation) const {
    const bool open = operation.status == Status::kUnknown;
    if (operation.verb == Verb::kAdd) {
      if (operation.result == kUnseen) return Says::kAdds;
      if (operation.result == 1) return open ? Says::kAdds : Says::kIsNew;
      return open ? Says::kNothing : Says::kIsThere;
    }
    if (operation.verb == Verb::kRead || open) return Says::kNothing;
    if (operation.result == kUnseen) return Says::kNothing;
    return operation.result == 1 ? Says::kIsThere : Says::kIsMissing;
  }

  bool FindAdders() {
    for (uint32_t i = 0; i < part_.size(); ++i) {
      const Says says = WhatSays(At(i));
      if (says == Says::kNothing) continue;
      Member& member = members_[NumberOf(At(i).argument)];
      if (says == Says::kIsMissing) {
        member.missed = i;
        continue;
      }
      member.is_there |= !IsOpen(i);
      if (says == Says::kIsThere) continue;
      if (says == Says::kIsNew) {
        if (member.is_told) {
          return Fail({member.adder, i},
                      "two adds both reported the same element as new");
        }
        member.is_told = true;
        member.adder = i;
      } else if (member.adder == kNoOne) {
        member.adder = i;
      }
    }
    return true;
  }

  // Sorts the reads by what they saw, and the elements by who saw them.
  bool MakeLevels() {
    std::vector<std::pair<size_t, uint32_t>> reads;  // By size.
    for (uint32_t i = 0; i < part_.size(); ++i) {
      if (At(i).verb != Verb::kRead || IsOpen(i)) continue;
      if (At(i).result == kUnseen) continue;
      size_t size = 0;
      for (Value list = At(i).result; list != kNil; ++size) {
        list = history_.values.Parts(list).first;
      }
      reads.emplace_back(size, i);
    }
    std::sort(reads.begin(), reads.end());
    levels_.emplace_back();  // Nothing is there yet.
    size_t there = 0;
    for (const auto& [size, read] : reads) {
      if (size != there) levels_.emplace_back();
      if (!See(read, there)) return false;
      if (size != there) return BlameChain(read);
      levels_.back().push_back(read);
    }
    for (Member& member : members_) {
      if (member.level != kNoOne) continue;
      member.level = static_cast<uint32_t>(levels_.size());
    }
    levels_.emplace_back();
    return true;
  }

  // Notes the elements of a read; counts those that are new.
  bool See(uint32_t read, size_t& there) {
    for (Value list = At(read).result; list != kNil;) {
      const auto [rest, element] = history_.values.Parts(list);
      list = rest;
      const uint32_t number = numbers_.Find(element);
      if (number == ValueIndex::kNone || members_[number].adder == kNoOne) {
        return Fail({read},
                    "an operation observed an element that was never added");
      }
      Member& member = members_[number];
      if (member.read_by == read) {
        return Fail({read}, "a read returned the same element twice");
      }
      member.read_by = read;
      if (member.level != kNoOne) continue;
      member.level = static_cast<uint32_t>(levels_.size() - 1);
      member.is_there = true;
      ++there;
    }
    return true;
  }

  // The read is greater than all before it, and misses what one of them saw.
  bool BlameChain(uint32_t read) {
    for (const Member& member : members_) {
      if (member.level == kNoOne || member.read_by == read) continue;
      return Fail({member.read_by, read},
                  "each of two reads returned an element that the other lacks");
    }
    return true;  // Never: it has fewer elements than are there.
  }

  // An operation has to wait for the one that was called last of those that
  // come before it.
  struct Wait {
    Time time = kAlways;
    uint32_t operation = kNoOne;
    uint32_t level = 0;
  };
  void WaitFor(uint32_t operation, uint32_t level, Wait& wait) const {
    if (operation == kNoOne || At(operation).called_at <= wait.time) return;
    wait = {At(operation).called_at, operation, level};
  }

  // False if it had returned before it could take effect.
  bool Add(uint32_t operation, const Wait& wait, uint32_t level,
           uint32_t rank) {
    const Time time = std::max(At(operation).called_at, wait.time);
    if (time < At(operation).returned_at || IsOpen(operation)) {
      steps_.push_back({time, rank, operation});
      return true;
    }
    std::vector<uint32_t> conflict = {operation, wait.operation};
    // A read says that the other one came before.
    if (wait.level < level && At(wait.operation).verb != Verb::kRead) {
      conflict.push_back(levels_[wait.level].front());
    }
    return Fail(std::move(conflict),
                "an operation returned before an operation that must precede "
                "it was called");
  }

  bool Schedule() {
    std::vector<std::vector<uint32_t>> members(levels_.size());
    for (uint32_t i = 0; i < members_.size(); ++i) {
      if (members_[i].is_there) members[members_[i].level].push_back(i);
    }
    added_at_.resize(members_.size());
    Wait wait;
    for (uint32_t level = 0; level < levels_.size(); ++level) {
      const Wait before = wait;
      for (const uint32_t i : members[level]) {
        const Member& member = members_[i];
        if (member.adder == kNoOne) continue;
        added_at_[i] = before;
        WaitFor(member.missed, level, added_at_[i]);
        if (!Add(member.adder, added_at_[i], level, 2 * level + 1)) {
          return false;
        }
        WaitFor(member.adder, level, added_at_[i]);
        if (added_at_[i].time > wait.time) wait = added_at_[i];
      }
      const Wait complete = wait;
      for (const uint32_t read : levels_[level]) {
        if (!Add(read, complete, level, 2 * level + 2)) return false;
        WaitFor(read, level, wait);
      }
    }
    return true;
  }

  // All that say something about one element, but for who added it.
  bool PlaceOthers() {
    for (uint32_t i = 0; i < part_.size(); ++i) {
      const Says says = WhatSays(At(i));
      if (says == Says::kNothing || IsOpen(i)) continue;
      const uint32_t number = numbers_.Find(At(i).argument);
      const Member& member = members_[number];
      if (member.adder == i) continue;
      if (says == Says::kIsMissing) {
        steps_.push_back({At(i).called_at, 0, i});
      } else if (member.adder == kNoOne) {
        return Fail({i},
                    "an operation observed an element that was never added");
      } else if (!Add(i, added_at_[number], member.level,
                      2 * member.level + 2)) {
        return false;
      }
    }
    return true;
  }

  void Place() {
    std::sort(steps_.begin(), steps_.end(), [](const Step& a, const Step& b) {
      return std::tie(a.time, a.rank, a.position) <
             std::tie(b.time, b.rank, b.position);
    });
    finding_.verdict = Verdict::kLinearizable;
    for (const Step& step : steps_) finding_.order.push_back(step.position);
  }

  const History& history_;
  const Part part_;
  ValueIndex numbers_;  // Of members, by element.
  std::vector<Member> members_;
  std::vector<std::vector<uint32_t>> levels_;  // Reads that saw the same.
  std::vector<Wait> added_at_;                 // By member.
  std::vector<Step> steps_;
  Finding finding_;
};

}  // namespace

Finding CheckGrowth(const History& history, Part part) {
  return Grower(history, part).Run();
}

}  // namespace lin
