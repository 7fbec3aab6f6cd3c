#include "invariants/linearizability/explain/list_clash.h"

#include <algorithm>
#include <limits>
#include <map>
#include <optional>
#include <unordered_map>
#include <unordered_set>
#include <utility>

namespace lin {
namespace {

using Positions = std::vector<uint32_t>;

// Who may have put an element there.
struct Source {
  Time first_call = kNever;
  Time last_return = kAlways;
  // One that replaces the list may put others before it.
  bool replaces = false;
  std::vector<Time> calls;
};

struct Read {
  uint32_t position = 0;
  Value list = kNil;
  size_t length = 0;
};

class Finder {
 public:
  Finder(const History& history, Part part) : history_(history), part_(part) {
    for (uint32_t i = 0; i < part.size(); ++i) Note(i);
  }

  Positions Find() {
    for (const Read& read : reads_) {
      if (IsWrongAlone(read)) return {read.position};
    }
    Positions gone = FindGone();
    if (!gone.empty()) return gone;
    // By how often it had been replaced before.
    std::map<size_t, std::pair<std::vector<Read>, Positions>> ages;
    for (const Read& read : reads_) {
      if (const auto age = AgeOf(read.position)) {
        ages[*age].first.push_back(read);
      }
    }
    for (const uint32_t append : appends_) {
      if (const auto age = AgeOf(append)) ages[*age].second.push_back(append);
    }
    for (auto& [age, group] : ages) {
      Positions found = FindInReads(group.first);
      if (found.empty()) found = FindLost(group.first, group.second);
      std::sort(found.begin(), found.end());
      if (!found.empty()) return found;
    }
    return {};
  }

 private:
  const Operation& At(uint32_t position) const {
    return history_.operations[part_[position]];
  }

  void Note(uint32_t position) {
    const Operation& operation = At(position);
    // Also what a mutation found.
    if (operation.status == Status::kOk && operation.result != kUnseen) {
      const size_t length = history_.values.Elements(operation.result).size();
      reads_.push_back({position, operation.result, length});
    }
    if (operation.verb == Verb::kRead) return;
    const bool appends = operation.verb == Verb::kAppend;
    if (!appends) {
      if (operation.status == Status::kOk) replacements_.push_back(position);
      replaced_.push_back(operation.called_at);
      const Time latest =
          latest_return_.empty() ? kAlways : latest_return_.back();
      latest_return_.push_back(std::max(latest, operation.returned_at));
    } else if (operation.status == Status::kOk) {
      appends_.push_back(position);
    }
    for (const Value element : history_.values.Elements(operation.argument)) {
      Source& source = sources_[element];
      source.calls.push_back(operation.called_at);
      source.first_call = std::min(source.first_call, operation.called_at);
      source.last_return = std::max(source.last_return, operation.returned_at);
      source.replaces |= !appends;
    }
  }

  // How often the list had been replaced when the operation took effect;
  // nothing if that can have been at the same time. Between two of the same age
  // nobody replaced it.
  std::optional<size_t> AgeOf(uint32_t position) const {
    const Operation& operation = At(position);
    const auto age =
        static_cast<size_t>(std::lower_bound(replaced_.begin(), replaced_.end(),
                                             operation.returned_at) -
                            replaced_.begin());
    if (age > 0 && latest_return_[age - 1] > operation.called_at) {
      return std::nullopt;
    }
    return age;
  }

  // It saw what nobody had put there so often, or in another order than that in
  // which it was appended.
  bool IsWrongAlone(const Read& read) const {
    const Time end = At(read.position).returned_at;
    std::unordered_map<Value, size_t> counts;
    Time latest_call = kAlways;  // Of what stands before.
    for (const Value element : history_.values.Elements(read.list)) {
      const auto source = sources_.find(element);
      if (source == sources_.end()) return true;
      const std::vector<Time>& calls = source->second.calls;
      const size_t count = ++counts[element];
      const bool is_late =
          !source->second.replaces && source->second.last_return < latest_call;
      if (count > calls.size() || calls[count - 1] > end || is_late) {
        return true;
      }
      latest_call = std::max(latest_call, source->second.first_call);
    }
    return false;
  }

  // A read shows an element that was no longer there: after all who put it
  // there had returned, somebody replaced the list, or did not see it.
  Positions FindGone() const {
    Positions others = replacements_;
    for (const Read& read : reads_) others.push_back(read.position);
    std::sort(others.begin(), others.end(), [&](uint32_t a, uint32_t b) {
      return std::pair(At(a).returned_at, a) < std::pair(At(b).returned_at, b);
    });
    size_t over = 0;
    uint32_t last = kNoOne;  // Of those that were over, who was called last.
    for (const Read& read : reads_) {
      for (; At(others[over]).returned_at < At(read.position).called_at;
           ++over) {
        if (last == kNoOne || others[over] > last) last = others[over];
      }
      if (last != kNoOne && ShowsGone(read, At(last))) {
        return {last, read.position};
      }
    }
    return {};
  }
  bool ShowsGone(const Read& read, const Operation& other) const {
    std::unordered_set<Value> there;
    const auto add = [&](Value list) {
      const std::vector<Value> elements = history_.values.Elements(list);
      there.insert(elements.begin(), elements.end());
    };
    add(other.argument);
    if (other.verb == Verb::kRead || other.verb == Verb::kAppend) {
      add(other.result);
    }
    const std::vector<Value> seen = history_.values.Elements(read.list);
    return std::any_of(seen.begin(), seen.end(), [&](Value element) {
      return sources_.at(element).last_return < other.called_at &&
             !there.contains(element);
    });
  }

  // The beginning of a list.
  Value Shortened(Value list, size_t by) const {
    for (; by > 0; --by) list = history_.values.Parts(list).first;
    return list;
  }

  // Two reads of which none saw the beginning of the other, or of which the
  // later one saw less. Leaves them sorted by their lengths.
  Positions FindInReads(std::vector<Read>& reads) const {
    const Read* longest = nullptr;  // Of those that were over.
    std::vector<const Read*> by_return;
    for (const Read& read : reads) by_return.push_back(&read);
    std::sort(by_return.begin(), by_return.end(),
              [&](const Read* a, const Read* b) {
                return std::pair(At(a->position).returned_at, a->position) <
                       std::pair(At(b->position).returned_at, b->position);
              });
    size_t over = 0;
    for (const Read& read : reads) {
      const Time called_at = At(read.position).called_at;
      for (; At(by_return[over]->position).returned_at < called_at; ++over) {
        if (longest == nullptr || by_return[over]->length > longest->length) {
          longest = by_return[over];
        }
      }
      if (longest != nullptr && longest->length > read.length) {
        return {longest->position, read.position};
      }
    }
    std::sort(reads.begin(), reads.end(), [](const Read& a, const Read& b) {
      return std::pair(a.length, a.position) < std::pair(b.length, b.position);
    });
    for (size_t i = 1; i < reads.size(); ++i) {
      const Read& one = reads[i - 1];
      const Read& longer = reads[i];
      if (Shortened(longer.list, longer.length - one.length) != one.list) {
        return {one.position, longer.position};
      }
    }
    return {};
  }

  // A read does not show what had been appended before. REQUIRES: each of the
  // reads saw the beginning of the next one.
  Positions FindLost(const std::vector<Read>& reads,
                     const Positions& appends) const {
    if (reads.empty()) return {};
    std::unordered_map<Value, size_t> places;  // In the longest, from 1 on.
    size_t length = 0;
    for (const Value element : history_.values.Elements(reads.back().list)) {
      places.try_emplace(element, ++length);
    }
    const auto place_of = [&](uint32_t append) {
      size_t last = 0;
      for (const Value element :
           history_.values.Elements(At(append).argument)) {
        const auto place = places.find(element);
        last = std::max(last, place == places.end() ? kNowhere : place->second);
      }
      return last;
    };
    std::vector<std::pair<Time, uint32_t>> over;
    for (const uint32_t append : appends) {
      over.emplace_back(At(append).returned_at, append);
    }
    std::sort(over.begin(), over.end());
    // Of all that returned until then, the one that stands furthest behind.
    std::vector<std::pair<size_t, uint32_t>> furthest;
    for (const auto& [returned_at, append] : over) {
      const std::pair one(place_of(append), append);
      furthest.push_back(furthest.empty() ? one
                                          : std::max(one, furthest.back()));
    }
    for (const Read& read : reads) {
      const auto later =
          std::lower_bound(over.begin(), over.end(),
                           std::pair(At(read.position).called_at, uint32_t{0}));
      if (later == over.begin()) continue;
      const auto& [place, append] =
          furthest[static_cast<size_t>(later - over.begin()) - 1];
      if (place > read.length) return {append, read.position};
    }
    return {};
  }

  static constexpr size_t kNowhere = std::numeric_limits<size_t>::max();

  const History& history_;
  const Part part_;
  std::vector<Read> reads_;
  Positions appends_;       // That are ok,
  Positions replacements_;  // and others of which that is known.
  std::unordered_map<Value, Source> sources_;
  // When somebody may have replaced it, and until when all until then had.
  std::vector<Time> replaced_;
  std::vector<Time> latest_return_;
};

}  // namespace

std::vector<uint32_t> FindListClash(const History& history, Part part) {
  return Finder(history, part).Find();
}

}  // namespace lin
