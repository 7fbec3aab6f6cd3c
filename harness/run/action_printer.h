// ActionPrinter: the output of `raftproof replay --verbose`.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "harness/action/action.h"
#include "harness/action/named/named_action.h"
#include "harness/world/world.h"

namespace harness {

// Prints each action of one run with the nodes that it changed.
class ActionPrinter {
 public:
  explicit ActionPrinter(const ActionTable& table) : table_(table) {}

  void Show(uint64_t number, const Action& action, const World& world);

 private:
  // Prints the action that delivers each new message, for writing a script.
  void ShowSent(const World& world);

  const ActionTable& table_;
  uint64_t no_ops_ = 0;
  std::vector<MessageName> in_flight_;
  std::vector<std::string> shown_;  // As each node was shown last.
};

}  // namespace harness
