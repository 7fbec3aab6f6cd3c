#include "harness/backends/subject/protocol/validate.h"

#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <string_view>

#include "harness/backends/subject/protocol/names.h"

namespace harness::subject {
namespace {

std::string NoSuchNode(std::string_view field, raft::NodeId id,
                       const ReplyContext& context) {
  return fmt::format("`{}` names node {}, but the nodes are 1 to {}", field, id,
                     context.id_max);
}

bool IsNode(raft::NodeId id, const ReplyContext& context) {
  return id >= 1 && id <= context.id_max;
}

std::string Undeclared(const Event& event, Capability needed,
                       const ReplyContext& context) {
  if (context.rules.Offers(needed)) return {};
  return fmt::format("the event `{}` needs `{}` in the hello's `can`",
                     NameIn(kEventNames, event.kind),
                     NameIn(kCapabilityNames, needed));
}

std::string EventProblem(const Event& event, const ReplyContext& context) {
  switch (event.kind) {
    case Event::Kind::kSend:
      if (IsNode(event.to, context)) return {};
      return NoSuchNode("to", event.to, context) +
             "; drop a message that a real transport could not deliver";
    case Event::Kind::kAnswer:
    case Event::Kind::kRefuse:
      if (context.ledger.FindCall(event.call) != nullptr) return {};
      return fmt::format("the event `{}` names call {}, which was never made",
                         NameIn(kEventNames, event.kind), event.call);
    case Event::Kind::kRestore:
      if (event.commands.size() <= kIndexMax) return {};
      return fmt::format("`commands` has more than {} elements", kIndexMax);
    case Event::Kind::kWrite:
    case Event::Kind::kSync:
    case Event::Kind::kFlush:
      return Undeclared(event, Capability::kDisk, context);
    case Event::Kind::kStorageError:
    case Event::Kind::kAbort:
      return Undeclared(event, Capability::kStorageErrors, context);
    case Event::Kind::kShutdown:
      return Undeclared(event, Capability::kShutdown, context);
    default:
      return {};
  }
}

std::string LogProblem(const Status& status, const Guest& guest) {
  if (status.first == 0) return "`first` is missing; an empty log has first 1";
  if (status.from < status.first) {
    return fmt::format("`from` is {}, which is below `first` ({})", status.from,
                       status.first);
  }
  if (std::max(status.commit, status.from + status.log.size() - 1) >
      kIndexMax) {
    return fmt::format("a log index is above {}", kIndexMax);
  }
  if (status.from == status.first) return {};
  if (status.first >= guest.first_index() &&
      status.from <= guest.last_index() + 1) {
    return {};
  }
  return fmt::format(
      "`first` and `from` refer to entries {} to {} as already reported, but "
      "the reported log has first index {} and last index {}",
      status.first, status.from - 1, guest.first_index(), guest.last_index());
}

std::string StatusProblem(const Status& status, const ReplyContext& context) {
  if (status.vote > context.id_max) {
    return NoSuchNode("vote", status.vote, context);
  }
  if (status.leader > context.id_max) {
    return NoSuchNode("leader", status.leader, context);
  }
  for (const raft::NodeId id : status.voters) {
    if (!IsNode(id, context)) return NoSuchNode("voters", id, context);
  }
  if (std::ranges::adjacent_find(status.voters, std::greater_equal()) !=
      status.voters.end()) {
    return "`voters` must be in ascending order, without repeats";
  }
  uint64_t seen = 0;
  for (const PeerProgress& peer : status.peers) {
    if (!IsNode(peer.id, context)) return NoSuchNode("peers", peer.id, context);
    if ((seen >> peer.id & 1) != 0) {
      return fmt::format("`peers` names node {} twice", peer.id);
    }
    seen |= uint64_t{1} << peer.id;
  }
  if (!context.rules.Can(Capability::kLog)) return {};
  return LogProblem(status, context.guest);
}

}  // namespace

std::string Problem(const Reply& reply, const ReplyContext& context) {
  for (const Event& event : reply.events) {
    std::string problem = EventProblem(event, context);
    if (!problem.empty()) return problem;
  }
  for (const Acceptance& one : reply.accepted) {
    if (context.ledger.FindCall(one.call) != nullptr) continue;
    return fmt::format("`accepted` names call {}, which was never made",
                       one.call);
  }
  if (!context.needs_status) return {};
  if (!reply.status) return "there is no `status` with a `role`";
  return StatusProblem(*reply.status, context);
}

}  // namespace harness::subject
