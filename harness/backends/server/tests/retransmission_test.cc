// The simulated TCP after a cut, against times that were measured on Linux.
#include <gtest/gtest.h>

#include "harness/backends/server/os/tcp.h"

namespace harness::server_sim {
namespace {

// Cuts one direction of the link for `cut`, while machine 1 sends a byte.
// Returns when it arrives or the sender gets a reset, in tenths of a second.
Micros ArrivalAfter(Micros cut, bool retransmits, bool cuts_back = false) {
  EventQueue clock;
  Tcp tcp(clock, {.machines = 3, .retransmits = retransmits});
  tcp.listeners(2)[1] = [](const EndpointPtr&) {};
  const EndpointPtr end = tcp.Connect(1, 2, 1);
  Link& link = cuts_back ? tcp.link(2, 1) : tcp.link(1, 2);
  link.cut = true;
  clock.At(cut, [&] {
    link.cut = false;
    tcp.Resume();
  });
  EXPECT_EQ(tcp.Write(*end, "x"), 1U);
  tcp.Flush(end);
  while (end->far->received == 0 && !end->failed &&
         clock.RunNext(1000 * kSecond)) {
  }
  return (clock.now() + (50 * kMillisecond)) / (100 * kMillisecond);
}

TEST(Retransmission, SilencesAStreamAsLongAsLinuxDoes) {
  EXPECT_EQ(ArrivalAfter(900 * kMillisecond, true), 16U);
  EXPECT_EQ(ArrivalAfter(3500 * kMillisecond, true), 66U);
}

TEST(Retransmission, NeedsTheLinkOfTheAcknowledgements) {
  EXPECT_EQ(ArrivalAfter(900 * kMillisecond, true, /*cuts_back=*/true), 16U);
}

// The receiver's keep-alive has closed its end by then.
TEST(Retransmission, WaitsAtMostTwoMinutes) {
  EXPECT_GT(ArrivalAfter(500 * kSecond, true), 5000U);
  EXPECT_LE(ArrivalAfter(500 * kSecond, true), 6200U);
}

TEST(Retransmission, IsOffForOlderTraces) {
  EXPECT_EQ(ArrivalAfter(900 * kMillisecond, false), 9U);
  EXPECT_EQ(ArrivalAfter(900 * kMillisecond, false, /*cuts_back=*/true), 0U);
}

}  // namespace
}  // namespace harness::server_sim
