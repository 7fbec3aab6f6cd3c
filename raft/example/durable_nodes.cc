// Three nodes with threads and disks of their own, in one program: write, stop
// all of them, start them again, and read what was written. A real system would
// have one node per process and raft/cluster/http between them.
//
//   durable_nodes DIRECTORY
#include <chrono>
#include <filesystem>
#include <iostream>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "raft/cluster/node/disk_log.h"
#include "raft/cluster/node/node.h"
#include "raft/durable/file_system/posix_file_system.h"
#include "raft/example/kv/command.h"
#include "raft/example/kv/store.h"
#include "raft/transport/exchange.h"

namespace {

// The key-value store, as a node runs it. Where value() is called nothing can
// fail here; it would throw.
class StoreMachine : public raft::StateMachine {
 public:
  raft::Result<std::string> Apply(const raft::Entry& entry) override {
    const kv::Outcome outcome =
        store_.Apply(kv::Decode(entry.data.view()).value());
    return std::string(outcome.value.view());  // What was there before.
  }
  raft::Result<std::string> Changed(const raft::Entry&,
                                    const raft::MembershipChange&) override {
    return std::string();
  }
  std::string Query(std::string_view key) override {
    return std::string(store_.Get(key).value_or(raft::Payload()).view());
  }
  Picture TakePicture() override {
    return [store = store_](const Put& put) -> raft::Result<void> {
      store.WriteTo(put);
      return {};
    };
  }
  raft::Result<void> Restore(const raft::Snapshot& snapshot) override {
    store_ = kv::Store::Restore(snapshot.data.view()).value();
    return {};
  }

 private:
  kv::Store store_;
};

// One member. Its parts are born in this order, and end in the reverse one.
struct Member {
  Member(raft::Exchange& exchange, raft::NodeId id,
         const std::string& directory)
      : line(exchange, id) {
    raft::NodeOptions options;
    options.config.id = id;
    options.config.disable_proposal_forwarding = true;
    options.founders = {{1, {}}, {2, {}}, {3, {}}};
    options.tick = std::chrono::milliseconds(20);
    raft::durable::DiskOptions disk;
    disk.log_directory = directory + "/log-" + std::to_string(id);
    disk.snapshot_directory = directory + "/snapshots-" + std::to_string(id);
    const auto files = [] {
      return std::make_unique<raft::durable::PosixFileSystem>();
    };
    auto log = raft::DiskLog::Open(disk, files, options.founders);
    node = raft::Node::Start(options, std::move(log).value(), line, machine)
               .value();
  }

  StoreMachine machine;
  raft::Exchange::Line line;
  std::unique_ptr<raft::Node> node;
};

class Cluster {
 public:
  explicit Cluster(const std::string& directory) {
    for (const raft::NodeId id : {1, 2, 3}) {
      members_.push_back(std::make_unique<Member>(exchange_, id, directory));
    }
  }
  // Asks one after the other until one leads and the command is applied. After
  // an unknown outcome that is safe, too: the store applies each number once.
  void Write(const kv::Command& command) {
    const raft::Payload data(kv::Encode(command));
    for (size_t i = 0;; ++i) {
      raft::Node& node = *members_[i % members_.size()]->node;
      if (node.Propose(data, 50).outcome == raft::Outcome::kApplied) return;
      (void)node.Read("", 50);  // Somebody leads when that is answered.
    }
  }
  // Any node may answer a read.
  std::string Read(const std::string& key) {
    return members_[0]->node->Read(key, 500).value;
  }

 private:
  raft::Exchange exchange_;
  std::vector<std::unique_ptr<Member>> members_;
};

}  // namespace

int main(int argc, char** argv) {
  if (argc != 2) {
    std::cerr << "usage: durable_nodes DIRECTORY\n";
    return 2;
  }
  std::filesystem::create_directories(argv[1]);
  kv::Command put = {kv::Command::Kind::kPut, /*client=*/1, 0, "color", "", ""};
  {
    Cluster cluster(argv[1]);
    for (const char* color : {"red", "green", "blue"}) {
      ++put.sequence;
      put.value = color;
      cluster.Write(put);
      std::cout << "wrote " << put.key << " = " << color << '\n';
    }
  }
  std::cout << "all three nodes have stopped\n";
  Cluster again(argv[1]);
  const std::string color = again.Read(put.key);
  std::cout << "after a restart: " << put.key << " = " << color << '\n';
  return color == put.value && std::cout.flush() ? 0 : 1;
}
