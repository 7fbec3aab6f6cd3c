// A counter whose tenth command has the error that $FAULTS names. The run of an
// empty input has fewer commands.
#include <climits>
#include <cstdlib>
#include <memory>
#include <string>
#include <string_view>

#include "harness/node_sim/simulation.h"

namespace {

void Misbehave() {
  // NOLINTNEXTLINE(concurrency-mt-unsafe): no thread changes the environment.
  const char* const named = std::getenv("FAULTS");
  const std::string_view fault = named == nullptr ? "" : named;
  auto owner = std::make_unique<int>(fault == "overflow" ? INT_MAX : 0);
  int* volatile number = owner.get();
  if (fault == "freed") owner.reset();
  // NOLINTNEXTLINE(performance-no-int-to-ptr)
  if (fault == "wild") number = reinterpret_cast<int*>(16);
  if (fault == "abort") std::abort();
  ++*number;
}

class Counter final : public raft::StateMachine {
 public:
  raft::Result<std::string> Apply(const raft::Entry& /*entry*/) override {
    if (++count_ == 10) Misbehave();
    return "";
  }
  raft::Result<std::string> Changed(
      const raft::Entry& /*entry*/,
      const raft::MembershipChange& /*change*/) override {
    return "";
  }
  std::string Query(std::string_view /*query*/) override { return ""; }
  Picture TakePicture() override {
    return Bytes([count = count_] { return std::to_string(count); });
  }
  raft::Result<void> Restore(const raft::Snapshot& from) override {
    count_ = std::stoi("0" + std::string(from.data.view()));
    return {};
  }

 private:
  int count_ = 0;
};

}  // namespace

harness::Workload harness::SimulatedWorkload() {
  return {.make = [] { return std::make_unique<Counter>(); },
          .command = [](Draw&) { return "add"; }};
}
