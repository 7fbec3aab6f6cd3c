// A counter with the bugs that $FAULTS names.
#include <cstdlib>
#include <memory>
#include <stdexcept>
#include <string>
#include <string_view>

#include "harness/node_sim/simulation.h"

namespace {

bool Has(std::string_view fault) {
  // NOLINTNEXTLINE(concurrency-mt-unsafe): no thread changes the environment.
  const char* const faults = std::getenv("FAULTS");
  return faults != nullptr && std::string_view(faults).contains(fault);
}

class Counter final : public raft::StateMachine {
 public:
  raft::Result<std::string> Apply(const raft::Entry& /*entry*/) override {
    ++count_;
    if (count_ == 1 && Has("early")) throw std::runtime_error("early");
    if (count_ == 2 && Has("apply")) *nowhere_ = 1;
    while (count_ == 2 && Has("loop")) nowhere_ = nullptr;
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
    count_ = std::stoi("0" + std::string(from.data.view()));
    if (count_ != 0 && Has("restore")) *nowhere_ = 1;
    return {};
  }

 private:
  int count_ = 0;
  int* volatile nowhere_ = nullptr;
};

}  // namespace

int main(int argc, char** argv) {
  return harness::SimulationMain(
      {.make = [] { return std::make_unique<Counter>(); },
       .command =
           [](harness::Draw& draw) {
             return std::to_string(draw.Below(1 << 30));
           },
       .check =
           [](raft::StateMachine& machine) {
             return !Has("late") || machine.Query("") != "3";
           }},
      argc, argv);
}
