// Connects to a name whose address changes. This program replaces getaddrinfo.
#include <dlfcn.h>
#include <gtest/gtest.h>
#include <netdb.h>

#include <atomic>
#include <chrono>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

#include "raft/base/error.h"
#include "raft/cluster/http/net/await.h"
#include "raft/cluster/http/net/loop.h"
#include "raft/cluster/http/net/socket.h"

namespace {

constexpr std::string_view kName = "peer.test";
std::atomic<const char*> address_of_name = nullptr;

}  // namespace

// NOLINTNEXTLINE(readability-inconsistent-declaration-parameter-name)
extern "C" int getaddrinfo(const char* name, const char* service,
                           const addrinfo* hints, addrinfo** found) {
  const auto resolve =
      reinterpret_cast<decltype(&getaddrinfo)>(dlsym(RTLD_NEXT, "getaddrinfo"));
  const addrinfo numeric = {.ai_flags = AI_NUMERICHOST,
                            .ai_family = AF_INET,
                            .ai_socktype = SOCK_STREAM,
                            .ai_protocol = 0,
                            .ai_addrlen = 0,
                            .ai_addr = nullptr,
                            .ai_canonname = nullptr,
                            .ai_next = nullptr};
  return name != nullptr && name == kName
             ? resolve(address_of_name, service, &numeric, found)
             : resolve(name, service, hints, found);
}

namespace raft::http {
namespace {

TEST(Connect, ResolvesANameForEachConnection) {
  Loop loop;
  uint16_t port = 0;
  for (const char* const address : {"127.0.0.2", "127.0.0.3"}) {
    address_of_name = address;
    auto listener =
        Listener::Open(loop, address, port, nullptr, [](const SocketPtr&) {});
    ASSERT_TRUE(listener) << listener.error().Text();
    port = (*listener)->port();
    Arrivals<std::string> errors;
    loop.Post([&] {
      Connect(loop, {.host = std::string(kName), .port = port}, nullptr,
              std::chrono::seconds(30), [&](Result<SocketPtr> socket) {
                errors.Put(std::string(socket ? "" : socket.error().Text()));
              });
    });
    EXPECT_EQ(errors.Take(), "") << "the name has moved to " << address;
    loop.RunAndWait([&] { listener->reset(); });
  }
}

}  // namespace
}  // namespace raft::http
