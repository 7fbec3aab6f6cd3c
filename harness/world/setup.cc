#include "harness/world/setup.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <optional>

namespace harness {
namespace {

// In the order of Drive.
constexpr std::array<std::string_view, 7> kDriveNames = {
    "atomic", "sync", "async", "late", "disk", "node", "server"};

std::unexpected<raft::Error> Refuse(std::string why) {
  return raft::Fail(raft::ErrorCode::kBadConfig, std::move(why));
}

std::vector<uint64_t> PlainerMasks(uint64_t mask, uint64_t everybody) {
  if (mask == 0) return {};
  std::vector<uint64_t> plainer = {0};
  if (mask != everybody) plainer.push_back(everybody);
  const uint64_t nodes = mask & everybody;
  if (nodes == everybody) return plainer;
  if (nodes != mask) plainer.push_back(nodes);
  for (uint64_t bit = 1; bit <= nodes; bit <<= 1) {
    if ((nodes & bit) != 0) plainer.push_back(nodes - bit);
  }
  return plainer;
}

// From the default or from the least on, in steps that double, or else a large
// range would take for ever.
std::vector<uint64_t> PlainerNumbers(uint64_t number, uint64_t standard,
                                     uint64_t least) {
  if (number == standard) return {};
  std::vector<uint64_t> plainer = {standard};
  const uint64_t from = number > standard ? standard : least;
  if (from != standard && from != number) plainer.push_back(from);
  for (uint64_t step = 1; step < number - from && step != 0; step <<= 1) {
    plainer.push_back(from + step);
  }
  return plainer;
}

std::vector<uint64_t> PlainerValues(const Setup& setup,
                                    const SetupField& field) {
  const uint64_t value = setup.*field.member;
  if (field.is_per_node) {
    return PlainerMasks(value, ((uint64_t{1} << setup.total()) - 1) & kAllNodes);
  }
  if (field.member != &Setup::nodes && field.member != &Setup::clients &&
      field.member != &Setup::keys) {
    return PlainerNumbers(value, Setup().*field.member, field.least);
  }
  // Of these, fewer are plainer than the default.
  std::vector<uint64_t> plainer;
  for (uint64_t fewer = field.least; fewer < value; ++fewer) {
    plainer.push_back(fewer);
  }
  return plainer;
}

// A whole number, like 500, 10k, 20M, 1G or 1e6.
std::optional<uint64_t> NumberIn(std::string_view text) {
  const char* const end = text.data() + text.size();
  uint64_t number = 0;
  const auto [rest, error] = std::from_chars(text.data(), end, number);
  if (error != std::errc()) return std::nullopt;
  const std::string_view unit(rest, end);
  uint8_t zeros = unit == "k" ? 3 : unit == "M" ? 6 : unit == "G" ? 9 : 0;
  if (zeros == 0 && !unit.empty()) {
    const auto [last, wrong] = std::from_chars(rest + 1, end, zeros);
    if (*rest != 'e' || wrong != std::errc() || last != end) return std::nullopt;
  }
  for (; zeros > 0; --zeros) {
    if (number > UINT64_MAX / 10) return std::nullopt;
    number *= 10;
  }
  return number;
}

}  // namespace

Setup Setup::Of(uint64_t node) const {
  Setup own = *this;
  if ((unlimited >> (node - 1) & 1) == 0) return own;
  const Setup standard;
  own.max_size_per_message = standard.max_size_per_message;
  own.max_committed_size = standard.max_committed_size;
  own.max_uncommitted_size = standard.max_uncommitted_size;
  own.max_inflight = standard.max_inflight;
  own.max_inflight_bytes = standard.max_inflight_bytes;
  return own;
}

ValueNames NamesOf(const SetupField& field) {
  if (field.member == &Setup::drive) return {.choices = kDriveNames};
  if (field.is_per_node) return {.is_node_set = true, .all_nodes = kAllNodes};
  if (field.most == 1) return {.choices = kOffOn};
  return {};
}

raft::Result<void> Set(Setup& setup, std::string_view assignment) {
  const size_t equals = assignment.find('=');
  if (equals == std::string_view::npos) {
    return Refuse(fmt::format("'{}' is not name=value", assignment));
  }
  const std::string_view name = assignment.substr(0, equals);
  const std::string_view text = assignment.substr(equals + 1);
  for (const SetupField& field : SetupFields()) {
    if (field.name != name) continue;
    const ValueNames names = NamesOf(field);
    std::optional<uint64_t> value = NumberIn(text);
    if (!value) value = ParseValueName(names, text);
    if (!value || *value < field.least || *value > field.most) {
      return Refuse(fmt::format("{} must be {}, not '{}'", name,
                                AllowedValues(names, field.least, field.most),
                                text));
    }
    setup.*field.member = *value;
    return {};
  }
  return Refuse(fmt::format("unknown setting '{}'", name));
}

raft::Result<void> ValidateForSubject(Setup setup) {
  setup.drive = std::min(setup.drive, static_cast<uint64_t>(Drive::kDisk));
  return Validate(setup);
}

raft::Result<void> Validate(const Setup& setup) {
  if (setup.drive == static_cast<uint64_t>(Drive::kNode)) {
    return Refuse(
        "drive=node selects the threaded node, but this runs the core");
  }
  if (setup.drive == static_cast<uint64_t>(Drive::kServer)) {
    return Refuse("drive=server selects whole servers, but this runs the core");
  }
  if (setup.heartbeat_tick >= setup.election_tick) {
    return Refuse("heartbeat_tick must be below election_tick");
  }
  const uint64_t all = (uint64_t{1} << setup.total()) - 1;
  if (setup.lease_reads != 0 && (setup.check_quorum & all) != all) {
    return Refuse("lease_reads needs check_quorum on all nodes");
  }
  if (setup.lease_reads != 0 && setup.max_skew == 0) {
    return Refuse("lease_reads needs max_skew above 0");
  }
  if (setup.max_inflight_bytes != 0 &&
      setup.max_inflight_bytes < setup.max_size_per_message) {
    return Refuse("max_inflight_bytes must be at least max_size_per_message");
  }
  return {};
}

bool ReadsInBackground(const Setup& setup) {
  const bool on_files = setup.drive == static_cast<uint64_t>(Drive::kDisk);
  return setup.slow_reads != 0 || (on_files && setup.threads != 0);
}

bool InsideAtlas(const Setup& setup) {
  return OutsideFaultModel(setup).empty();
}

std::vector<std::string_view> OutsideFaultModel(const Setup& setup) {
  std::vector<std::string_view> reasons;
  if (setup.reuse_ids != 0) {
    reasons.emplace_back(
        "With reuse_ids=on, a node can lose its disk or rejoin under an old "
        "id. It then forgets its votes and acknowledgements. Raft does not "
        "tolerate that, so a violation need not be a bug in the library.");
  }
  if (setup.jitter == 0 && setup.total() != 1) {
    reasons.emplace_back(
        "With jitter=off, all election timeouts are equal and split votes can "
        "repeat forever. Raft does not guarantee liveness then, but safety "
        "must still hold.");
  }
  // raft::Node promises safety on perfect clocks with any margin.
  const bool margin_suffices =
      setup.lease_margin >= 2 * setup.max_skew ||
      (setup.drive == static_cast<uint64_t>(Drive::kNode) &&
       setup.max_skew == 1);
  if (setup.lease_reads != 0 && !margin_suffices) {
    reasons.emplace_back(
        "With lease_margin below twice max_skew, a lease can outlast the "
        "election of the next leader. A stale lease read is then not a bug in "
        "the library.");
  }
  if (setup.overlapping_changes != 0 &&
      setup.disable_conf_change_validation != 0) {
    reasons.emplace_back(
        "With overlapping_changes=on and validation disabled, two membership "
        "changes can be pending at once. Raft does not tolerate that, so a "
        "violation need not be a bug in the library.");
  }
  return reasons;
}

std::string FaultModelNote(const Setup& setup) {
  std::string note;
  for (const std::string_view reason : OutsideFaultModel(setup)) {
    if (note.empty()) note = "This run is outside the fault model.";
    note += fmt::format(" {}", reason);
  }
  return note;
}

std::vector<Setup> Plainer(const Setup& setup, const SetupField& field) {
  std::vector<Setup> plainer;
  for (const uint64_t value : PlainerValues(setup, field)) {
    Setup changed = setup;
    changed.*field.member = value;
    if (!ValidateForSubject(changed)) continue;
    if (InsideAtlas(setup) && !InsideAtlas(changed)) continue;
    plainer.push_back(changed);
  }
  return plainer;
}

std::string Describe(const Setup& setup) {
  const Setup standard;
  std::string text;
  for (const SetupField& field : SetupFields()) {
    if (setup.*field.member == standard.*field.member) continue;
    if (!text.empty()) text += ' ';
    text += fmt::format("{}={}", field.name, setup.*field.member);
  }
  return text;
}

std::string DescribeWithNames(const Setup& setup) {
  const Setup standard;
  std::string text;
  for (const SetupField& field : SetupFields()) {
    if (setup.*field.member == standard.*field.member) continue;
    text += fmt::format("{}{}={}", text.empty() ? "" : " ", field.name,
                        FormatValue(NamesOf(field), setup.*field.member));
  }
  return text;
}

std::string WithValueName(std::string_view assignment) {
  const std::string_view name = assignment.substr(0, assignment.find('='));
  Setup setup;
  for (const SetupField& field : SetupFields()) {
    if (field.name != name || !Set(setup, assignment)) continue;
    return fmt::format("{}={}", name,
                       FormatValue(NamesOf(field), setup.*field.member));
  }
  return std::string(assignment);
}

}  // namespace harness
