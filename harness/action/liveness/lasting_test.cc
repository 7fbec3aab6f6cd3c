#include "harness/action/liveness/lasting.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <set>
#include <string>
#include <vector>

namespace harness {
namespace {

uint64_t OptionOf(std::vector<Fault> faults) {
  SettleOption option{.settling = Settling::kLasting};
  std::copy(faults.begin(), faults.end(), option.faults.begin());
  return EncodeSettling(option);
}

TEST(Lasting, ANumberMeansOneThingOrNothing) {
  std::set<uint64_t> meaningful;
  for (uint64_t option = 0; option < 4096; ++option) {
    const auto decoded = DecodeSettling(option);
    if (!decoded) continue;
    EXPECT_EQ(EncodeSettling(*decoded), option);
    meaningful.insert(option);
  }
  // All, quorum, quiet, and seven kinds or none on each of three nodes, not all
  // none; one bit of a fourth node is in reach.
  EXPECT_EQ(meaningful.size(), 3u + 2 * 8 * 8 * 8 - 1);
  // Without a fault; beyond all nodes.
  EXPECT_FALSE(DecodeSettling(2).has_value());
  EXPECT_FALSE(DecodeSettling(uint64_t{1} << 62 | 2).has_value());
  EXPECT_FALSE(DecodeSettling(~uint64_t{0}).has_value());
}

TEST(Lasting, TheLastNodeHasADigit) {
  SettleOption option{.settling = Settling::kLasting};
  option.faults[kLastingNodesMost - 1] = Fault::kFrayed;
  EXPECT_EQ(DecodeSettling(EncodeSettling(option)), option);
}

TEST(Lasting, AFlagTurnsAStalledDiskIntoAHungOrAFullOne) {
  const uint64_t stalled = OptionOf({Fault::kDown, Fault::kStalled});
  for (const auto& [flag, fault] : {std::pair(uint64_t{1}, Fault::kHungDisk),
                                    std::pair(uint64_t{2}, Fault::kFullDisk)}) {
    const uint64_t option = stalled | flag << 62;
    EXPECT_EQ(OptionOf({Fault::kDown, fault}), option);
    EXPECT_EQ(DecodeSettling(option)->faults[1], fault);
    EXPECT_FALSE(DecodeSettling(OptionOf({Fault::kDown}) | flag << 62));
  }
  EXPECT_FALSE(DecodeSettling(stalled | uint64_t{3} << 62));
}

TEST(Lasting, WithoutAFaultItIsPlainSettling) {
  EXPECT_EQ(OptionOf({Fault::kNone, Fault::kNone}), 0u);
}

TEST(Lasting, PlainerOptionsComeToAnEnd) {
  EXPECT_TRUE(PlainerSettlings(0).empty());
  EXPECT_EQ(PlainerSettlings(1), std::vector<uint64_t>{0});
  const uint64_t deaf = OptionOf({Fault::kDeaf});
  EXPECT_EQ(PlainerSettlings(deaf),
            (std::vector<uint64_t>{0, 1, OptionOf({Fault::kDown}),
                                   OptionOf({Fault::kCutOff})}));
  EXPECT_EQ(PlainerSettlings(OptionOf({Fault::kSlow})).back(),
            OptionOf({Fault::kFrayed}));
  uint64_t option = OptionOf(std::vector<Fault>(17, Fault::kStalled));
  int steps = 0;
  for (auto plainer = PlainerSettlings(option); !plainer.empty();
       plainer = PlainerSettlings(option)) {
    option = plainer.back();
    ASSERT_TRUE(DecodeSettling(option).has_value());
    ASSERT_LT(++steps, 100);
  }
  EXPECT_EQ(option, 0u);
}

TEST(Lasting, IsToldNodeByNode) {
  const auto option = DecodeSettling(
      OptionOf({Fault::kDeaf, Fault::kNone, Fault::kDown, Fault::kMute}));
  EXPECT_EQ(Describe(option->faults, 3),
            (std::vector<std::string>{"node 1 is unable to receive",
                                      "node 3 is down"}));
}

}  // namespace
}  // namespace harness
