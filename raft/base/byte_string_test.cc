#include "raft/base/byte_string.h"

#include <gtest/gtest.h>
// After gtest, which it builds on.
#include <rapidcheck/gtest.h>

#include <string>
#include <string_view>
#include <utility>

#include "raft/base/payload.h"

namespace raft {
namespace {

const std::string kLong = "too many for a pool" + std::string(5000, '.');

TEST(ByteString, BecomesAPayloadWhereItIs) {
  ByteString bytes(kLong);
  const char* const place = bytes.data();
  const Payload payload = PayloadOf(std::move(bytes));
  EXPECT_EQ(payload.view().data(), place);
  EXPECT_EQ(payload, Payload(kLong));
  EXPECT_EQ(payload.Hash(), Payload(kLong).Hash());
}

TEST(ByteString, GivesMostOfItsBytesWithoutACopyAndFewWithOne) {
  ByteString bytes(kLong);
  const char* const place = bytes.data();
  const std::string_view most = std::string_view(bytes).substr(6);
  const Payload payload = PayloadOf(std::move(bytes), most);
  EXPECT_EQ(payload.view().data(), place);
  EXPECT_EQ(payload.view(), kLong.substr(6));

  ByteString others(kLong);
  const std::string_view few = std::string_view(others).substr(0, 5);
  EXPECT_NE(PayloadOf(std::move(others), few).view().data(), few.data());
}

// Also under AddressSanitizer, which sees what is freed early or never.
RC_GTEST_PROP(ByteStringProperty, AnyPartBecomesThePayloadOfItsBytes,
              (std::string text, bool is_long)) {
  if (is_long) text += kLong;
  const auto begin = *rc::gen::inRange<size_t>(0, text.size() + 1);
  const auto size = *rc::gen::inRange<size_t>(0, text.size() - begin + 1);
  ByteString bytes;
  for (const char byte : text) bytes += byte;
  const std::string_view part = std::string_view(bytes).substr(begin, size);
  const Payload payload = PayloadOf(std::move(bytes), part);
  bytes = "used again, which changes no payload that it gave away";
  RC_ASSERT(payload.view() == std::string_view(text).substr(begin, size));
}

}  // namespace
}  // namespace raft
