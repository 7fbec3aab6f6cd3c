#include "harness/backends/node/calls_only/call_runner.h"

#include <fmt/format.h>

#include <exception>
#include <utility>

#include "harness/action/host.h"
#include "harness/backends/node/result_text.h"
#include "raft/base/payload.h"
#include "raft/confchange/founding.h"

namespace harness::node_sim {

void CallRunner::Start() {
  std::vector<raft::ConfChange> additions;
  for (raft::NodeId id = 1; id <= run_.settings.setup.members(); ++id) {
    additions.push_back({.type = raft::ConfChangeType::kAddNode,
                         .node_id = id,
                         .context = raft::Payload(std::to_string(id))});
  }
  for (const raft::Entry& entry : raft::FoundingEntries(additions))
    log_.push_back(entry);
  last_ = {.term = 2, .index = log_.size() + 1};  // The first leader's entry.
  try {
    current_ = NewReplica();
    CatchUp(*current_);
  } catch (const std::exception& exception) {
    run_.events.Panic(1, exception.what());
  }
}

bool CallRunner::Do(const Action& action) {
  text_.clear();
  if (run_.events.violated()) return false;
  try {
    if (!Dispatch(action)) return false;
  } catch (const std::exception& exception) {
    run_.events.Panic(1, exception.what());
  }
  if (run_.world->wants_notes && HasPreviousRelease(run_.workload))
    text_ = fmt::format("[{}] {}", NameOf(current_->release()), text_);
  run_.member(1).CountCall(log_.size());
  return true;
}

bool CallRunner::Dispatch(const Action& action) {
  switch (action.verb) {
    case Verb::kPropose:
      return Propose(action);
    case Verb::kRetry:
      return Retry(action);
    case Verb::kRead:
      return Read(action);
    case Verb::kSnapshot:
      return TakePicture();
    case Verb::kIsolate:
      return LeaveBehind();
    case Verb::kRestore:
      return Restore(action);
    case Verb::kSync:
      text_ = "flush the state";
      return current_->Flush();
    case Verb::kKill:
    case Verb::kCrash:
      return Reopen(action);
    default:
      return false;
  }
}

std::unique_ptr<LoneReplica> CallRunner::NewReplica() {
  auto replica = std::make_unique<LoneReplica>(run_);
  replica->Open();
  return replica;
}

void CallRunner::CatchUp(LoneReplica& replica) {
  while (!run_.events.violated() && replica.position() < log_.size()) {
    const raft::Entry& entry = log_[replica.position()];
    const std::string result = replica.Apply(entry);
    if (!run_.events.violated() || entry.type != raft::EntryType::kNormal)
      continue;
    const Operation& command = *run_.operations.Unwrap(entry.data.view());
    Describe(", and then apply again", command);
    AddResult(command, result);
  }
}

void CallRunner::Describe(std::string_view call, const Operation& operation) {
  if (!run_.world->wants_notes) return;
  text_ += fmt::format("{} {}", call, run_.operations.Describe(operation));
}

void CallRunner::AddResult(const Operation& operation,
                           const std::string& result) {
  if (!run_.world->wants_notes) return;
  const auto& expected = run_.oracle.last_call().expected;
  if (run_.events.violated() && expected) {
    const ResultTexts texts =
        Contrast(run_.workload, &operation, result, *expected);
    text_ += fmt::format(": got {}, expected {}", texts.actual, texts.expected);
  } else if (!result.empty()) {
    text_ += ": " + ResultText(run_.workload, &operation, result);
  }
}

Operation& CallRunner::Begin(const Action& action, bool is_query) {
  const uint64_t command =
      CommandNumber(action.client, ++sequences_[action.client]);
  return run_.operations.Begin(action, command, is_query);
}

void CallRunner::Append(const Operation& command) {
  log_.push_back({.term = last_.term,
                  .index = ++last_.index,
                  .data = raft::Payload(Operations::Wrap(command))});
}

bool CallRunner::Propose(const Action& action) {
  if (!run_.world->clients.Knows(action.client)) return false;
  Operation& command = Begin(action, /*is_query=*/false);
  commands_[{action.client, action.key, action.option, action.index}] =
      command.command;
  Describe("apply", command);
  Append(command);
  const std::string result = current_->Apply(log_.back());
  if (action.nth != kResponseIsLost) run_.operations.Respond(command, result);
  AddResult(command, result);
  return true;
}

// A network can delay a copy of a command beyond any later commands.
bool CallRunner::Retry(const Action& action) {
  const auto first =
      commands_.find({action.client, action.key, action.option, action.index});
  if (!run_.workload.retries || first == commands_.end()) return false;
  const Operation& command =
      run_.operations.Begin(action, first->second, /*is_query=*/false);
  Describe("apply a retry of", command);
  if (witness_ == nullptr) witness_ = NewReplica();
  CatchUp(*witness_);
  Append(command);
  std::string result = witness_->Apply(log_.back());
  if (!run_.events.violated()) result = current_->Apply(log_.back());
  AddResult(command, result);
  return true;
}

bool CallRunner::Read(const Action& action) {
  if (run_.workload.query == nullptr ||
      !run_.world->clients.Knows(action.client))
    return false;
  Operation& query = Begin(action, /*is_query=*/true);
  Describe("query", query);
  const std::string result = current_->Query(query);
  if (action.nth != kResponseIsLost) run_.operations.Respond(query, result);
  AddResult(query, result);
  return true;
}

// A node makes one snapshot at a time.
bool CallRunner::TakePicture() {
  text_ = "call TakePicture, but not yet its function";
  current_->WritePicture();
  current_->TakePicture();
  return true;
}

// The used instance is the one that lags, so that it keeps what queries and
// restores have left in it.
bool CallRunner::LeaveBehind() {
  text_ = "leave this instance behind, and continue on an equal one";
  lagging_ = std::exchange(current_, NewReplica());
  CatchUp(*current_);
  return true;
}

// A node restores only a snapshot that is ahead of it.
bool CallRunner::Restore(const Action& action) {
  const bool has_picture = current_->picture_position().has_value();
  const size_t position = current_->picture_position().value_or(log_.size());
  const bool is_new = action.option == kIntoNewInstance;
  if (!is_new && (action.option != kIntoLaggingInstance ||
                  lagging_ == nullptr || lagging_->position() >= position))
    return false;
  text_ = fmt::format("{} and restore into {}",
                      has_picture ? "write that snapshot" : "snapshot",
                      is_new ? "a new instance" : "the instance left behind");
  if (!has_picture) current_->TakePicture();
  const std::optional<raft::Snapshot> snapshot = current_->WritePicture();
  if (!snapshot) return true;
  current_ = is_new ? NewReplica() : std::move(lagging_);
  if (action.key != 0 && current_->RestoresInPieces())
    text_ += " with RestoreFrom";
  current_->Restore(*snapshot, /*in_pieces=*/action.key != 0);
  current_->WritePicture();  // Its own, from before it was left behind.
  CatchUp(*current_);
  last_ = {.term = last_.term + 1, .index = last_.index + 1};
  return true;
}

bool CallRunner::Reopen(const Action& action) {
  if (run_.workload.open == nullptr) return false;
  const bool cuts_power = action.verb == Verb::kCrash;
  text_ = fmt::format("reopen the state after a {}",
                      cuts_power ? "power cut" : "kill");
  current_->Reopen(cuts_power ? std::optional(action.option) : std::nullopt);
  CatchUp(*current_);
  last_ = {.term = last_.term + 1, .index = last_.index + 1};
  return true;
}

}  // namespace harness::node_sim
