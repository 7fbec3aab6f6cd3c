#include "harness/strategy/traffic.h"

#include <algorithm>
#include <bit>
#include <utility>

#include "harness/action/work.h"

namespace harness {

MessageFaults DrawMessageFaults(Random& random) {
  const auto rate = [&random](uint64_t used_one_in, uint64_t least) {
    const uint64_t one_in = least << random.Below(3);
    return random.Below(used_one_in) == 0 ? one_in : 0;
  };
  MessageFaults faults;
  faults.types = random.Next();
  if (random.Below(2) == 0) faults.types = ~uint64_t{0};
  faults.drop_one_in = rate(4, 8);
  faults.delay_one_in = rate(3, 4);
  faults.duplicate_one_in = rate(2, 2);
  return faults;
}

Traffic::Traffic(const Setup& setup, const MessageFaults& faults, Random random)
    : nodes_(setup.total()),
      delayed_max_(setup.link_capacity / 2),
      faults_(faults),
      random_(random),
      delayed_(nodes_ * nodes_) {}

void Traffic::Release() {
  std::ranges::fill(delayed_, 0);
  releasing_ = true;
}

void Traffic::FindSources(const World& world) {
  sources_.clear();
  for (raft::NodeId to = 1; to <= nodes_; ++to) {
    const Member& member = world.member(to);
    if (!member.up()) continue;
    if (member.HasWork()) sources_.push_back({.to = to});
    uint64_t senders = world.network.SendersTo(to);
    for (; senders != 0; senders &= senders - 1) {
      const Source link{
          .from = static_cast<raft::NodeId>(std::countr_zero(senders)) + 1,
          .to = to};
      if (world.network.IsCut(link.from, to) && !releasing_) continue;
      // Another action may have removed delayed messages.
      const size_t count = world.network.On(link.from, to).size();
      Delayed(link) = std::min(Delayed(link), count);
      if (Delayed(link) < count) sources_.push_back(link);
    }
  }
}

// Returns nothing if the link's next message is delayed.
std::optional<Action> Traffic::NextOn(const World& world, Source link) {
  size_t& delayed = Delayed(link);
  const MessageName name = world.network.NameOn(link.from, link.to, delayed);
  const bool affected =
      !releasing_ && (faults_.types >> std::to_underlying(name.type) & 1) != 0;
  if (affected && OneIn(faults_.drop_one_in)) {
    return Action::About(Verb::kDrop, name);
  }
  if (affected && delayed < delayed_max_) {
    if (OneIn(faults_.duplicate_one_in)) {
      ++delayed;
      return Action::About(Verb::kDuplicate, name);
    }
    if (OneIn(faults_.delay_one_in)) {
      ++delayed;
      return std::nullopt;
    }
  }
  return Action::About(Verb::kDeliver, name);
}

std::optional<Action> Traffic::Next(const World& world) {
  for (FindSources(world); !sources_.empty(); FindSources(world)) {
    const Source source = sources_[random_.Below(sources_.size())];
    if (source.from != raft::kNone) {
      if (const auto action = NextOn(world, source)) return action;
    } else if (const auto verb = OldestWork(world.member(source.to))) {
      return Action{.verb = *verb, .node = source.to};
    }
  }
  releasing_ = false;
  return std::nullopt;
}

}  // namespace harness
