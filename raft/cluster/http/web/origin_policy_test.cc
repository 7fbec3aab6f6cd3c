#include "raft/cluster/http/web/origin_policy.h"

#include <gtest/gtest.h>

#include <string>
#include <utility>
#include <vector>

namespace raft::http {
namespace {

unsigned StatusAt(const std::string& local_ip, const OriginPolicy& policy,
                  std::string method, Headers headers) {
  const Request request{std::move(method), "/", std::move(headers), {}};
  const auto refusal = RefuseForeign(
      policy, request, [&] { return Address{false, local_ip, 2379}; });
  return refusal ? refusal->status : 200;
}

OriginPolicy Checking() {
  return {.check_origin = true,
          .own_hosts = {"node1"},
          .origins = {{true, "proxy.test", 443}}};
}

TEST(OriginPolicy, AcceptsOwnAndConfiguredOrigins) {
  for (const char* origin : {"http://127.0.0.1:2379", "http://localhost:2379",
                             "http://NODE1:2379", "https://proxy.test"}) {
    EXPECT_EQ(StatusAt("127.0.0.1", Checking(), "POST", {{"Origin", origin}}),
              200U)
        << origin;
  }
  EXPECT_EQ(
      StatusAt("::1", Checking(), "PUT", {{"Origin", "http://[::1]:2379"}}),
      200U);
  EXPECT_EQ(StatusAt("10.0.0.1", Checking(), "PUT", {}), 200U);
}

TEST(OriginPolicy, RefusesChangesFromOtherOriginsWhateverTheHost) {
  for (const char* origin :
       {"", "null", "http://other.test:2379", "http://10.0.0.1:80",
        "https://10.0.0.1:2379", "http://localhost:2379", "http://proxy.test",
        "https://proxy.test.other.test"}) {
    const Headers headers{{"Origin", origin}, {"Host", "other.test:2379"}};
    EXPECT_EQ(StatusAt("10.0.0.1", Checking(), "POST", headers), 403U)
        << origin;
    EXPECT_EQ(StatusAt("10.0.0.1", Checking(), "GET", headers), 200U) << origin;
    EXPECT_EQ(StatusAt("10.0.0.1", {}, "POST", headers), 403U) << origin;
    EXPECT_EQ(StatusAt("10.0.0.1", {.check_origin = false}, "POST", headers),
              200U);
  }
}

TEST(OriginPolicy, WithoutTlsAServerRefusesForeignHostsByDefault) {
  const auto status = [](const OriginPolicy& policy, bool tls,
                         Headers headers) {
    return StatusAt("10.0.0.1", WithOwnNames(policy, "own.test", tls), "GET",
                    std::move(headers));
  };
  const Headers foreign{{"Host", "other.test"}};
  EXPECT_EQ(status({}, false, foreign), 421U);
  EXPECT_EQ(status({}, false, {{"Host", "own.test"}}), 200U);
  EXPECT_EQ(status({}, true, foreign), 200U);
  EXPECT_EQ(status({.allowed_hosts = {"*"}}, false, foreign), 200U);
  const OriginPolicy peers = {.trusted_header = "Sec-Peer"};
  EXPECT_EQ(status(peers, false, foreign), 421U);
  EXPECT_EQ(status(peers, false, {{"Host", "other.test"}, {"Sec-Peer", "1"}}),
            200U);
}

TEST(OriginPolicy, AnAllowListRefusesOtherHostsForReadsToo) {
  OriginPolicy policy = Checking();
  policy.allowed_hosts = {"kv.test"};
  policy.more_hosts = [] { return std::vector<std::string>{"member.test"}; };
  for (const char* host : {"kv.test", "KV.test:1", "kv.test.", "node1:2379",
                           "proxy.test", "", "[::1]:2379", "[fe80::2%25eth0]",
                           "10.1.2.3:80", "LOCALHOST", "member.test"}) {
    EXPECT_EQ(StatusAt("::1", policy, "GET", {{"Host", host}}), 200U) << host;
  }
  for (const char* host :
       {"other.test", "kv.test.other.test", "127.0.0.1.other.test",
        "localhost.other.test", "10.1.2.3%.other.test", "."}) {
    EXPECT_EQ(StatusAt("::1", policy, "GET", {{"Host", host}}), 421U) << host;
  }
}

}  // namespace
}  // namespace raft::http
