// Parts: what states are put together of, each kept once.
#pragma once

#include <cstdint>
#include <memory>
#include <span>
#include <utility>
#include <vector>

#include "harness/action/action.h"
#include "harness/explore/names.h"
#include "harness/explore/part_table.h"
#include "harness/explore/state_set.h"
#include "harness/world/replica.h"
#include "harness/world/world.h"
#include "invariants/ghost.h"
#include "raft/base/inline_vector.h"
#include "raft/types.h"

namespace harness {

// A node, and what enumerating asks it again and again.
struct ReplicaPart {
  explicit ReplicaPart(std::shared_ptr<Member> of);

  // REQUIRES: the backend has Capability::kValues.
  std::shared_ptr<Replica> replica() const {
    return std::static_pointer_cast<Replica>(member);
  }

  std::shared_ptr<Member> member;
  raft::Term term = 0;
  raft::Index commit = 0;  // Without a log, the number of applied commands.
  PartId durable = 0;  // Stands for what is durable and promised here.
  uint32_t crash_ends = 1;  // See Disk::ends.
  bool up = false;
  bool broken = false;
  bool on_files = false;
  bool leads = false;
  bool follows = false;    // It knows who leads, and that is another.
  bool campaigns = false;  // A timeout would make it a candidate.
  bool can_take = false;
  bool can_sync = false;
  bool can_hear = false;
  bool can_apply = false;
  bool can_compact = false;
  bool can_fail = false;
};

struct MessagePart {
  raft::NodeId sender = raft::kNone;
  uint64_t nameless = 0;  // A hash that is the same under all renamings.
  raft::Message message;
  std::vector<raft::Message> behind = {};  // The rest of an ordered link.
};

// The messages that one move sent, in that order.
using Sending = raft::InlineVector<PartId, 4>;

// How a state was first reached, with Capability::kForksByReplay.
struct Origin {
  PartId parent =
      ~PartId{0};  // The rest of the state before; none at the start.
  Action action = {};
  uint64_t fingerprint = 0;  // Of the world after it.
  uint64_t restarted = 0;  // Bit n: node n has restarted since its last fault.
  std::vector<uint32_t> words = {};  // Of the state.
};

// What clients wait for, which links are cut, and the world's counts.
struct RestPart {
  Clients clients;
  World::Counts counts;
  uint64_t cut = 0;  // Bit (from - 1) * 8 + to - 1 for each link.
  ViolationFilter filter = {};
  // Only without Capability::kValues:
  std::shared_ptr<Host> host = nullptr;
  std::vector<HistoryEvent> history = {};
  std::shared_ptr<const Origin> origin = nullptr;
};

// The kinds of parts that states have numbers of.
enum class PartKind : uint8_t { kReplica, kGhost, kRest, kMessage };
inline constexpr uint64_t kPartKinds = 4;

// All parts of an exploration.
class Parts {
 public:
  explicit Parts(std::vector<Names> renamings)
      : renamings_(std::move(renamings)) {}

  Added Add(const std::shared_ptr<Replica>& replica);
  Added Add(const Member& member, Capabilities can);
  Added Add(raft::NodeId sender, const raft::Message& message,
            std::span<const raft::Message> behind = {});
  Added Add(const invariants::Ghost& ghost);
  Added Add(const RestPart& rest);
  Added Add(const Sending& sending);

  const std::vector<Names>& renamings() const { return renamings_; }
  // How many parts there are, of any kind.
  size_t size() const;
  // The key of a part under no renaming. REQUIRES: it is there.
  StateKey KeyOf(PartKind kind, PartId id) const;
  // The part of that key; PartTable's kNone if it is not there.
  PartId Find(PartKind kind, const StateKey& key) const;

  PartTable<ReplicaPart> replicas;
  PartTable<MessagePart> messages;
  PartTable<invariants::Ghost> ghosts;
  PartTable<RestPart> rests;
  PartTable<Sending> sendings;  // In no state: for the memo.

 private:
  PartId AddDurable(const Replica& replica);
  // Calls `look` with the table of that kind.
  template <typename Look>
  auto InTable(PartKind kind, const Look& look) const {
    switch (kind) {
      case PartKind::kReplica:
        return look(replicas);
      case PartKind::kGhost:
        return look(ghosts);
      case PartKind::kRest:
        return look(rests);
      case PartKind::kMessage:
        break;
    }
    return look(messages);
  }

  std::vector<Names> renamings_;
  PartTable<char> durables_;
};

}  // namespace harness
