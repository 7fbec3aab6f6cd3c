#include "harness/subject/check/scenario.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>

#include "harness/backends/subject/guest.h"
#include "harness/backends/subject/protocol/codec.h"

namespace harness::subject {
namespace {

constexpr uint64_t kAwaitedTimeouts = 40;

}  // namespace

Scenario::Scenario(SubjectBackend& backend, const Cluster& cluster)
    : backend_(backend), world_(backend.Start(cluster)) {
  // The first action reports what went wrong at the start.
  Apply(world_, {.verb = Verb::kMend});
}

std::optional<invariants::Violation> Scenario::Apply(World& world,
                                                     const Action& action) {
  if (!failure_.empty()) return invariants::Violation();
  const std::optional<invariants::Violation> violation =
      applier_.Apply(world, action);
  if (const auto& error = backend_.error()) {
    failure_ = error->Text();
  } else if (violation) {
    const Exchange& last = backend_.history()->back();
    failure_ = fmt::format("{} violated: {}\n  > {}", violation->invariant,
                           violation->evidence,
                           Printable(backend_.Describe(last.request)));
    if (!last.reply->gone) {
      failure_ += "\n  < " + Printable(Encode(*last.reply), 600);
    }
  }
  if (failure_.empty()) return std::nullopt;
  return invariants::Violation();
}

bool Scenario::Saw(const std::function<bool(const Event&)>& matches) const {
  return std::ranges::any_of(*backend_.history(), [&](const Exchange& one) {
    return std::ranges::any_of(one.reply->events, matches);
  });
}

void Scenario::Do(const Action& action) {
  rounds_.Do(action);
  rounds_.Drain();
}

void Scenario::Require(bool holds, std::string_view otherwise) {
  if (holds || !failure_.empty()) return;
  failure_ = otherwise;
  for (raft::NodeId id = 1; id <= world_.setup().total(); ++id) {
    failure_ += "\n  node " + world_.member(id).Describe();
  }
}

void Scenario::Await(std::string_view otherwise,
                     const std::function<bool()>& done,
                     const std::function<void()>& nudge) {
  const uint64_t timeout = world_.setup().election_tick;
  for (uint64_t round = 0; failure_.empty(); ++round) {
    if (rounds_.Leader() != raft::kNone) leader_ = rounds_.Leader();
    if (done()) return;
    Require(round < kAwaitedTimeouts * timeout,
            fmt::format("{} within {} ticks", otherwise, round));
    if (nudge && round % timeout == 0) nudge();
    rounds_.TickAll();
    Require(rounds_.storm() == 0,
            "the nodes keep sending messages although no time passes");
  }
}

void Scenario::Elect(raft::NodeId old) {
  constexpr std::string_view kNoLeader = "no node reported the role `leader`";
  if (!failure_.empty()) return;
  Await(kNoLeader, [&] {
    return rounds_.Leader() != raft::kNone && rounds_.Leader() != old;
  });
  if (failure_.starts_with(kNoLeader) &&
      !Saw([](const Event& one) { return one.kind == Event::Kind::kSend; })) {
    failure_ +=
        "\n  No node emitted a `send`. Do the timers advance with `tick`, and "
        "not with a real clock?";
  }
}

void Scenario::Operate(Verb verb) {
  const uint64_t begun = world_.clients.BegunBy(1);
  const auto waits = [&] { return world_.clients.OpenCall(1) != nullptr; };
  Await(
      fmt::format("the leader emitted no `answer` to a `{}`",
                  verb == Verb::kRead ? "read" : "call"),
      [&] { return world_.clients.BegunBy(1) > begun && !waits(); },
      [&] {
        Do({.verb = waits() ? Verb::kRetry : verb,
            .node = leader_,
            .client = 1});
      });
}

void Scenario::CatchUp(raft::NodeId node) {
  for (raft::NodeId id = 1; id <= world_.setup().total(); ++id) {
    if (node == raft::kNone ? id > world_.setup().nodes : id != node) continue;
    Await(fmt::format("node {} did not report the leader's commands with "
                      "`apply` or `restore`",
                      id),
          [&] {
            return std::ranges::equal(world_.member(id).commands(),
                                      world_.member(leader_).commands());
          });
  }
}

}  // namespace harness::subject
