// A registry of names as a state machine, for tests that vary one of its parts.
#pragma once

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <map>
#include <memory>
#include <sstream>
#include <string>
#include <string_view>

#include "harness/node_sim/simulation.h"
#include "raft/cluster/state_machine.h"

namespace harness::registry {

using Names = std::map<std::string, std::string>;

// A command is "NAME VALUE", and a query is a name. Applying a command twice
// changes nothing, and its result shows no state.
class Registry : public raft::StateMachine {
 public:
  raft::Result<std::string> Apply(const raft::Entry& entry) override {
    const std::string_view command = entry.data.view();
    const size_t space = command.find(' ');
    return Put(std::string(command.substr(0, space)),
               std::string(command.substr(space + 1)));
  }
  raft::Result<std::string> Changed(const raft::Entry&,
                                    const raft::MembershipChange&) override {
    return "";
  }
  std::string Query(std::string_view name) override {
    const auto found = names_.find(std::string(name));
    return found == names_.end() ? "none" : found->second;
  }
  Picture TakePicture() override {
    return Bytes([this, names = names_] { return Encode(names); });
  }
  raft::Result<void> Restore(const raft::Snapshot& snapshot) override {
    names_ = Decode(snapshot.data.view());
    return {};
  }

 protected:
  virtual std::string Put(const std::string& name, const std::string& value) {
    names_[name] = value;
    return "stored";
  }
  virtual std::string Encode(const Names& names) const {
    std::string lines;
    for (const auto& [name, value] : names)
      lines += fmt::format("{} {}\n", name, value);
    return lines;
  }
  virtual Names Decode(std::string_view bytes) const {
    Names names;
    std::istringstream lines{std::string(bytes)};
    for (std::string name, value; lines >> name >> value;) names[name] = value;
    return names;
  }
  Names& names() { return names_; }

 private:
  Names names_;
};

inline std::string DrawName(Draw& draw) {
  return fmt::format("k{}", draw.Below(4));
}

template <typename Machine>
Workload WorkloadOf() {
  return {.make = [] { return std::make_unique<Machine>(); },
          .command =
              [](Draw& draw) {
                const std::string name = DrawName(draw);
                return fmt::format("{} v{}", name, 10 + draw.Below(90));
              },
          .query = DrawName};
}

inline SimulationResult Search(const Workload& workload,
                               SimulationOptions options = {}) {
  options.out = testing::TempDir();
  return Simulate(workload, options);
}

}  // namespace harness::registry
