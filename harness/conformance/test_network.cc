#include "harness/conformance/test_network.h"

#include <fmt/ranges.h>

#include <algorithm>
#include <thread>
#include <utility>

#include "harness/conformance/check.h"

namespace harness::conformance {

class TestNetwork::Endpoint final : public raft::Receiver {
 public:
  Endpoint(TestNetwork& network, raft::NodeId id)
      : network_(network), id_(id) {}

  raft::Result<void> Deliver(raft::Message&& message) override {
    auto lock = Enter("Deliver");
    network_.samples_.empty() ? Compare(message) : CompareSample(message);
    ++state.delivered;
    state.newest = std::max(state.newest, message.commit);
    if (std::exchange(state.pauses, false)) {
      ++state.calls;
      network_.changed_.wait_for(lock, network_.options_.quiet,
                                 [this] { return !network_.failure_.empty(); });
      --state.calls;
    }
    if (state.refuses) return raft::Fail(raft::ErrorCode::kUnavailable, "busy");
    return {};
  }
  void Unreachable(raft::NodeId id) override {
    const auto lock = Enter("Unreachable");
    ++state.unreachable[id];
  }
  void SnapshotEnded(raft::NodeId id, bool arrived) override {
    const auto lock = Enter("SnapshotEnded");
    state.snapshots_ended[id].push_back(arrived);
  }
  void Removed() override { const auto lock = Enter("Removed"); }

  // REQUIRES: the caller holds the mutex.
  void Report(std::string_view expected, std::string_view actual) {
    if (!network_.failure_.empty()) return;
    network_.failure_ = Mismatch(fmt::format("node {}", id_), expected, actual);
    network_.changed_.notify_all();
  }

  ReceiverState state;
  std::shared_ptr<raft::PeerTransport> transport;
  std::string address;
  bool at_most_once = false;

 private:
  std::unique_lock<std::mutex> Enter(const std::string& call) {
    std::unique_lock lock(network_.mutex_);
    if (state.stopped) Report("no call after Stop", call);
    if (state.calls > 0) Report("one call at a time", call + " during Deliver");
    network_.changed_.notify_all();
    return lock;
  }
  void Compare(const raft::Message& message) {
    const auto found = network_.sent_.find(message.commit);
    if (found == network_.sent_.end() || message.to != id_) {
      return Report("a message that was sent to this node", Show(message));
    }
    Sent& sent = found->second;
    if (message != sent.message) Report(Show(sent.message), Show(message));
    if (++sent.deliveries > 1 && at_most_once) {
      Report("1 delivery (delivers_at_most_once)", "2 of " + Show(message));
    }
  }
  void CompareSample(const raft::Message& message) {
    for (SentSample& sent : network_.samples_) {
      if (sent.sample.message != message || message.to != id_) continue;
      if (++sent.deliveries > sent.copies && at_most_once) {
        Report("1 delivery (delivers_at_most_once)", "2 of " + Show(message));
      }
      return;
    }
    const MessageSample& awaited = network_.samples_.back().sample;
    Report(fmt::format("the {} {}", awaited.name, Show(awaited.message)),
           fmt::format(
               "it with another `{}`: {}",
               fmt::join(DifferingFields(awaited.message, message), "`, `"),
               Show(message)));
  }

  TestNetwork& network_;
  const raft::NodeId id_;
};

TestNetwork::TestNetwork(MakeTransport make, TransportCheckOptions options)
    : make_(std::move(make)), options_(std::move(options)) {}

TestNetwork::~TestNetwork() {
  for (const auto& [id, node] : nodes_) Kill(id);
}

void TestNetwork::Start(raft::NodeId id, const std::string& address) {
  const TransportUnderTest made = make_(id, address);
  if (!made.transport) FailOn(Mismatch("MakeTransport", "a transport", "null"));
  Endpoint& node =
      *endpoints_.emplace_back(std::make_unique<Endpoint>(*this, id));
  node.at_most_once = made.transport->limits().delivers_at_most_once;
  ValueOf("Start", made.transport->Start(node));
  node.transport = made.transport;
  nodes_[id] = &node;
  if (made.address) node.address = made.address();
  for (const auto& [other, peer] : nodes_) {
    ValueOf("SetMember", node.transport->SetMember(other, peer->address));
  }
}

void TestNetwork::Announce(raft::NodeId id) {
  for (const auto& [other, peer] : nodes_) {
    ValueOf("SetMember", peer->transport->SetMember(id, address(id)));
  }
}

void TestNetwork::Stop(raft::NodeId id) {
  Endpoint& node = *nodes_.at(id);
  if (node.transport) node.transport->Stop();
  const std::lock_guard lock(mutex_);
  node.state.stopped = true;
  if (node.state.calls > 0) {
    node.Report("Stop to wait for the receiver", "a return during Deliver");
  }
}

void TestNetwork::Kill(raft::NodeId id) {
  Stop(id);
  nodes_.at(id)->transport = nullptr;
}

raft::PeerTransport& TestNetwork::transport(raft::NodeId id) {
  return *nodes_.at(id)->transport;
}

std::string TestNetwork::address(raft::NodeId id) const {
  return nodes_.at(id)->address;
}

raft::Index TestNetwork::Send(raft::Message message) {
  std::unique_lock lock(mutex_);
  const raft::Index number = sent_.size() + 1;
  message.commit = number;
  sent_[number].message = message;
  lock.unlock();
  raft::PeerTransport& sender = transport(message.from);
  sender.Send(std::move(message));
  return number;
}

void TestNetwork::ExpectDelivery(const raft::Message& message) {
  raft::Index first = raft::kMaxIndex;
  Await(
      message.to, "Deliver of " + Show(message),
      [&](const ReceiverState& state) { return state.newest >= first; },
      [&] { first = std::min(first, Send(message)); });
}

void TestNetwork::ExpectDelivery(const MessageSample& sample) {
  std::unique_lock lock(mutex_);
  samples_.push_back({sample});
  lock.unlock();
  Await(
      sample.message.to,
      fmt::format("Deliver of the {} {}", sample.name, Show(sample.message)),
      [&](const ReceiverState&) { return samples_.back().deliveries > 0; },
      [&] {
        lock.lock();
        ++samples_.back().copies;
        lock.unlock();
        transport(sample.sender).Send(raft::Message(sample.message));
      });
}

void TestNetwork::ExpectNoDelivery(const raft::Message& message,
                                   std::string_view when) {
  const raft::Index number = Send(message);
  std::this_thread::sleep_for(options_.quiet);
  Verify();
  if (state(message.to).newest < number) return;
  FailOn(Mismatch(when, "no delivery", Show(message)));
}

void TestNetwork::Await(raft::NodeId id, std::string_view expected,
                        const std::function<bool(const ReceiverState&)>& holds,
                        const std::function<void()>& retry) {
  std::chrono::milliseconds waited{0};
  while (waited < options_.timeout) {
    retry();
    const auto interval = std::chrono::milliseconds(20) + waited / 2;
    std::unique_lock lock(mutex_);
    const bool ended = changed_.wait_for(lock, interval, [&] {
      return !failure_.empty() || holds(nodes_.at(id)->state);
    });
    if (ended) return FailOn(failure_);
    waited += interval;
  }
  FailOn(Mismatch(fmt::format("node {}", id), expected,
                  fmt::format("no such call in {} ms", waited.count())));
}

ReceiverState TestNetwork::state(raft::NodeId id) {
  const std::lock_guard lock(mutex_);
  return nodes_.at(id)->state;
}

void TestNetwork::Set(raft::NodeId id, bool ReceiverState::* flag, bool value) {
  const std::lock_guard lock(mutex_);
  nodes_.at(id)->state.*flag = value;
}

void TestNetwork::Verify() {
  const std::lock_guard lock(mutex_);
  FailOn(failure_);
}

}  // namespace harness::conformance
