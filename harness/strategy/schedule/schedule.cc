#include "harness/strategy/schedule/schedule.h"

#include <fmt/format.h>

#include <algorithm>
#include <span>
#include <utility>

#include "harness/action/backend/older_options.h"
#include "harness/strategy/byte_settling.h"
#include "harness/strategy/byte_setup.h"
#include "harness/strategy/bytes.h"

namespace harness {
namespace {

constexpr std::string_view kScheduleWord = "raftproof-schedule";
constexpr std::string_view kRecordsWord = "records";
constexpr std::string_view kLivenessWord = "liveness";

std::optional<Segment> ParseSegment(std::span<const std::string_view> parts) {
  if (parts.size() < 4) return std::nullopt;
  const StrategyRow* strategy = FindStrategy(parts[0]);
  const std::optional<uint64_t> weights = ParseDigits(parts[1]);
  const std::optional<uint64_t> seed = ParseDigits(parts[2]);
  const std::optional<uint64_t> steps = ParseDigits(parts[3]);
  const bool known = parts[0] == kRecordsWord
                         ? parts.size() <= 5
                         : strategy != nullptr && parts.size() == 4;
  if (!known || !weights || !seed || !steps || *steps > kScheduleStepsMax) {
    return std::nullopt;
  }
  Segment segment = {strategy, *weights, *seed, *steps};
  const std::string_view hex = parts.size() == 5 ? parts[4] : "";
  if (hex.size() % (2 * kRecordSize) != 0) return std::nullopt;
  for (size_t i = 0; i < hex.size(); i += 2) {
    const std::optional<uint64_t> byte = ParseDigits(hex.substr(i, 2), 16);
    if (!byte) return std::nullopt;
    segment.records += static_cast<char>(*byte);
  }
  return segment;
}

raft::Result<void> AddWord(Schedule& schedule, std::string_view word) {
  if (word.contains('=')) return SetWord(schedule.cluster, word);
  const std::vector<std::string_view> parts = SplitAt(":", word);
  const std::optional<uint64_t> number =
      parts.size() == 2 ? ParseDigits(parts[1]) : std::nullopt;
  if (number && parts[0] == kScheduleWord) {
    schedule.version = *number;
  } else if (number && parts[0] == kLivenessWord) {
    schedule.liveness_seed = number;
  } else if (std::optional<Segment> segment = ParseSegment(parts)) {
    schedule.segments.push_back(*std::move(segment));
  } else {
    return raft::Fail(
        raft::ErrorCode::kBadConfig,
        fmt::format("segment {} is not STRATEGY:WEIGHTS:SEED:STEPS",
                    schedule.segments.size() + 1));
  }
  return {};
}

}  // namespace

uint64_t Schedule::Steps() const {
  uint64_t steps = 0;
  for (const Segment& segment : segments) steps += segment.steps;
  return steps;
}

Segment ExplicitSegment(uint64_t mix, std::string_view bytes) {
  const uint64_t steps = bytes.size() / kRecordSize;
  return {.weights = mix,
          .steps = steps,
          .records = std::string(bytes.substr(0, steps * kRecordSize))};
}

Schedule ExplicitSchedule(std::string_view bytes) {
  const Header header = DecodeHeader(bytes);
  const size_t end = EndOfActions(bytes, header, kRecordSize);
  std::string_view records = bytes.substr(0, end);
  records.remove_prefix(std::min(records.size(), kHeaderSize));
  Schedule schedule = {
      .cluster = {header.setup},
      .segments = {ExplicitSegment(std::to_underlying(header.mix), records)}};
  if (header.settling) {
    schedule.liveness_option = SettlingAt(bytes, end, header);
  }
  return schedule;
}

std::string ToText(const Schedule& schedule) {
  std::string text = fmt::format("{}:{}\n{}\n", kScheduleWord, schedule.version,
                                 ToText(schedule.cluster));
  for (const Segment& one : schedule.segments) {
    text +=
        fmt::format("{}:{}:{}:{}",
                    one.strategy != nullptr ? one.strategy->name : kRecordsWord,
                    one.weights, one.seed, one.steps);
    if (!one.records.empty()) text += ':';
    for (const char byte : one.records) {
      text += fmt::format("{:02x}", static_cast<uint8_t>(byte));
    }
    text += '\n';
  }
  if (schedule.liveness_seed) {
    text += fmt::format("{}:{}\n", kLivenessWord, *schedule.liveness_seed);
  }
  return text;
}

bool IsScheduleText(std::string_view bytes) {
  return bytes.starts_with(kScheduleWord);
}

raft::Result<Schedule> ParseSchedule(std::string_view text) {
  Schedule schedule;
  for (const std::string_view word : SplitAt(" \t\r\n", text)) {
    if (auto added = AddWord(schedule, word); !added) {
      return std::unexpected(added.error());
    }
  }
  if (auto valid = ValidateForSubject(schedule.cluster.setup); !valid) {
    return std::unexpected(valid.error());
  }
  if (!schedule.cluster.is_node() && !schedule.cluster.options.empty()) {
    return raft::Fail(raft::ErrorCode::kBadConfig, "options need drive=node");
  }
  if (schedule.cluster.is_node()) UpgradeNodeOptions(schedule.cluster.options);
  MoveOptionsToSetup(schedule.cluster.options, schedule.cluster.setup);
  if (schedule.Steps() > kScheduleStepsMax) {
    return raft::Fail(
        raft::ErrorCode::kBadConfig,
        fmt::format("a schedule has at most {} steps", kScheduleStepsMax));
  }
  return schedule;
}

}  // namespace harness
