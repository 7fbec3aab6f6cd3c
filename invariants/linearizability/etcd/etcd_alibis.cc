#include "invariants/linearizability/etcd/etcd_alibis.h"

#include <algorithm>

namespace lin::etcd {

Alibis::Alibis(const History& history, Part part,
               const std::vector<std::optional<Facts>>& facts,
               const Suspects& suspects)
    : history_(history), part_(part), facts_(facts), suspects_(suspects) {
  for (uint32_t i = 0; i < part.size(); ++i) {
    if (!facts[i]) continue;
    called_last_.push_back({Before(i), i});
    returned_first_.push_back({facts[i]->revision, i});
    for (const Fact& fact : facts[i]->seen) {
      if (fact.modified == 0) continue;
      found_oldest_[fact.key].push_back({facts[i]->seen_at, fact.modified, i});
    }
  }
  for (auto& [key, all] : found_oldest_) {
    std::sort(all.begin(), all.end(), [](const Found& a, const Found& b) {
      return a.revision < b.revision;
    });
    for (size_t i = all.size(); i-- > 1;) {
      if (all[i].modified < all[i - 1].modified) {
        all[i - 1].modified = all[i].modified;
        all[i - 1].position = all[i].position;
      }
    }
  }
  const auto by_revision = [](const Told& a, const Told& b) {
    return a.revision < b.revision;
  };
  std::sort(called_last_.begin(), called_last_.end(), by_revision);
  std::sort(returned_first_.begin(), returned_first_.end(), by_revision);
  for (size_t i = 1; i < called_last_.size(); ++i) {
    const uint32_t last = called_last_[i - 1].position;
    uint32_t& one = called_last_[i].position;
    if (At(last).called_at > At(one).called_at) one = last;
  }
  for (size_t i = returned_first_.size(); i-- > 1;) {
    const uint32_t first = returned_first_[i].position;
    uint32_t& one = returned_first_[i - 1].position;
    if (At(first).returned_at < At(one).returned_at) one = first;
  }
}

// The revision when it took effect.
Value Alibis::Before(uint32_t position) const {
  const Facts& facts = *facts_[position];
  return facts.revision - (facts.changes ? 1 : 0);
}

// Who has to be believed; kNoOne if there is no alibi.
uint32_t Alibis::WitnessFor(uint32_t suspect, const Changes& changes) const {
  if (SaysItself(suspect, changes)) return suspect;
  const auto found = found_oldest_.find(suspects_.KeyOf(suspect));
  if (found == found_oldest_.end()) return kNoOne;
  const auto later = std::lower_bound(
      found->second.begin(), found->second.end(), changes.until,
      [](const Found& one, Value revision) { return one.revision < revision; });
  const bool is_as_before =
      later != found->second.end() && later->modified <= changes.after;
  return is_as_before ? later->position : kNoOne;
}

bool Alibis::SaysItself(uint32_t suspect, const Changes& changes) const {
  const std::optional<Facts>& facts = facts_[suspect];
  if (!facts) return false;
  if (facts->keeps || facts->revision <= changes.after ||
      facts->revision > changes.until) {
    return true;
  }
  if (!facts->changes || changes.key == kUnseen) return false;
  return std::none_of(facts->left.begin(), facts->left.end(),
                      [&](const Fact& fact) {
                        return fact.key == changes.key &&
                               (fact.maybe || changes.value == kUnseen ||
                                fact.value == changes.value);
                      });
}

// What the members alone say of the time.
Alibis::Window Alibis::WindowOf(const Positions& members,
                                const Changes& changes) const {
  Window window;
  for (const uint32_t member : members) {
    if (Before(member) <= changes.after) {
      window.begin = std::max(window.begin, At(member).called_at);
    }
    if (facts_[member]->revision >= changes.until) {
      window.end = std::min(window.end, At(member).returned_at);
    }
  }
  return window;
}

std::optional<Alibis::Positions> Alibis::Find(const Positions& members,
                                              const Group& suspects,
                                              const Changes& changes,
                                              size_t most) {
  const Window own = WindowOf(members, changes);
  Window early = own;
  const auto newer =
      std::upper_bound(called_last_.begin(), called_last_.end(), changes.after,
                       [](Value revision, const Told& told) {
                         return revision < told.revision;
                       });
  if (newer != called_last_.begin()) {
    const uint32_t last = std::prev(newer)->position;
    if (At(last).called_at > own.begin) {
      early.begin = At(last).called_at;
      early.early = last;
    }
  }
  const auto narrow = [&](Window window) {
    const auto told =
        std::lower_bound(returned_first_.begin(), returned_first_.end(),
                         changes.until, [](const Told& one, Value revision) {
                           return one.revision < revision;
                         });
    if (told != returned_first_.end() &&
        At(told->position).returned_at < own.end) {
      window.end = At(told->position).returned_at;
      window.late = told->position;
    }
    return window;
  };
  std::optional<Positions> best;
  for (const Window& window : {own, early, narrow(own), narrow(early)}) {
    auto found = FindWithin(window, members, suspects, changes, most);
    if (!found) continue;
    most = found->size();
    best = std::move(found);
  }
  return best;
}

std::optional<Alibis::Positions> Alibis::FindWithin(const Window& window,
                                                    const Positions& members,
                                                    const Group& suspects,
                                                    const Changes& changes,
                                                    size_t most) {
  Positions believed;
  for (const uint32_t one : {window.early, window.late}) {
    if (one != kNoOne && (believed.empty() || believed[0] != one)) {
      believed.push_back(one);
    }
  }
  if (believed.size() >= most) return std::nullopt;
  const auto is_among = [](const Positions& some, uint32_t one) {
    return std::find(some.begin(), some.end(), one) != some.end();
  };
  size_t left = 0;
  Positions others;  // That have to be believed, too; one for each suspect.
  const auto see = [&](uint32_t suspect) {
    ++steps_;
    const uint32_t witness = WitnessFor(suspect, changes);
    if (witness == kNoOne) return ++left < changes.count;
    if (!is_among(members, witness) && !is_among(believed, witness)) {
      others.push_back(witness);
    }
    return true;
  };
  if (!suspects.ForEachWithin(window.begin, window.end, see)) {
    return std::nullopt;
  }
  const size_t free = changes.count - 1 - left;
  if (others.size() > free) {
    others.resize(others.size() - free);
    std::sort(others.begin(), others.end());
    others.erase(std::unique(others.begin(), others.end()), others.end());
    believed.insert(believed.end(), others.begin(), others.end());
  }
  if (believed.size() >= most) return std::nullopt;
  return believed;
}

}  // namespace lin::etcd
