// TextMachine: a state machine whose state is the concatenation of its
// commands.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "raft/base/check.h"
#include "raft/cluster/state_machine.h"
#include "raft/types.h"

namespace harness::member {

// The context of a membership change that the machine does not accept. Other
// contexts are appended like commands.
inline constexpr std::string_view kUnacceptable = "unacceptable ";

// A value, so that a recovery can work on a copy.
class TextMachine final : public raft::StateMachine {
 public:
  struct Form {
    bool on_disk = false;
    bool in_pieces = false;  // Of its snapshots.
  };

  explicit TextMachine(Form form) : form_(form) {}

  const Form& form() const { return form_; }
  const std::string& text() const { return state_.text; }
  // Of the last entry or snapshot that it has seen.
  raft::Index index() const { return state_.index; }
  // The process ends. A power cut may take what is not flushed.
  void End(bool loses_unflushed) {
    if (!form_.on_disk) state_ = {};
    if (form_.on_disk && loses_unflushed) state_ = flushed_;
  }

  raft::Result<std::string> Apply(const raft::Entry& entry) override {
    Append(entry.index, entry.data.view());
    return std::to_string(text().size());
  }
  bool Accepts(const raft::Entry& /*entry*/,
               const raft::ConfChangeV2& change) override {
    return change.context.view() != kUnacceptable;
  }
  raft::Result<std::string> Changed(
      const raft::Entry& entry, const raft::MembershipChange& change) override {
    Append(entry.index, change.made ? change.change.context.view() : "");
    return std::to_string(text().size());
  }
  std::string Query(std::string_view /*question*/) override { return text(); }

  Picture TakePicture() override {
    if (!form_.in_pieces)
      return [copy = text()]() -> raft::Result<std::string> { return copy; };
    return [copy = text()](const Put& put) -> raft::Result<void> {
      for (size_t at = 0; at < copy.size(); at += kPieceBytes)
        put(std::string_view(copy).substr(at, kPieceBytes));
      return {};
    };
  }
  raft::Result<void> Restore(const raft::Snapshot& snapshot) override {
    state_ = {std::string(snapshot.data.view()), snapshot.index};
    return {};
  }
  bool RestoresInPieces() const override { return form_.in_pieces; }

  std::optional<raft::Index> DurableIndex() override {
    return form_.on_disk ? std::optional(state_.index) : std::nullopt;
  }
  raft::Result<void> FlushState() override {
    flushed_ = state_;
    return {};
  }

 private:
  static constexpr size_t kPieceBytes = 700;

  struct State {
    std::string text;
    raft::Index index = 0;
  };

  void Append(raft::Index index, std::string_view more) {
    RAFT_CHECK(index > state_.index, "entry {} is applied to the state at {}",
               index, state_.index);
    state_.text += more;
    state_.index = index;
  }

  Form form_;
  State state_;
  State flushed_;
};

}  // namespace harness::member
