#include "harness/action/liveness/lasting.h"

#include <fmt/format.h>

#include <algorithm>
#include <string_view>

namespace harness {
namespace {

constexpr int kBitsOfSettling = 2;
constexpr int kBitsOfFault = 3;
static_assert(kFaults == 1 << kBitsOfFault, "every digit is a fault");

constexpr int kSicknessShift = 62;
constexpr uint64_t kStalledDigit = kFaults - 1;

constexpr std::array<std::string_view, kFaults + 2> kWords = {
    "healthy",
    "down",
    "isolated",
    "unable to receive",
    "unable to send",
    "running with its cut links still cut",
    "slow, with its cut links still cut",
    "stalled on its disk, with its cut links still cut",
    "running with a hung disk",
    "running with a full disk",
};

}  // namespace

std::optional<SettleOption> DecodeSettling(uint64_t option) {
  const uint64_t settling = option & ((1 << kBitsOfSettling) - 1);
  const uint64_t sickness = option >> kSicknessShift;
  uint64_t digits = (option - (sickness << kSicknessShift)) >> kBitsOfSettling;
  SettleOption decoded{.settling = static_cast<Settling>(settling)};
  const bool lasts = decoded.settling == Settling::kLasting;
  if (lasts != (digits != 0)) return std::nullopt;
  for (Fault& fault : decoded.faults) {
    const uint64_t digit = digits & (kFaults - 1);
    fault = static_cast<Fault>(digit + (digit == kStalledDigit ? sickness : 0));
    digits >>= kBitsOfFault;
  }
  if (sickness > 2 || EncodeSettling(decoded) != option) return std::nullopt;
  return decoded;
}

uint64_t EncodeSettling(const SettleOption& option) {
  if (option.settling != Settling::kLasting) {
    return static_cast<uint64_t>(option.settling);
  }
  uint64_t digits = 0;
  uint64_t highest = kStalledDigit;
  for (size_t i = option.faults.size(); i-- > 0;) {
    const auto fault = static_cast<uint64_t>(option.faults[i]);
    digits = digits << kBitsOfFault | std::min(fault, kStalledDigit);
    highest = std::max(highest, fault);
  }
  if (digits == 0) return static_cast<uint64_t>(Settling::kAll);
  return (highest - kStalledDigit) << kSicknessShift |
         digits << kBitsOfSettling | static_cast<uint64_t>(Settling::kLasting);
}

std::vector<uint64_t> PlainerSettlings(uint64_t option) {
  const std::optional<SettleOption> now = DecodeSettling(option);
  if (!now || now->settling == Settling::kAll) return {};
  std::vector<uint64_t> plainer = {0};
  if (now->settling != Settling::kLasting) return plainer;
  plainer.push_back(static_cast<uint64_t>(Settling::kQuorum));
  const auto with = [&](size_t node, Fault fault) {
    SettleOption changed = *now;
    changed.faults[node] = fault;
    if (EncodeSettling(changed) != 0) {
      plainer.push_back(EncodeSettling(changed));
    }
  };
  for (size_t i = 0; i < now->faults.size(); ++i) {
    if (now->faults[i] != Fault::kNone) with(i, Fault::kNone);
  }
  for (size_t i = 0; i < now->faults.size(); ++i) {
    if (now->faults[i] > Fault::kDown) with(i, Fault::kDown);
    if (now->faults[i] > Fault::kCutOff) with(i, Fault::kCutOff);
    if (now->faults[i] > Fault::kFrayed) with(i, Fault::kFrayed);
  }
  return plainer;
}

std::string_view Describe(Fault fault) {
  return kWords[static_cast<size_t>(fault)];
}

std::vector<std::string> Describe(const Faults& faults, uint64_t nodes) {
  std::vector<std::string> words;
  for (uint64_t i = 0; i < nodes && i < faults.size(); ++i) {
    if (faults[i] == Fault::kNone) continue;
    words.push_back(fmt::format("node {} is {}", i + 1, Describe(faults[i])));
  }
  return words;
}

}  // namespace harness
