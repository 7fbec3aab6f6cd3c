#include "raft/cluster/http/checked_blocks.h"

#include <gtest/gtest.h>

#include <string>

namespace raft::http {
namespace {

TEST(CheckedBlocks, ArriveInAnyPieces) {
  const std::string data(10 * kBlockBytesMax + 1, 'x');
  CheckedBlockReader reader;
  std::string read;
  for (const char byte : InCheckedBlocks(data)) {
    reader.Put({&byte, 1});
    read += reader.Next().value();
  }
  EXPECT_EQ(read, data);
  EXPECT_TRUE(reader.between_blocks());
}

TEST(CheckedBlocks, EveryFlippedBitIsRefusedAtOnce) {
  const std::string block = InCheckedBlocks("a message");
  for (size_t bit = 0; bit < 8 * block.size(); ++bit) {
    std::string damaged = block;
    damaged[bit / 8] = static_cast<char>(static_cast<uint8_t>(block[bit / 8]) ^
                                         (1U << (bit % 8)));
    CheckedBlockReader reader;
    reader.Put(damaged);
    EXPECT_FALSE(reader.Next()) << bit;
  }
}

}  // namespace

}  // namespace raft::http
