// The same cases on loopback and on the simulated network keep the model
// honest.

#include "raft/cluster/http/net/socket.h"

#include <gtest/gtest.h>

#include <memory>
#include <string>
#include <thread>
#include <vector>

#include "harness/backends/server/test_network.h"
#include "raft/cluster/http/net/await.h"
#include "raft/cluster/http/net/loop.h"

namespace raft::http {
namespace {

constexpr Milliseconds kShort{50};
constexpr Milliseconds kLong{20'000};

// Two ends of one connection.
class SocketTest : public ::testing::TestWithParam<bool> {
 protected:
  static bool IsSimulated() { return GetParam(); }

  template <typename T>
  T Take(Arrivals<T>& arrivals) {
    if (IsSimulated()) network_.WaitUntil([&] { return arrivals.size() > 0; });
    return arrivals.Take();
  }

  void SetUp() override {
    auto listener = Listener::Open(
        loop_, host_, 0, nullptr,
        [this](SocketPtr socket) { accepted_.Put(std::move(socket)); });
    ASSERT_TRUE(listener.has_value()) << listener.error().Text();
    listener_ = *std::move(listener);
    auto connected = ConnectTo(listener_->port());
    ASSERT_TRUE(connected.has_value()) << connected.error().Text();
    near_ = *connected;
    far_ = Take(accepted_);
  }

  void TearDown() override {
    loop_.RunAndWait([this] {
      for (const SocketPtr& socket : {near_, far_}) {
        if (socket != nullptr) socket->Close();
      }
      listener_.reset();
    });
  }

  Result<SocketPtr> ConnectTo(uint16_t port) {
    Arrivals<Result<SocketPtr>> connected;
    Connect(
        loop_, {.host = host_, .port = port}, nullptr, kLong,
        [&](Result<SocketPtr> socket) { connected.Put(std::move(socket)); });
    return Take(connected);
  }

  Result<std::string> Read(const SocketPtr& socket, Milliseconds limit) {
    Arrivals<Result<std::string>> read;
    loop_.Post([&] {
      socket->Read(limit, [&](Result<std::string_view> bytes) {
        if (!bytes) return read.Put(std::unexpected(bytes.error()));
        read.Put(std::string(*bytes));
      });
    });
    return Take(read);
  }

  Result<void> Write(const SocketPtr& socket, std::vector<Piece> pieces,
                     Milliseconds limit) {
    Arrivals<Result<void>> written;
    loop_.Post([&] {
      socket->Write(std::move(pieces), limit,
                    [&](Result<void> result) { written.Put(result); });
    });
    return Take(written);
  }

  harness::server_sim::TestNetwork network_;
  Loop real_loop_;
  Loop& loop_ = IsSimulated() ? network_.loop(1) : real_loop_;
  const std::string host_ =
      IsSimulated() ? harness::server_sim::Tcp::HostOf(1) : "127.0.0.1";
  std::unique_ptr<Listener> listener_;
  Arrivals<SocketPtr> accepted_;
  SocketPtr near_;
  SocketPtr far_;
};

class RealSocketTest : public SocketTest {};

INSTANTIATE_TEST_SUITE_P(BothNetworks, SocketTest, ::testing::Bool());
INSTANTIATE_TEST_SUITE_P(Loopback, RealSocketTest, ::testing::Values(false));

TEST_P(SocketTest, ClosingWithUnreadBytesResetsTheConnection) {
  ASSERT_TRUE(Write(near_, {{"unread", {}}}, kLong));
  network_.Wait(harness::server_sim::kSecond);
  loop_.RunAndWait([this] { far_->Close(); });
  const auto read = Read(near_, kLong);
  ASSERT_FALSE(read.has_value());
  EXPECT_EQ(read.error().Text(), "reading: Connection reset by peer");
}

TEST_P(SocketTest, CarriesPiecesInOrder) {
  std::vector<Piece> pieces;
  std::string wanted;
  for (size_t i = 0; i < 40; ++i) {
    const std::string text(i * 100, static_cast<char>('a' + i % 26));
    pieces.push_back({text, Payload("payload")});
    wanted += text + "payload";
  }
  ASSERT_TRUE(Write(near_, std::move(pieces), kLong));
  std::string read;
  while (read.size() < wanted.size()) read += Read(far_, kLong).value();
  EXPECT_EQ(read, wanted);
}

TEST_P(SocketTest, SaysThatTheOtherEndHasClosed) {
  loop_.Post([this] { near_->EndWriting(); });
  EXPECT_EQ(Read(far_, kLong), "");
  ASSERT_TRUE(Write(far_, {{"still", {}}}, kLong));
  EXPECT_EQ(Read(near_, kLong), "still");
}

TEST_P(SocketTest, LosesPatienceWithOneWhoSaysNothing) {
  const auto read = Read(near_, kShort);
  ASSERT_FALSE(read.has_value());
  EXPECT_EQ(read.error().Text(), "reading: timed out");
  EXPECT_EQ(Read(far_, kLong), "") << "it has closed";
}

TEST_P(SocketTest, LosesPatienceWithOneWhoReadsNothing) {
  const auto written =
      Write(near_, {{std::string(16 << 20, 'x'), {}}}, Milliseconds(300));
  ASSERT_FALSE(written.has_value());
  EXPECT_EQ(written.error().Text(), "writing: timed out");
}

TEST_P(SocketTest, KeepsAnEarlierLimitAlthoughALaterOneWasSetBefore) {
  Arrivals<Result<void>> written;
  loop_.Post([&] {
    near_->Read(kLong, [](const Result<std::string_view>&) {});
    near_->Write({{std::string(16 << 20, 'x'), {}}}, Milliseconds(300),
                 [&](Result<void> result) { written.Put(result); });
  });
  EXPECT_FALSE(Take(written).has_value());
}

TEST_P(SocketTest, AnswersWhatIsUnderWayWhenItIsClosed) {
  Arrivals<bool> read;
  loop_.Post([&] {
    near_->Read(kNoLimit, [&](const Result<std::string_view>& bytes) {
      read.Put(bytes.has_value());
    });
    near_->Close();
  });
  EXPECT_FALSE(Take(read));
  EXPECT_FALSE(Read(near_, kLong).has_value());
  EXPECT_FALSE(Write(near_, {{"x", {}}}, kLong).has_value());
}

TEST_P(RealSocketTest, MayGoWhenItsPatienceIsAboutToEnd) {
  ASSERT_TRUE(Write(far_, {{"x", {}}}, kLong));
  Arrivals<bool> gone;
  std::unique_ptr<Timer> timer;
  loop_.Post([&] {
    near_->Read(kShort, [&](const Result<std::string_view>&) {
      timer = std::make_unique<Timer>(loop_);
      timer->Set(Milliseconds(1), [&] {
        near_->Close();
        near_.reset();
        gone.Put(true);
      });
      // Both times have come when the loop looks again, first the timer's.
      std::this_thread::sleep_for(2 * kShort);
    });
  });
  Take(gone);
  loop_.RunAndWait([&] { timer.reset(); });
}

TEST_P(SocketTest, SaysWhyItCannotConnect) {
  const uint16_t port = listener_->port();
  loop_.RunAndWait([this] { listener_.reset(); });
  const auto refused = ConnectTo(port);
  ASSERT_FALSE(refused.has_value());
  EXPECT_EQ(refused.error().Text(), "connecting to " + host_ + ":" +
                                        std::to_string(port) +
                                        ": Connection refused");
}

TEST_P(SocketTest, SaysWhyItCannotListen) {
  const auto taken = Listener::Open(loop_, host_, listener_->port(), nullptr,
                                    [](const SocketPtr&) {});
  ASSERT_FALSE(taken.has_value());
  EXPECT_EQ(taken.error().Text(), "listening on " + host_ + ":" +
                                      std::to_string(listener_->port()) +
                                      ": Address already in use");
}

TEST_P(RealSocketTest, RefusesToListenOnAnInvalidName) {
  EXPECT_FALSE(
      Listener::Open(loop_, "no host", 0, nullptr, [](const SocketPtr&) {
      }).has_value());
}

// A name is looked up in another thread; this one every machine knows.
TEST_P(RealSocketTest, ConnectsToAName) {
  Arrivals<Result<SocketPtr>> connected;
  Connect(loop_, {.host = "localhost", .port = listener_->port()}, nullptr,
          kLong, [&](Result<SocketPtr> socket) { connected.Put(socket); });
  const auto socket = Take(connected);
  ASSERT_TRUE(socket.has_value()) << socket.error().Text();
  loop_.RunAndWait([&] { (*socket)->Close(); });
}

// The resolver's thread is left alone with what it does, and must find nothing
// of the loop's in its hands.
TEST(Connecting, EndsWithItsLoopAlthoughANameIsLookedUp) {
  for (int round = 0; round < 50; ++round) {
    const auto held = std::make_shared<int>();
    {
      Loop loop;
      Connect(loop, {.host = "localhost", .port = 1}, nullptr, kLong,
              [held](const Result<SocketPtr>&) {});
      loop.RunAndWait([] {});
    }
    ASSERT_EQ(held.use_count(), 1);
  }
}

}  // namespace
}  // namespace raft::http
