#include "harness/wal/member/running_member.h"

#include <algorithm>
#include <chrono>
#include <memory>
#include <utility>

#include "harness/wal/member/idle_checks.h"
#include "raft/base/check.h"
#include "raft/cluster/node/identity_record.h"
#include "raft/cluster/node/recovery.h"

namespace harness::member {
namespace {

using raft::Outcome;
using raft::Reason;

constexpr uint64_t kNoDeadline = 1000;  // In ticks.

}  // namespace

RunningMember::RunningMember(MemberHost& host, const MemberSetup& setup,
                             TextMachine& machine, WriteModel& model)
    : host_(host),
      setup_(setup),
      machine_(machine),
      model_(model),
      was_limited_(host.is_limited()),
      process_(host.disk(), host.NewNumber(), kTransportCluster) {}

raft::Result<void> RunningMember::Start() {
  if (auto launched = process_.Launch(setup_.node, setup_.disk, machine_);
      !launched) {
    return launched;
  }
  std::optional<raft::Answer>& read = answers_.emplace_back();
  process_.node().Read("", kNoDeadline, [&](raft::Answer&& answer) {
    read = std::move(answer);
  });
  const uint64_t ticks = 20 * setup_.node.config.election_tick;
  for (uint64_t tick = 0; tick < ticks && !read; ++tick) {
    process_.node().Tick();
    Drain();
  }
  if (!process_.failures().empty())
    return std::unexpected(process_.failures().front());
  if (!read || read->outcome != Outcome::kApplied)
    return raft::Fail(raft::ErrorCode::kUnavailable, "it serves no read");
  RAFT_CHECK(read->value == machine_.text(),
             "the first read returns {} of the state's {} bytes",
             read->value.size(), machine_.text().size());
  return {};
}

void RunningMember::Stop() {
  const raft::Result<void> stopped = process_.Exit();
  host_.Note("Stop: {}", TextOf(stopped));
  const node_sim::DiskDamage& damage = host_.disk().damage();
  RAFT_CHECK(stopped || host_.HasFailed(), "Stop fails without a fault: {}",
             TextOf(stopped));
  RAFT_CHECK(!stopped || !damage.must_stop,
             "Stop succeeds although a write has failed");
  RAFT_CHECK(host_.disk().open_files().empty(),
             "a file stays open after the node has ended");
  for (const OpenCall& call : open_)
    RAFT_CHECK(call.answer->has_value(), "Stop leaves {} open", call.name);
}

raft::Done RunningMember::Expect(OpenCall call,
                                 std::optional<raft::Answer>& answer) {
  call.answer = &answer;
  open_.push_back(call);
  return [&answer](raft::Answer&& given) { answer = std::move(given); };
}

// Zeros resemble a torn tail.
void RunningMember::Propose(uint64_t bytes) {
  const char filler = host_.random().Below(2) == 0 ? 'x' : '\0';
  WriteModel::Write& write = model_.Add(
      fmt::format("{}:{}", host_.NewNumber(), std::string(bytes, filler)));
  host_.Note("Propose of {} bytes", write.text.size());
  process_.node().Propose(raft::Payload(write.text), kNoDeadline,
                          Expect({.name = "Propose"}, write.answer));
}

void RunningMember::Change() {
  const bool is_acceptable = host_.random().Below(3) != 0;
  const std::string context = is_acceptable
                                  ? fmt::format("change {} ", host_.NewNumber())
                                  : std::string(kUnacceptable);
  raft::ConfChangeV2 change = {.context = raft::Payload(context)};
  const auto type = host_.random().Below(3) == 0
                        ? raft::ConfChangeType::kRemoveNode
                        : raft::ConfChangeType::kAddLearnerNode;
  change.changes.push_back({type, 2 + host_.random().Below(2)});
  host_.Note("Change: {}", context);
  const OpenCall call = {
      .name = "Change",
      .may_meet =
          std::exchange(has_changed_, true) ? Reason::kBusy : Reason::kNone,
      .must_meet = is_acceptable ? Reason::kNone : Reason::kRejected};
  process_.node().Change(
      change, kNoDeadline,
      is_acceptable ? Expect(call, model_.Add(context).answer) : Expect(call));
}

void RunningMember::TakeSnapshot() {
  host_.Note("TakeSnapshot");
  process_.node().TakeSnapshot(kNoDeadline, Expect({.name = "TakeSnapshot"}));
}

void RunningMember::MakeInvalidCalls() {
  host_.Note("invalid calls");
  raft::Node& node = process_.node();
  const auto rejected = [this](std::string_view name) {
    return Expect({.name = name, .must_meet = Reason::kRejected});
  };
  const raft::Payload too_long(
      std::string(setup_.node.command_bytes_max + 1, 'x'));
  node.Propose({}, kNoDeadline, rejected("an empty command"));
  node.Propose(too_long, kNoDeadline, rejected("a long command"));
  node.Propose(raft::Payload(raft::EncodeRegistryEntry({})), kNoDeadline,
               rejected("a command that looks like the library's"));
  node.Transfer(2, kNoDeadline, rejected("a transfer to a learner"));
  raft::ConfChangeV2 change = {.context = too_long};
  change.changes.push_back({raft::ConfChangeType::kAddLearnerNode, 2});
  node.Change(change, kNoDeadline, rejected("a long change"));
  if (!setup_.node.old_changes) return;
  change.context = {};
  change.changes.push_back({raft::ConfChangeType::kAddLearnerNode, 3});
  node.Change(change, kNoDeadline, rejected("an old change of 2 nodes"));
}

std::optional<Backup> RunningMember::WriteBackup() {
  host_.Note("Capture");
  Drain();
  // The callback may run as late as the process's end.
  const auto state = std::make_shared<raft::Result<raft::PictureAt>>(
      raft::Fail(raft::ErrorCode::kUnavailable, "the call is open"));
  process_.node().Capture(
      kNoDeadline, [state](auto captured) { *state = std::move(captured); });
  Drain();
  RAFT_CHECK(*state || host_.HasFailed(), "Capture fails without a fault: {}",
             TextOf(*state));
  if (!*state) return std::nullopt;
  Backup backup = {
      .bytes = {}, .state = machine_.text(), .place = (*state)->place};
  uint64_t size = 0;
  const auto put = [&](std::string_view piece) { backup.bytes += piece; };
  const raft::Result<void> written = raft::WriteBackup(**state, put, size);
  RAFT_CHECK(written && size == backup.bytes.size(),
             "a backup of {} bytes announces {}: {}", backup.bytes.size(), size,
             TextOf(written));
  return backup;
}

void RunningMember::RunOneWorker() {
  const node_sim::WorkerId worker =
      node_sim::kWorkers[host_.random().Below(node_sim::kWorkers.size())];
  host_.Note("a round of {}", node_sim::NameOf(worker));
  process_.executor().Run(worker);
}

void RunningMember::Drain() {
  process_.Drain();
  has_changed_ = !IsHealthy();
}

void RunningMember::Tick() {
  host_.Note("time passes");
  // A round publishes what the one before has measured.
  constexpr int kRoundsMax = 6;
  int calm_rounds = 0;
  for (int round = 0; round < kRoundsMax && calm_rounds < 2; ++round) {
    Drain();
    const uint64_t used = host_.used();
    process_.executor().Advance(std::chrono::milliseconds(500));
    process_.node().Tick();
    Drain();
    calm_rounds = host_.used() == used ? calm_rounds + 1 : 0;
  }
  if (Inspect() && calm_rounds == 2) CheckIdle();
}

void RunningMember::CheckIdle() {
  const std::string& ignored = host_.disk().damage().fatal_error;
  RAFT_CHECK(ignored.empty(), "the node keeps running after an error in {}",
             ignored);
  if (host_.HasInjected()) return;
  RAFT_CHECK(open_.empty() || !IsHealthy(), "{} stays open on an idle node",
             open_.front().name);
  CheckIdleMember({.host = host_,
                   .setup = setup_,
                   .node = process_.node(),
                   .state = machine_.text(),
                   .is_healthy = IsHealthy()});
}

void RunningMember::Judge(const OpenCall& call,
                          const raft::Answer& answer) const {
  if (answer.outcome == Outcome::kApplied) {
    RAFT_CHECK(call.must_meet == Reason::kNone, "the node accepts {}",
               call.name);
    return;
  }
  const bool is_expected =
      answer.outcome == Outcome::kRefused && answer.reason != Reason::kNone &&
      (answer.reason == call.must_meet || answer.reason == call.may_meet);
  const bool lacks_space = was_limited_ && (answer.reason == Reason::kNoSpace ||
                                            call.name == "TakeSnapshot");
  RAFT_CHECK(is_expected || lacks_space || host_.HasFailed(),
             "{} fails without a cause: {}", call.name, answer.detail);
}

bool RunningMember::Inspect() {
  was_limited_ |= host_.is_limited();
  process_.sent().clear();
  const std::string thrown = process_.executor().TakeException();
  RAFT_CHECK(thrown.empty(), "a thread of the node has thrown: {}", thrown);
  std::erase_if(open_, [this](const OpenCall& call) {
    const std::optional<raft::Answer>& answer = *call.answer;
    if (answer) Judge(call, *answer);
    return answer.has_value();
  });
  if (host_.disk().damage().power_is_off) return false;
  if (process_.failures().empty()) return true;
  const std::string_view failure = process_.failures().front().Text();
  host_.Note("the node stops: {}", failure);
  RAFT_CHECK(host_.disk().damage().may_stop,
             "the node stops without a fault: {}", failure);
  return false;
}

}  // namespace harness::member
