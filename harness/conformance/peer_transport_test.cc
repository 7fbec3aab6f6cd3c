#include "harness/conformance/peer_transport.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <chrono>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <set>
#include <string>
#include <utility>

#include "harness/conformance/message_samples.h"
#include "raft/cluster/http/net/loop.h"
#include "raft/cluster/http/peer/http_transport.h"
#include "raft/transport/exchange.h"

namespace harness {
namespace {

using testing::ContainsRegex;
using testing::ElementsAre;

TEST(TransportSuite, HttpTransportConforms) {
  raft::http::Loop loop;
  const auto make = [&](raft::NodeId id, const std::string& address) {
    const std::string host = "http://127.0.0.1:";
    raft::http::PeerOptions peer;
    peer.own.node = id;
    raft::http::ServerOptions server;
    if (!address.empty()) server.port = std::stoi(address.substr(host.size()));
    auto http = std::make_shared<raft::http::HttpTransport>(loop, peer, server);
    return harness::TransportUnderTest{
        http, [=] { return host + std::to_string(http->port()); }};
  };
  const harness::ConformanceResult result = harness::CheckPeerTransport(make);
  EXPECT_TRUE(result);
  EXPECT_THAT(result.not_checked, ElementsAre());
}

TEST(TransportSuite, ExchangeConforms) {
  raft::Exchange exchange;
  const auto make = [&](raft::NodeId id, const std::string&) {
    return TransportUnderTest{
        std::make_shared<raft::Exchange::Line>(exchange, id)};
  };
  const ConformanceResult result = CheckPeerTransport(make);
  EXPECT_TRUE(result);
  EXPECT_EQ(result.not_checked.size(), 2U);
  EXPECT_FALSE(CheckPeerTransport(make, {.only = "no such claim"}));
}

enum class Bug {
  kNone,
  kDuplicates,
  kHidesItsLimit,
  kOverlapsCalls,
  kNeverReconnects,
  kHidesLoss,
  kKeepsOldAddress,
  kKeepsRemovedMember,
  kNeverConfirms,
  kConfirmsNoChunk,
  kAlwaysConfirms,
  kConfirmsEarly,
  kDeliversAfterStop,
  kSendsAfterStop,
};

struct Wires {
  std::mutex mutex;
  std::map<std::string, raft::Receiver*> listeners;
  int addresses = 0;
  // May change a message, and returns false to drop it.
  std::function<bool(raft::Message&)> filter;
};

// Delivers in the sender's thread, so a short timeout decides no test.
class FaultyTransport : public raft::PeerTransport {
 public:
  FaultyTransport(Wires& wires, std::string address, Bug bug)
      : wires_(wires), address_(std::move(address)), bug_(bug) {}

  raft::Result<void> Start(raft::Receiver& receiver) override {
    wires_.listeners[address_] = receiver_ = &receiver;
    return {};
  }
  void Send(raft::Message&& message) override {
    std::unique_lock lock(wires_.mutex);
    if (stopped_ && bug_ != Bug::kSendsAfterStop) return;
    raft::Receiver* peer = wires_.listeners[members_[message.to]];
    const bool snapshot = message.type == raft::MessageType::kSnap;
    if (bug_ == Bug::kOverlapsCalls) lock.unlock();
    if (wires_.filter && !wires_.filter(message)) return;
    if (bug_ == Bug::kDuplicates) (void)peer->Deliver(raft::Message(message));
    if (bug_ == Bug::kHidesItsLimit && !message.entries.empty() &&
        message.entries[0].data.size() > 65'535) {
      return;
    }
    if (snapshot && bug_ == Bug::kConfirmsEarly) {
      return receiver_->SnapshotEnded(message.to, true);
    }
    const bool taken = peer != nullptr && peer->Deliver(raft::Message(message));
    if (snapshot && bug_ != Bug::kNeverConfirms &&
        (message.snapshot || bug_ != Bug::kConfirmsNoChunk)) {
      receiver_->SnapshotEnded(message.to,
                               taken || bug_ == Bug::kAlwaysConfirms);
    }
    if (taken) return;
    if (bug_ != Bug::kHidesLoss) receiver_->Unreachable(message.to);
    if (bug_ == Bug::kNeverReconnects) members_.erase(message.to);
  }
  raft::Result<void> SetMember(raft::NodeId id,
                               std::string_view address) override {
    if (bug_ != Bug::kKeepsOldAddress) members_.erase(id);
    members_.emplace(id, address);
    return {};
  }
  void RemoveMember(raft::NodeId id) override {
    if (bug_ != Bug::kKeepsRemovedMember) members_.erase(id);
  }
  void Stop() override {
    const std::lock_guard lock(wires_.mutex);
    stopped_ = true;
    if (bug_ != Bug::kDeliversAfterStop) wires_.listeners.erase(address_);
  }
  raft::TransportLimits limits() const override {
    return {.delivers_at_most_once = true};
  }

 private:
  Wires& wires_;
  const std::string address_;
  const Bug bug_;
  raft::Receiver* receiver_ = nullptr;
  std::map<raft::NodeId, std::string> members_;
  bool stopped_ = false;
};

ConformanceResult Check(Bug bug, const TransportCheckOptions& options,
                        std::function<bool(raft::Message&)> filter = nullptr) {
  Wires wires;
  wires.filter = std::move(filter);
  return CheckPeerTransport(
      [&](raft::NodeId, std::string address) {
        if (address.empty()) address = std::to_string(++wires.addresses);
        return TransportUnderTest{
            std::make_shared<FaultyTransport>(wires, address, bug),
            [address] { return address; }};
      },
      options);
}

void ExpectFailure(Bug bug, const std::string& claim, const std::string& text) {
  // An overlap ends the wait for it.
  const std::chrono::milliseconds time(bug == Bug::kOverlapsCalls ? 30'000 : 1);
  EXPECT_THAT(Check(bug, {time, time, claim}).failures,
              ElementsAre(ContainsRegex(text)));
}

TEST(TransportSuite, TheFaultyTransportConformsWithoutABug) {
  EXPECT_TRUE(Check(Bug::kNone, {}));
}

using Clear = void (*)(raft::Message&);
template <auto Field>
void ClearField(raft::Message& message) {
  message.*Field = {};
}
template <auto Field>
void ClearInEntries(raft::Message& message) {
  raft::EntryList entries;
  for (raft::Entry entry : message.entries) {
    entry.*Field = {};
    entries.push_back(entry);
  }
  message.entries = entries;
}

TEST(TransportSuite, NamesEachKindAndFieldThatIsLost) {
  using raft::Entry;
  using raft::Message;
  constexpr std::pair<const char*, Clear> kFields[] = {
      {"reject", ClearField<&Message::reject>},
      {"from", ClearField<&Message::from>},
      {"term", ClearField<&Message::term>},
      {"log_term", ClearField<&Message::log_term>},
      {"index", ClearField<&Message::index>},
      {"commit", ClearField<&Message::commit>},
      {"vote", ClearField<&Message::vote>},
      {"reject_hint", ClearField<&Message::reject_hint>},
      {"context", ClearField<&Message::context>},
      {"snapshot", ClearField<&Message::snapshot>},
      {"entries", ClearField<&Message::entries>},
      {"entries", ClearInEntries<&Entry::term>},
      {"entries", ClearInEntries<&Entry::index>},
      {"entries", ClearInEntries<&Entry::type>},
      {"entries", ClearInEntries<&Entry::data>}};
  const TransportCheckOptions options = {
      std::chrono::milliseconds(1), {}, "unchanged"};
  std::set<std::string> cleared;
  for (const auto& sample : conformance::MessageSamples(1, 2, 3)) {
    const auto others = [&](const Message& one) {
      return one != sample.message;
    };
    EXPECT_THAT(Check(Bug::kNone, options, others).failures,
                ElementsAre(ContainsRegex("Deliver of the " + sample.name)));
    for (const auto& [name, clear] : kFields) {
      Message damaged = sample.message;
      clear(damaged);
      if (damaged == sample.message) continue;
      cleared.insert(name);
      const auto damage = [&](Message& one) {
        if (one == sample.message) one = damaged;
        return true;
      };
      EXPECT_THAT(Check(Bug::kNone, options, damage).failures,
                  ElementsAre(ContainsRegex("the " + sample.name +
                                            " .*another `" + name + "`:")));
    }
  }
  EXPECT_EQ(cleared.size(), 11U);
}

TEST(TransportSuite, FindsWrongDeliveries) {
  ExpectFailure(Bug::kDuplicates, "unchanged", "expected 1 delivery.*got 2");
  ExpectFailure(Bug::kHidesItsLimit, "Long", "Deliver of .*8388608 bytes");
  ExpectFailure(Bug::kOverlapsCalls, "Concurrent", "Deliver during Deliver");
}

TEST(TransportSuite, FindsWrongHandlingOfLossAndMembers) {
  ExpectFailure(Bug::kNeverReconnects, "refused", "expected Deliver");
  ExpectFailure(Bug::kNeverReconnects, "restarted", "expected Deliver");
  ExpectFailure(Bug::kHidesLoss, "Lost", "expected Unreachable");
  ExpectFailure(Bug::kKeepsOldAddress, "SetMember", "expected Deliver");
  ExpectFailure(Bug::kKeepsRemovedMember, "removed", "expected no delivery");
}

TEST(TransportSuite, FindsWrongReportsOfSnapshots) {
  ExpectFailure(Bug::kNeverConfirms, "confirmed", "expected SnapshotEnded");
  ExpectFailure(Bug::kConfirmsNoChunk, "confirmed", "for the snapshot chunk");
  ExpectFailure(Bug::kConfirmsEarly, "confirmed", "before SnapshotEnded");
  ExpectFailure(Bug::kAlwaysConfirms, "failed", "expected false, got true");
}

TEST(TransportSuite, FindsWrongShutdowns) {
  ExpectFailure(Bug::kOverlapsCalls, "Stop waits", "a return during Deliver");
  ExpectFailure(Bug::kDeliversAfterStop, "stopped", "no call after Stop");
  ExpectFailure(Bug::kSendsAfterStop, "stopped", "Send after Stop");
}

}  // namespace
}  // namespace harness
