// Simulates LsmSums in real folders. $MUTANT may name a bug to add.
#include <cstdlib>
#include <filesystem>
#include <map>
#include <utility>

#include "harness/node_sim/example/lsm_sums.h"
#include "harness/node_sim/simulation.h"

namespace {

// A reference in memory saves most opens of a database.
class MemorySums final : public raft::StateMachine {
 public:
  raft::Result<std::string> Apply(const raft::Entry& entry) override {
    Add("sum/" + std::string(entry.data.view()));
    return Query(entry.data.view().substr(0, entry.data.view().find(' ')));
  }
  raft::Result<std::string> Changed(
      const raft::Entry& /*entry*/,
      const raft::MembershipChange& /*change*/) override {
    return {};
  }
  std::string Query(std::string_view key) override {
    const auto found = sums_.find("sum/" + std::string(key));
    return found == sums_.end() ? "0" : std::to_string(found->second);
  }
  Picture TakePicture() override {
    std::ostringstream lines;
    for (const auto& [key, sum] : sums_) lines << key << ' ' << sum << '\n';
    return Bytes([text = lines.str()] { return text; });
  }
  raft::Result<void> Restore(const raft::Snapshot& snapshot) override {
    sums_.clear();
    Add(std::string(snapshot.data.view()));
    return {};
  }

 private:
  void Add(const std::string& text) {
    std::istringstream lines(text);
    uint64_t number = 0;
    for (std::string key; lines >> key >> number;) sums_[key] += number;
  }

  std::map<std::string, uint64_t> sums_;
};

class MutantSums final : public LsmSums {
 public:
  MutantSums(const std::string& folder, std::string bug)
      : LsmSums(Newest(folder)), folder_(folder), bug_(std::move(bug)) {}

  raft::Result<void> FlushState() override {
    return bug_ == "no_sync" ? raft::Result<void>() : LsmSums::FlushState();
  }
  raft::Result<void> Restore(const raft::Snapshot& snapshot) override {
    if (bug_ == "half_restore_in_new_folder") Open(Newest(folder_) + "+");
    if (bug_.starts_with("half_restore"))
      Commit(lsm::WriteBatch(), snapshot.index);
    return LsmSums::Restore(snapshot);
  }

 protected:
  void Commit(lsm::WriteBatch batch, raft::Index index) override {
    if (bug_ == "index_apart")
      LsmSums::Commit(batch, DurableIndex().value_or(0));
    LsmSums::Commit(batch, index);
  }

 private:
  static std::string Newest(const std::string& folder) {
    std::string path = folder + "/db";
    while (std::filesystem::exists(path + "+")) path += "+";
    return path;
  }

  const std::string folder_;
  const std::string bug_;
};

}  // namespace

int main(int argc, char** argv) {
  const auto key = [](harness::Draw& draw) {
    return std::to_string(draw.Below(4));
  };
  harness::Workload workload;
  workload.name = "sums";
  workload.query = key;
  workload.command = [key](harness::Draw& draw) {
    const std::string chosen = key(draw);
    return chosen + " " + std::to_string(1 + draw.Below(1'000'000));
  };
  workload.make = [] { return std::make_unique<MemorySums>(); };
  workload.real_folders = true;
  workload.open = [](const harness::NodeStorage& storage) {
    return std::make_unique<LsmSums>(storage.directory);
  };
  // NOLINTNEXTLINE(concurrency-mt-unsafe): no thread runs yet.
  if (const char* const bug = std::getenv("MUTANT")) {
    workload.open = [bug](const harness::NodeStorage& storage) {
      return std::make_unique<MutantSums>(storage.directory, bug);
    };
  }
  return harness::SimulationMain(workload, argc, argv);
}
