// Lasting: faults that last as long as a settle phase, and the option of a
// kSettle that names them. How they look on the links and where they are fair
// is in core.cc, what such nodes do in a round in rounds.cc.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "harness/action/action.h"
#include "raft/types.h"

namespace harness {

// How a node is that is not healed. From kFrayed on those of its links that are
// cut stay so; before that it is alike on all of them. Numbers are digits of
// traces, and for ever.
enum class Fault : uint8_t {
  kNone = 0,
  kDown = 1,
  kCutOff = 2,   // Up, and alone.
  kDeaf = 3,     // It is heard; nothing reaches it.
  kMute = 4,     // It hears; nothing of it arrives.
  kFrayed = 5,   // Nothing but its links is wrong.
  kSlow = 6,     // It hears and works only now and then; its clock goes right.
  kStalled = 7,  // Nothing that it writes becomes durable any more.
  // These two are the digit kStalled with a flag, and all links are healed.
  kHungDisk = 8,
  kFullDisk = 9,
};
inline constexpr uint64_t kFaults = 8;  // As many as digits.
constexpr bool IsFrayed(Fault fault) {
  return fault >= Fault::kFrayed && fault <= Fault::kStalled;
}
constexpr bool IsSick(Fault fault) { return fault > Fault::kStalled; }

// More than setups have.
inline constexpr uint64_t kLastingNodesMost = 20;

// By id - 1.
using Faults = std::array<Fault, kLastingNodesMost>;

// The option of a kSettle: bits 0-1 are the Settling, and with kLasting there
// are three bits more for each node, its Fault, node 1 lowest. Bits 62
// and 63 turn kStalled into kHungDisk (1) or kFullDisk (2). Nothing if the
// number says anything else, or kLasting and then no fault. Digits of nodes
// that a setup does not have mean nothing.
struct SettleOption {
  Settling settling = Settling::kAll;
  Faults faults = {};
  bool exact = false;  // Not in the option: see IsExactSettling.
  friend bool operator==(const SettleOption&, const SettleOption&) = default;
};
std::optional<SettleOption> DecodeSettling(uint64_t option);
// The `key` of a scenario's kSettle. Its faults and all cut links last, even if
// they leave no quorum.
inline constexpr uint64_t kExactSettling = 1;
inline bool IsExactSettling(const Action& action) {
  return action.verb == Verb::kSettle && action.key == kExactSettling;
}
// The reverse; kLasting without a fault becomes kAll.
uint64_t EncodeSettling(const SettleOption& option);

// The plainer options of a valid one, the plainest first: all is well; for
// lasting faults also one fault less, or nodes down that are something else.
// Going to one of them again and again comes to an end.
std::vector<uint64_t> PlainerSettlings(uint64_t option);

// `isolated`.
std::string_view Describe(Fault fault);
// `node 2 is deaf`, one for each of the first `nodes` nodes with a fault.
std::vector<std::string> Describe(const Faults& faults, uint64_t nodes);

}  // namespace harness
