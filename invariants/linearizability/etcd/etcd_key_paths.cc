#include "invariants/linearizability/etcd/etcd_key_paths.h"

#include <algorithm>
#include <limits>

namespace lin::etcd {
namespace {

constexpr Value kUnobserved = kUnseen + 1;
constexpr Value kEndOfTimeline = std::numeric_limits<Value>::max();

template <typename T>
void SortUnique(std::vector<T>& items) {
  std::sort(items.begin(), items.end());
  items.erase(std::unique(items.begin(), items.end()), items.end());
}

const Response* WholeResponse(const TimelineOperation& operation) {
  const auto& response = operation.response;
  return response && response->whole ? &*response : nullptr;
}

}  // namespace

KeyPaths::KeyPaths(const Values& values, const Timeline& timeline, Value key,
                   std::span<const uint32_t> writers)
    : timeline_(timeline) {
  for (size_t number = 1; number < timeline.revisions.size(); ++number) {
    const Revision& revision = timeline.revisions[number];
    const auto at = static_cast<Value>(number);
    if (revision.writer != kNoOne) {
      AddFixed(values, key, at, true, timeline.operations[revision.writer]);
    }
    for (const uint32_t index : revision.others) {
      AddFixed(values, key, at, false, timeline.operations[index]);
    }
  }
  for (const uint32_t index : writers) {
    const TimelineOperation& operation = timeline.operations[index];
    const Response* const response = WholeResponse(operation);
    for (const bool failed : {false, true}) {
      if (response != nullptr && response->failed != failed) continue;
      if (failed && operation.request.conditions.empty()) continue;
      AddKeySteps(values, operation.request, failed, response, key,
                  branches_[index].emplace_back());
    }
  }
  // The conditions of all operations count, so that equal reduced states have
  // the same futures.
  for (const TimelineOperation& operation : timeline.operations) {
    for (const Condition& condition : operation.request.conditions) {
      if (condition.key != key) continue;
      Note({.kind = KeyStep::Kind::kHolds,
            .modified = condition.modified,
            .version = condition.version});
    }
  }
  for (const auto& [index, branches] : branches_) {
    for (const auto& branch : branches) {
      for (const KeyStep& step : branch) Note(step);
    }
  }
}

void KeyPaths::AddFixed(const Values& values, Value key, Value revision,
                        bool wrote, const TimelineOperation& operation) {
  const Response* const response = WholeResponse(operation);
  if (response == nullptr) return;
  std::vector<KeyStep> steps;
  AddKeySteps(values, operation.request, response->failed, response, key,
              steps);
  for (const KeyStep& step : steps) Note(step);
  // An operation that may have written is a candidate, or had no effect.
  const auto& deeds =
      response->failed ? operation.request.failure : operation.request.success;
  const bool puts = std::ranges::any_of(
      deeds, [](const Deed& deed) { return deed.what == Deed::What::kPut; });
  if (!wrote && (puts || operation.request.what == Request::What::kRevoke)) {
    return;
  }
  const auto& gaps = timeline_.gaps;
  for (const KeyStep& step : steps) {
    const bool repeats =
        !fixed_.empty() && step.kind <= KeyStep::Kind::kPresent &&
        fixed_.back().step == step &&
        std::ranges::upper_bound(gaps, fixed_.back().revision) ==
            std::ranges::upper_bound(gaps, revision);
    if (!repeats) fixed_.push_back({revision, step});
  }
}

void KeyPaths::Note(const KeyStep& step) {
  if (step.modified != 0) revisions_.insert(step.modified);
  if (step.kind == KeyStep::Kind::kSee) {
    seen_.emplace(step.modified, step.value);
  }
  if (Values::IsInteger(step.version)) {
    version_max_ = std::max(version_max_, step.version);
  }
}

KeyState KeyPaths::Reduced(KeyState state) const {
  if (state.modified == 0) return {};
  if (!seen_.contains({state.modified, state.value})) state.value = kUnobserved;
  if (!Mentions(state.modified)) state.modified = kUnobserved;
  state.version = std::min(state.version, version_max_ + 1);
  return state;
}

bool KeyPaths::Apply(const KeyStep& step, Value revision, KeyState& state,
                     bool& changed) const {
  using Kind = KeyStep::Kind;
  const bool exists = state.modified != 0;
  switch (step.kind) {
    case Kind::kSee:
      return exists && state.modified == step.modified &&
             (step.value == kUnseen || step.value == state.value) &&
             (step.version == 0 || step.version == state.version);
    case Kind::kAbsent:
      return !exists;
    case Kind::kPresent:
      return exists;
    case Kind::kHolds:
    case Kind::kFails:
      return (step.version != 0 ? state.version == step.version
                                : state.modified == step.modified) ==
             (step.kind == Kind::kHolds);
    case Kind::kPut:
      state = Reduced({step.value, revision, state.version + 1, step.lease});
      changed = true;
      return true;
    case Kind::kDelete:
    case Kind::kRevoke:
      if (step.kind == Kind::kRevoke && state.lease != step.lease) return true;
      changed |= exists;
      state = {};
      return true;
  }
  return false;
}

std::optional<KeyState> KeyPaths::Advance(KeyState state, Value from,
                                          Value until) {
  auto next = std::ranges::lower_bound(fixed_, from, {}, &FixedStep::revision);
  bool changed = false;
  for (; next != fixed_.end() && next->revision < until; ++next) {
    if (Apply(next->step, next->revision, state, changed)) continue;
    failed_at_ = std::max(failed_at_, next->revision);
    return std::nullopt;
  }
  return state;
}

KeyPaths::Layer KeyPaths::Expand(Value revision, std::vector<KeyState> before,
                                 bool may_skip,
                                 std::span<const uint32_t> writers) const {
  Layer layer{revision, std::move(before), {}};
  for (uint32_t from = 0; from < layer.before.size(); ++from) {
    if (may_skip) layer.edges.push_back({from, layer.before[from], kNoOne});
    for (const uint32_t writer : writers) {
      for (const auto& branch : branches_.at(writer)) {
        KeyState state = layer.before[from];
        bool changed = false;
        const bool fits = std::ranges::all_of(branch, [&](const KeyStep& step) {
          return Apply(step, revision, state, changed);
        });
        if (fits && changed) layer.edges.push_back({from, state, writer});
      }
    }
  }
  return layer;
}

KeyPaths::Outcome KeyPaths::Update(const std::set<Value>& required,
                                   uint64_t& work_left) {
  gaps_.clear();
  failed_at_ = 0;
  std::vector<Layer> layers;
  std::vector<KeyState> states = {{}};
  Value from = 0;
  const auto advance = [&](Value until) {
    std::vector<KeyState> next;
    for (const KeyState& state : states) {
      if (const auto to = Advance(state, from, until)) next.push_back(*to);
    }
    SortUnique(next);
    from = until;
    return next;
  };
  std::vector<uint32_t> writers;
  for (const Value revision : timeline_.gaps) {
    const auto& candidates =
        timeline_.revisions[static_cast<size_t>(revision)].candidates;
    writers.clear();
    for (const auto& [writer, branches] : branches_) {
      if (std::ranges::binary_search(candidates, writer)) {
        writers.push_back(writer);
      }
    }
    if (writers.empty()) continue;
    states = advance(revision);
    if (states.empty()) return Outcome::kInfeasible;
    const uint64_t work = states.size() * (writers.size() + 1);
    if (work > work_left) return Outcome::kTooLarge;
    work_left -= work;
    layers.push_back(Expand(revision, std::move(states),
                            !required.contains(revision), writers));
    states.clear();
    for (const Edge& edge : layers.back().edges) states.push_back(edge.to);
    SortUnique(states);
    failed_at_ = revision;
  }
  if (advance(kEndOfTimeline).empty()) return Outcome::kInfeasible;
  KeepLivePaths(layers);
  return Outcome::kFeasible;
}

void KeyPaths::KeepLivePaths(const std::vector<Layer>& layers) {
  gaps_.resize(layers.size());
  std::vector<KeyState> live;  // Before the next layer.
  for (size_t i = layers.size(); i-- > 0;) {
    const Layer& layer = layers[i];
    const bool is_last = i + 1 == layers.size();
    const Value until = is_last ? kEndOfTimeline : layers[i + 1].revision;
    Gap& gap = gaps_[i];
    gap.revision = layer.revision;
    for (const Edge& edge : layer.edges) gap.after.push_back(edge.to);
    SortUnique(gap.after);
    std::erase_if(gap.after, [&](const KeyState& state) {
      const auto next = Advance(state, layer.revision, until);
      return !next || !(is_last || std::ranges::binary_search(live, *next));
    });
    live.clear();
    for (const Edge& edge : layer.edges) {
      if (!std::ranges::binary_search(gap.after, edge.to)) continue;
      live.push_back(layer.before[edge.from]);
      gap.may_skip |= edge.writer == kNoOne;
      if (edge.writer != kNoOne) gap.writers.push_back(edge.writer);
    }
    SortUnique(live);
    SortUnique(gap.writers);
  }
}

bool KeyPaths::MayBe(bool present, Value revision) {
  const auto fits = [&](const KeyState& start, Value from) {
    const auto state = Advance(start, from, revision + 1);
    return state && (state->modified != 0) == present;
  };
  const auto next =
      std::ranges::upper_bound(gaps_, revision, {}, &Gap::revision);
  if (next == gaps_.begin()) return fits({}, 0);
  const Gap& gap = *(next - 1);
  return std::ranges::any_of(gap.after, [&](const KeyState& state) {
    return fits(state, gap.revision);
  });
}

bool KeyPaths::Allows(Value revision, const Entry& entry) const {
  const auto gap =
      std::ranges::lower_bound(gaps_, revision, {}, &Gap::revision);
  if (gap == gaps_.end() || gap->revision != revision) return true;
  const KeyState state =
      Reduced({entry.value, entry.modified, entry.version, 0});
  return std::ranges::any_of(gap->after, [&](KeyState allowed) {
    allowed.lease = 0;
    return allowed == state;
  });
}

}  // namespace lin::etcd
