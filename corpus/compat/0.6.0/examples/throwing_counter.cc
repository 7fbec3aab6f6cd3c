// The program of a state machine that throws at its third command.
#include <cstdint>
#include <memory>
#include <optional>
#include <stdexcept>
#include <string>
#include <string_view>

#include "harness/node_sim/rapidcheck/simulation.h"
#include "harness/node_sim/simulation.h"
#include "raft/base/error.h"
#include "raft/cluster/state_machine.h"
#include "raft/types.h"

namespace {

class Counter final : public raft::StateMachine {
 public:
  raft::Result<std::string> Apply(const raft::Entry& /*entry*/) override {
    if (++count_ == 3) throw std::runtime_error("the counter is full");
    return "";
  }
  raft::Result<std::string> Changed(
      const raft::Entry& /*entry*/,
      const raft::MembershipChange& /*change*/) override {
    return "";
  }
  std::string Query(std::string_view /*query*/) override {
    return std::to_string(count_);
  }
  Picture TakePicture() override {
    return Bytes([count = count_] { return std::to_string(count); });
  }
  raft::Result<void> Restore(const raft::Snapshot& from) override {
    count_ = std::stoull("0" + std::string(from.data.view()));
    return {};
  }
  std::optional<raft::StateDigest> CurrentStateDigest() override {
    return raft::StateDigest{.scheme = 1, .value = count_};
  }

 private:
  uint64_t count_ = 0;
};

bool StartsAtOne(const harness::ClusterStatus& all) { return all[0].id == 1; }

}  // namespace

int main(int argc, char** argv) {
  return harness::SimulationMainWithRapidCheck(
      {.make = [] { return std::make_unique<Counter>(); },
       .command = [](harness::Draw&) { return "add"; },
       .properties = {harness::Always("ids start at 1", StartsAtOne),
                      harness::Sometimes("started", StartsAtOne)}},
      argc, argv);
}
