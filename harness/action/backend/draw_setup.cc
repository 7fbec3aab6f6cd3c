#include "harness/action/backend/draw_setup.h"

#include <algorithm>
#include <string_view>

#include "harness/action/host.h"
#include "harness/action/liveness/lasting.h"

namespace harness {
namespace {

// Which fields somebody chose.
class Chosen {
 public:
  explicit Chosen(std::span<const std::string> assignments)
      : assignments_(assignments) {}
  bool Has(std::string_view field) const {
    return std::any_of(assignments_.begin(), assignments_.end(),
                       [&](std::string_view assignment) {
                         return assignment.substr(0, assignment.find('=')) ==
                                field;
                       });
  }

 private:
  std::span<const std::string> assignments_;
};

// Changes what nobody chose where it would be refused together with what
// somebody did (see Validate), or would leave the fault atlas.
void GiveWay(const Chosen& chosen, Setup& setup) {
  for (const SetupField& field : SetupFields()) {
    if (!field.has_effect(setup) && !chosen.Has(field.name)) {
      setup.*field.member = 0;
    }
  }
  if (setup.heartbeat_tick >= setup.election_tick &&
      !chosen.Has("heartbeat_tick")) {
    setup.heartbeat_tick = 1 + setup.heartbeat_tick % (setup.election_tick - 1);
  }
  if (setup.max_inflight_bytes != 0 &&
      setup.max_inflight_bytes < setup.max_size_per_message) {
    if (!chosen.Has("max_inflight_bytes")) {
      setup.max_inflight_bytes = setup.max_size_per_message;
    } else if (!chosen.Has("max_size_per_message")) {
      setup.max_size_per_message = setup.max_inflight_bytes;
    }
  }
  if (setup.lease_reads == 0) return;
  if (!chosen.Has("check_quorum")) {
    setup.check_quorum |= (uint64_t{1} << setup.total()) - 1;
  }
  // Leases need a timeout that outlasts the skew.
  if (!chosen.Has("max_skew")) {
    setup.max_skew = std::clamp<uint64_t>(setup.max_skew, 1, kLeaseSkewMost);
  }
  if (!chosen.Has("election_tick")) {
    setup.election_tick = Setup().election_tick;
    if (!chosen.Has("heartbeat_tick")) {
      setup.heartbeat_tick = std::min(setup.heartbeat_tick, Setup().heartbeat_tick);
    }
  }
  if (!chosen.Has("lease_margin")) setup.lease_margin = 2 * setup.max_skew;
  if (!chosen.Has("lease_reads") && !Validate(setup)) setup.lease_reads = 0;
}

}  // namespace

raft::Result<Setup> DrawSetup(uint64_t seed,
                              std::span<const std::string> chosen) {
  Setup setup;
  for (const SetupField& field : SetupFields()) {
    setup.*field.member = field.Draw(seed, runs::kAll);
  }
  for (const std::string& assignment : chosen) {
    if (auto set = Set(setup, assignment); !set) {
      return std::unexpected(set.error());
    }
  }
  GiveWay(Chosen(chosen), setup);
  if (auto valid = Validate(setup); !valid) {
    return std::unexpected(valid.error());
  }
  return setup;
}

uint64_t DrawSettling(uint64_t seed, const Setup& setup, Random& random) {
  SettleOption option{.settling = static_cast<Settling>(seed % 3)};
  if (option.settling != Settling::kLasting) return EncodeSettling(option);
  const uint64_t everybody = (uint64_t{1} << setup.total()) - 1;
  // Where it is fair to leave nodes deaf, most are: few setups are so.
  const bool peaceful =
      (setup.check_quorum & setup.pre_vote & everybody) == everybody;
  const uint64_t surely = random.Below(setup.total());
  for (uint64_t i = 0; i < setup.total(); ++i) {
    const uint64_t any = 1 + random.Below(kFaults - 1);
    const uint64_t deaf = random.Below(2);
    const uint64_t fault =
        peaceful && deaf != 0 ? static_cast<uint64_t>(Fault::kDeaf) : any;
    const uint64_t chance = random.Below(2);
    if (i != surely && chance == 0) continue;
    option.faults[i] = static_cast<Fault>(fault);
  }
  return EncodeSettling(option);
}

uint64_t DrawSettling(uint64_t seed, const World& world, Random& random) {
  const Setup& setup = world.setup();
  if (world.can(Capability::kValues)) return DrawSettling(seed, setup, random);
  if (world.can(Capability::kYieldsWhenSick) && random.Below(3) == 0) {
    // The leader's disk matters most.
    uint64_t sick = random.Below(setup.total());
    if (random.Below(2) == 0 || !world.member(sick + 1).up()) {
      for (uint64_t i = 0; i < setup.total(); ++i) {
        if (world.member(i + 1).leads()) sick = i;
      }
    }
    SettleOption option{.settling = Settling::kLasting};
    option.faults[sick] = random.Below(2) == 0 ? Fault::kHungDisk : Fault::kFullDisk;
    return EncodeSettling(option);
  }
  const uint64_t settling = random.Below(4);
  return settling == static_cast<uint64_t>(Settling::kQuiet)
             ? settling
             : DrawSettling(settling, setup, random);
}

}  // namespace harness
