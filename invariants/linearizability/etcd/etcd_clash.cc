#include "invariants/linearizability/etcd/etcd_clash.h"

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <utility>

#include "invariants/linearizability/etcd/etcd_alibis.h"
#include "invariants/linearizability/etcd/etcd_facts.h"
#include "invariants/linearizability/etcd/etcd_suspects.h"

namespace lin::etcd {
namespace {

using Positions = std::vector<uint32_t>;

// Whether a key can have been as both say.
bool Agree(const Fact& a, const Fact& b) {
  if (a.modified != b.modified) return false;
  const bool same_value =
      a.value == b.value || a.value == kUnseen || b.value == kUnseen;
  const bool same_version =
      a.version == b.version || a.version == 0 || b.version == 0;
  return a.modified == 0 || (same_value && same_version);
}

class Finder {
 public:
  Finder(const History& history, Part part)
      : history_(history),
        part_(part),
        facts_(AllFacts(history, part)),
        suspects_(history, part),
        alibis_(history, part, facts_, suspects_) {
    for (uint32_t i = 0; i < part.size(); ++i) {
      if (facts_[i]) NoteStates(i);
    }
  }

  Positions Find() {
    for (const auto find :
         {&Finder::FindAlone, &Finder::FindInTime, &Finder::FindInPuts,
          &Finder::FindInStates, &Finder::FindInRevisions}) {
      (this->*find)();
      if (best_.size() == 1) break;
    }
    std::sort(best_.begin(), best_.end());
    return best_;
  }

 private:
  // How somebody says that a key was at a revision.
  struct State {
    Value revision = 0;
    Fact fact;
    uint32_t position = 0;
  };

  static std::vector<std::optional<Facts>> AllFacts(const History& history,
                                                    Part part) {
    std::vector<std::optional<Facts>> facts;
    for (const uint32_t index : part) {
      facts.push_back(FactsOf(history.values, history.operations[index]));
    }
    return facts;
  }

  const Operation& At(uint32_t i) const {
    return history_.operations[part_[i]];
  }

  void NoteStates(uint32_t i) {
    const Facts& facts = *facts_[i];
    for (const Fact& fact : facts.seen) {
      states_[fact.key].push_back({facts.seen_at, fact, i});
    }
    if (!facts.changes) return;
    makers_.emplace(facts.revision, i);
    for (const Fact& fact : facts.left) {
      if (fact.maybe) continue;
      states_[fact.key].push_back({facts.revision, fact, i});
    }
  }

  void Offer(const Positions& members) {
    const std::set<uint32_t> all(members.begin(), members.end());
    if (best_.empty() || all.size() < best_.size()) {
      best_.assign(all.begin(), all.end());
    }
  }

  // Keeps those who say that there were changes, with those who say that nobody
  // made them.
  void Ask(const Positions& members, const Group& suspects,
           const Changes& changes) {
    constexpr uint64_t kStepsMost = 20'000'000;
    const size_t most = best_.empty() ? part_.size() : best_.size();
    if (members.size() >= most || alibis_.steps() > kStepsMost) return;
    const auto others =
        alibis_.Find(members, suspects, changes, most - members.size());
    if (!others) return;
    Positions all = members;
    all.insert(all.end(), others->begin(), others->end());
    Offer(all);
  }

  // What no state of the store gives for an answer.
  void FindAlone() {
    for (uint32_t i = 0; i < part_.size(); ++i) {
      if (!facts_[i]) continue;
      const Facts& facts = *facts_[i];
      const auto is_odd = [&](const Fact& fact) {
        return fact.modified == 1 || fact.modified > facts.seen_at ||
               static_cast<size_t>(fact.version) >
                   suspects_.CountPuts(fact.key, At(i).returned_at);
      };
      if (facts.is_odd || facts.revision < (facts.changes ? 2 : 1) ||
          std::any_of(facts.seen.begin(), facts.seen.end(), is_odd)) {
        return Offer({i});
      }
    }
  }

  // An answer tells an older revision than one that had been given before it
  // was asked for.
  void FindInTime() {
    Positions by_return;
    for (uint32_t i = 0; i < part_.size(); ++i) {
      if (facts_[i]) by_return.push_back(i);
    }
    std::sort(by_return.begin(), by_return.end(), [&](uint32_t a, uint32_t b) {
      return At(a).returned_at < At(b).returned_at;
    });
    size_t over = 0;
    std::optional<uint32_t> latest;  // Of those the one of the last revision.
    for (uint32_t i = 0; i < part_.size(); ++i) {
      if (!facts_[i]) continue;
      for (; At(by_return[over]).returned_at < At(i).called_at; ++over) {
        const uint32_t one = by_return[over];
        if (!latest || facts_[one]->revision > facts_[*latest]->revision) {
          latest = one;
        }
      }
      if (!latest) continue;
      const Value least =
          facts_[*latest]->revision + (facts_[i]->changes ? 1 : 0);
      if (facts_[i]->revision < least) return Offer({*latest, i});
    }
  }

  // Two made the same revision, or there are more than there can have been
  // changes: since the beginning, or since another one was told.
  void FindInRevisions() {
    std::vector<std::pair<Value, uint32_t>> all;
    for (uint32_t i = 0; i < part_.size(); ++i) {
      if (facts_[i]) all.emplace_back(facts_[i]->revision, i);
    }
    std::sort(all.begin(), all.end());
    for (size_t n = 0; n < all.size(); ++n) {
      const auto [revision, i] = all[n];
      const uint32_t maker = facts_[i]->changes ? makers_.at(revision) : i;
      if (maker != i) Offer({maker, i});
      if (revision == 1) continue;
      Ask({i}, suspects_.all(),
          {.after = 1,
           .until = revision,
           .count = static_cast<size_t>(revision - 1)});
      for (Value made = n == 0 ? 1 : all[n - 1].first; made < revision;) {
        FindMaker(++made, i);
      }
      // Of those who were told an older one, some of the last.
      constexpr size_t kFew = 8;
      for (size_t m = n, tried = 0; m-- > 0 && tried < kFew;) {
        const auto [before, earlier] = all[m];
        if (before == revision) continue;
        ++tried;
        Ask({earlier, i}, suspects_.all(),
            {.after = before,
             .until = revision,
             .count = static_cast<size_t>(revision - before)});
      }
    }
  }

  // There was the revision, as somebody says, but nobody can have made it.
  void FindMaker(Value revision, uint32_t i) {
    Ask({i}, suspects_.all(), {.after = revision - 1, .until = revision});
  }

  // Nobody can have put there what somebody found.
  void FindInPuts() {
    for (uint32_t i = 0; i < part_.size(); ++i) {
      if (!facts_[i]) continue;
      for (const Fact& fact : facts_[i]->seen) {
        if (fact.modified == 0) continue;
        const auto maker = makers_.find(fact.modified);
        if (maker != makers_.end() && !HasLeft(maker->second, fact)) {
          Offer({maker->second, i});
        }
        Ask({i}, suspects_.PuttersOf(fact.key, fact.value),
            {.after = fact.modified - 1,
             .until = fact.modified,
             .key = fact.key,
             .value = fact.value});
      }
      const auto& unlike = facts_[i]->unlike;
      if (unlike && unlike->modified == 0) {
        Ask({i}, suspects_.PuttersOf(unlike->key, kUnseen),
            {.until = facts_[i]->seen_at, .key = unlike->key});
      }
    }
  }
  bool HasLeft(uint32_t maker, const Fact& seen) const {
    const auto& left = facts_[maker]->left;
    return std::any_of(left.begin(), left.end(), [&](const Fact& fact) {
      return fact.key == seen.key && (fact.maybe || Agree(fact, seen));
    });
  }

  // A key was in one way, and then in another in which it cannot have been.
  void FindInStates() {
    NoteAbsent();
    for (auto& [key, states] : states_) {
      std::sort(states.begin(), states.end(),
                [](const State& a, const State& b) {
                  return std::pair(a.revision, a.position) <
                         std::pair(b.revision, b.position);
                });
      for (size_t i = 1; i < states.size(); ++i) {
        Compare(key, states[i - 1], states[i]);
      }
    }
    for (uint32_t i = 0; i < part_.size(); ++i) {
      if (facts_[i] && facts_[i]->unlike) FindUnlike(i, *facts_[i]->unlike);
    }
  }

  void Compare(Value key, const State& before, const State& after) {
    if (after.fact.modified > before.revision ||
        Agree(before.fact, after.fact)) {
      return;
    }
    const Positions both = {before.position, after.position};
    if (after.fact.modified != 0 || before.revision == after.revision) {
      return Offer(both);
    }
    Ask(both, suspects_.DeletersOf(key),
        {.after = before.revision,
         .until = after.revision,
         .key = key,
         .value = kNil});
  }

  // Where a range has no entry, there was no key.
  void NoteAbsent() {
    for (uint32_t i = 0; i < part_.size(); ++i) {
      if (!facts_[i]) continue;
      for (const Range& range : facts_[i]->absent) {
        for (auto& [key, states] : states_) {
          const auto is_it = [&](const Fact& fact) { return fact.key == key; };
          const auto& seen = facts_[i]->seen;
          if (Contains(history_.values, range, key) &&
              std::none_of(seen.begin(), seen.end(), is_it)) {
            states.push_back({facts_[i]->seen_at, {key, kNil, 0, 0}, i});
          }
        }
      }
    }
  }

  // A condition did not hold, and somebody knows that it did.
  void FindUnlike(uint32_t i, const Fact& unlike) {
    const Value seen_at = facts_[i]->seen_at;
    for (const State& state : states_[unlike.key]) {
      const bool is_same =
          state.revision == seen_at ||
          (state.revision > seen_at && state.fact.modified != 0 &&
           state.fact.modified <= seen_at);
      if (is_same && state.fact.modified == unlike.modified) {
        return Offer({i, state.position});
      }
    }
  }

  const History& history_;
  const Part part_;
  const std::vector<std::optional<Facts>> facts_;  // By position.
  const Suspects suspects_;
  Alibis alibis_;
  std::map<Value, uint32_t> makers_;            // By revision.
  std::map<Value, std::vector<State>> states_;  // By key.
  Positions best_;
};

}  // namespace

std::vector<uint32_t> FindClash(const History& history, Part part) {
  return Finder(history, part).Find();
}

}  // namespace lin::etcd
