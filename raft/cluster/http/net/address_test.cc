#include "raft/cluster/http/net/address.h"

#include <gtest/gtest.h>

namespace raft::http {
namespace {

TEST(Address, ReadsWhatMembersWrite) {
  EXPECT_EQ(ParseAddress("http://127.0.0.1:12379"),
            (Address{false, "127.0.0.1", 12379}));
  EXPECT_EQ(ParseAddress("https://node-1.example.com:2380/"),
            (Address{true, "node-1.example.com", 2380}));
  EXPECT_EQ(ParseAddress("http://[::1]:80"), (Address{false, "::1", 80}));
}

TEST(Address, IsWrittenAsAHostHeaderHasIt) {
  EXPECT_EQ(HostAndPort({false, "a", 1}), "a:1");
  EXPECT_EQ(HostAndPort({true, "::1", 2}), "[::1]:2");
}

TEST(Address, RefusesAllElse) {
  for (const char* text :
       {"", "http://", "127.0.0.1:1", "http://a", "http://a:", "http://a:0",
        "http://a:65536", "http://a:1x", "http://:1", "http://a:1/x",
        "http://a b:1", "http://a\r\nX:1", "http://::1:80", "http://[]:80",
        "unix://a:1", "http://user@a:1"}) {
    const auto address = ParseAddress(text);
    ASSERT_FALSE(address.has_value()) << text;
    EXPECT_EQ(address.error().code, ErrorCode::kBadConfig);
  }
  EXPECT_EQ(ParseAddress("a:1").error().Text(),
            "invalid address 'a:1': expected http://HOST:PORT or "
            "https://HOST:PORT");
}

TEST(Address, RecognizesLoopbackAndWildcardHosts) {
  for (const char* host :
       {"localhost", "LocalHost", "127.0.0.1", "127.9.9.9", "::1", "0::1"}) {
    EXPECT_TRUE(IsLoopback(host)) << host;
    EXPECT_FALSE(IsWildcard(host)) << host;
  }
  for (const char* host : {"0.0.0.0", "::", "0::0"}) {
    EXPECT_FALSE(IsLoopback(host)) << host;
    EXPECT_TRUE(IsWildcard(host)) << host;
  }
  for (const char* host : {"", "1", "127.example", "10.0.0.127", "fe80::1"}) {
    EXPECT_FALSE(IsLoopback(host) || IsWildcard(host)) << host;
  }
}

}  // namespace
}  // namespace raft::http
