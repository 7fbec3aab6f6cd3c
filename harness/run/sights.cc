#include "harness/run/sights.h"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <span>
#include <string_view>

#include "harness/strategy/shape.h"
#include "raft/describe/name.h"
#include "raft/tracker/tracker.h"

namespace harness {
namespace {

// Domains after those of shape.h.
enum class Sight : uint8_t {
  kMeeting = 16,
  kMilestones = 17,
  kSettings = 18,
};

Feature Of(Sight sight, uint64_t number) {
  return static_cast<uint64_t>(sight) << 32 | number;
}

constexpr std::string_view kMemberships[] = {
    "voter",       "learner",       "no member",
    "joint voter", "joint learner", "joint no member"};

constexpr uint64_t kClasses = 16;  // Of the values of a setting, at most.
constexpr std::string_view kManyValues[] = {"usual", "some", "all"};

// Fields with few values have each of them.
bool HasFewValues(const SetupField& field) {
  return field.most - field.least < kClasses;
}

// A seed has no values that differ in kind.
bool IsLeftOut(const SetupField& field) {
  return field.member == &Setup::jitter_seed;
}

uint64_t ClassesOf(const SetupField& field) {
  return HasFewValues(field) ? field.most - field.least + 1
                             : std::size(kManyValues);
}

uint64_t ClassOf(const SetupField& field, const Setup& setup) {
  const uint64_t value = setup.*field.member;
  if (HasFewValues(field)) return value - field.least;
  if (value == Setup().*field.member) return 0;
  const uint64_t all = (uint64_t{1} << setup.total()) - 1;
  return (value & all) == all ? 2 : 1;
}

std::string SettingOf(uint64_t packed) {
  const SetupField& field = SetupFields()[packed / kClasses];
  const uint64_t value = packed % kClasses;
  if (HasFewValues(field)) {
    return fmt::format("{}={}", field.name, value + field.least);
  }
  return fmt::format("{}={}", field.name, kManyValues[value]);
}

// Each two of some numbers below 2^16.
void AddPairsOf(Sight sight, std::span<const uint64_t> numbers,
                std::vector<Feature>& features) {
  for (size_t i = 0; i < numbers.size(); ++i) {
    for (size_t j = i + 1; j < numbers.size(); ++j) {
      features.push_back(Of(sight, numbers[i] << 16 | numbers[j]));
    }
  }
}

// In an order that stays when more of them come.
std::string Both(std::string_view kind, std::string one, std::string other) {
  if (other < one) std::swap(one, other);
  return fmt::format("{}|{}|{}", kind, one, other);
}

std::string MilestoneOf(uint64_t number) {
  return std::string(
      invariants::Name(static_cast<invariants::Milestone>(number)));
}

}  // namespace

void AddMeeting(const World& world, const Action& action,
                std::vector<Feature>& features) {
  if (action.verb != Verb::kDeliver || !world.Knows(action.peer)) return;
  const Member& replica = world.member(action.peer);
  if (!replica.up()) return;
  features.push_back(
      Of(Sight::kMeeting, static_cast<uint64_t>(action.type) << 16 |
                              static_cast<uint64_t>(replica.View().role) << 8 |
                              MembershipOf(replica)));
}

void AddPairs(const invariants::Milestones& milestones,
              std::vector<Feature>& features) {
  std::vector<uint64_t> reached;
  for (size_t i = 0; i < invariants::kMilestones; ++i) {
    if (milestones.Count(static_cast<invariants::Milestone>(i)) != 0) {
      reached.push_back(i);
    }
  }
  AddPairsOf(Sight::kMilestones, reached, features);
}

void AddPairs(const Setup& setup, std::vector<Feature>& features) {
  std::vector<uint64_t> settings;
  const std::span<const SetupField> fields = SetupFields();
  for (size_t i = 0; i < fields.size(); ++i) {
    if (IsLeftOut(fields[i])) continue;
    settings.push_back(i * kClasses + ClassOf(fields[i], setup));
  }
  AddPairsOf(Sight::kSettings, settings, features);
}

std::vector<std::string> Settings() {
  std::vector<std::string> names;
  const std::span<const SetupField> fields = SetupFields();
  for (size_t i = 0; i < fields.size(); ++i) {
    if (IsLeftOut(fields[i])) continue;
    for (uint64_t value = 0; value < ClassesOf(fields[i]); ++value) {
      names.push_back(SettingOf(i * kClasses + value));
    }
  }
  return names;
}

std::string NameOf(Feature feature) {
  const uint64_t number = feature & 0xffffffff;
  const uint64_t high = number >> 16;
  const uint64_t low = number & 0xffff;
  switch (static_cast<Sight>(feature >> 32)) {
    case Sight::kMeeting:
      return fmt::format("meeting|{}|{}|{}",
                         raft::Name(static_cast<raft::MessageType>(high)),
                         raft::Name(static_cast<raft::Role>(low >> 8)),
                         kMemberships[low & 0xff]);
    case Sight::kMilestones:
      return Both("milestones", MilestoneOf(high), MilestoneOf(low));
    case Sight::kSettings:
      return Both("settings", SettingOf(high), SettingOf(low));
  }
  return {};
}

}  // namespace harness
