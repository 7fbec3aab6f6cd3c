// Writes and opens the state on disk and the fuzz input of release 0.5.0.
//
//   embedder write DIR   creates a member with its state on disk
//   embedder open DIR    restarts it, and prints its state and its members
//   embedder input FILE  writes an input of segments for its fuzzer
//   embedder fuzz FILE   runs that input, and prints the number of commands
#include <array>
#include <chrono>
#include <exception>
#include <iostream>
#include <memory>
#include <optional>
#include <sstream>
#include <string>
#include <utility>

#include "harness/node_sim/simulation.h"
#include "raft/cluster/node/disk_log.h"
#include "raft/cluster/node/node.h"
#include "raft/durable/file_system/posix_file_system.h"
#include "raft/transport/exchange.h"

namespace {

constexpr uint64_t kTicks = 10'000;

// Counts commands. It refuses a membership change whose context is its count,
// so it would decide otherwise if a restarted node asked again.
class Counter final : public raft::StateMachine {
 public:
  explicit Counter(const harness::NodeStorage& storage)
      : files_(storage.make_files()), path_(storage.directory + "/count") {
    if (files_->Kind(path_).value() == raft::durable::PathKind::kFile) {
      std::istringstream(raft::durable::ReadFile(*files_, path_).value()) >>
          index_ >> count_;
    }
  }

  raft::Result<std::string> Apply(const raft::Entry& entry) override {
    index_ = entry.index;
    return std::to_string(++count_);
  }
  bool Accepts(const raft::Entry& /*entry*/,
               const raft::ConfChangeV2& change) override {
    return change.context.view() != std::to_string(count_);
  }
  raft::Result<std::string> Changed(
      const raft::Entry& entry,
      const raft::MembershipChange& /*change*/) override {
    index_ = entry.index;
    return {};
  }
  std::string Query(std::string_view /*query*/) override {
    return std::to_string(count_);
  }
  Picture TakePicture() override {
    return [count = count_] { return std::to_string(count); };
  }
  raft::Result<void> Restore(const raft::Snapshot& snapshot) override {
    index_ = snapshot.index;
    count_ = std::stoull(std::string(snapshot.data.view()));
    return {};
  }
  std::optional<raft::Index> DurableIndex() override { return index_; }
  raft::Result<void> FlushState() override {
    return raft::durable::ReplaceFile(
        *files_, path_, std::to_string(index_) + " " + std::to_string(count_));
  }

 private:
  const std::unique_ptr<raft::durable::FileSystem> files_;
  const std::string path_;
  raft::Index index_ = 0;
  uint64_t count_ = 0;
};

raft::durable::DiskOptions DiskIn(const harness::NodeStorage& storage) {
  raft::durable::DiskOptions disk;
  disk.log_directory = storage.directory + "/log";
  disk.snapshot_directory = storage.directory + "/snapshots";
  disk.log.segment_bytes = 4096;
  disk.reserve_bytes = 0;
  return disk;
}

// Leaves a checkpoint, and after it a refused and an accepted change.
void Fill(raft::Node& node) {
  for (int i = 0; i < 20; ++i) node.Propose(raft::Payload("x"), kTicks);
  while (node.GetGlance().snapshot_counts.checkpoints == 0) {
    node.Read("", kTicks);
  }
  for (const raft::NodeId id : {2, 3}) {
    raft::ConfChangeV2 change;
    change.changes.push_back({raft::ConfChangeType::kAddLearnerNode, id});
    change.context = raft::Payload("20");
    node.Change(change, kTicks);
    node.Propose(raft::Payload("x"), kTicks);
  }
}

void RunMember(const std::string& directory, bool fills) {
  const harness::NodeStorage storage = {
      [] { return std::make_unique<raft::durable::PosixFileSystem>(); },
      directory};
  raft::NodeOptions options;
  options.config = raft::Config::Recommended(1);
  options.config.earlier_promise = 0;
  options.founders = {{1, {}}};
  options.tick = std::chrono::milliseconds(10);
  options.snapshot_every = 18;
  options.result_bytes_max = 100;
  options.yields_when_sick = false;
  options.on_leader_change = [](raft::NodeId, raft::Term) {};
  Counter counter(storage);
  raft::Exchange network;
  raft::Exchange::Line line(network, 1);
  auto log = raft::DiskLog::Open(DiskIn(storage), storage.make_files,
                                 options.founders);
  const auto node =
      raft::Node::Start(options, std::move(log).value(), line, counter).value();
  node->WaitForLeader(kTicks).value();
  if (fills) Fill(*node);
  std::cout << "count " << node->Read("", kTicks).value << ", members";
  const raft::Status status = node->GetStatus().value();
  for (const auto& [id, progress] : status.progress) std::cout << ' ' << id;
  if (!fills) std::cout << node->TakeSnapshot(kTicks).detail;
  node->Stop().value();
  counter.FlushState().value();
}

harness::Workload CounterWorkload(uint64_t& commands) {
  return {
      .command =
          [&commands](harness::Draw&) {
            ++commands;
            return "x";
          },
      .open =
          [](const harness::NodeStorage& storage) {
            return std::make_unique<Counter>(storage);
          },
      .open_log = nullptr,
      .real_folders = false,
      .change_context = [](const raft::ConfChangeV2&,
                           harness::Draw&) { return "2"; },
  };
}

}  // namespace

int main(int argc, char** argv) try {
  if (argc != 3) return 2;
  const std::string command = argv[1];
  uint64_t commands = 0;
  const harness::Workload workload = CounterWorkload(commands);
  raft::durable::PosixFileSystem files;
  if (command == "input") {
    std::array<uint8_t, 4096> data = {};
    const size_t size =
        harness::MutateSimulation(workload, data.data(), 0, data.size(), 1);
    const std::string text(data.begin(), data.begin() + size);
    raft::durable::ReplaceFile(files, argv[2], text).value();
  } else if (command == "fuzz") {
    const std::string text = raft::durable::ReadFile(files, argv[2]).value();
    const std::vector<uint8_t> data(text.begin(), text.end());
    harness::FuzzSimulation(workload, data.data(), data.size());
    std::cout << commands;
  } else {
    RunMember(argv[2], command == "write");
  }
  return 0;
} catch (const std::exception& failure) {
  std::cerr << failure.what() << '\n';
  return 2;
}
