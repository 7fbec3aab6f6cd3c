// ListMachine: a state machine that remembers all commands, in their order.
#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <utility>

#include "raft/base/error.h"
#include "raft/cluster/state_machine.h"
#include "raft/types.h"

namespace raft {

// The state is text: a line for each command. The answer to a command is how
// many there are by then, that to any question the whole text.
class ListMachine : public StateMachine {
 public:
  // Called before each command, and before each picture is made.
  std::function<void(const Entry&)> on_apply = [](const Entry&) {};
  std::function<Result<void>()> on_picture = [] { return Result<void>(); };
  // False: the state does not grow.
  bool keeps_commands = true;
  // Whether a membership change is accepted.
  std::function<bool(const ConfChangeV2&)> accepts = [](const ConfChangeV2&) {
    return true;
  };

  Result<std::string> Apply(const Entry& entry) override {
    on_apply(entry);
    if (entry.data.view() == "fail") {
      return Fail(ErrorCode::kIo, "the state machine is out of space");
    }
    if (keeps_commands) text_ += std::string(entry.data.view()) + "\n";
    return std::to_string(++count_);
  }
  bool Accepts(const Entry&, const ConfChangeV2& change) override {
    return accepts(change);
  }
  Result<std::string> Changed(const Entry&, const MembershipChange&) override {
    return std::string();
  }
  std::string Query(std::string_view) override { return text_; }
  Picture TakePicture() override {
    return [this, text = text_]() -> Result<std::string> {
      const Result<void> may = on_picture();
      if (!may) return std::unexpected(may.error());
      return text;
    };
  }
  Result<void> Restore(const Snapshot& snapshot) override {
    text_ = snapshot.data.view();
    count_ = 0;
    for (const char c : text_) count_ += c == '\n' ? 1 : 0;
    return {};
  }

 private:
  std::string text_;
  size_t count_ = 0;
};

}  // namespace raft
