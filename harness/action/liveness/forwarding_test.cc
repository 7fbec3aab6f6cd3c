#include <gtest/gtest.h>

#include <optional>
#include <string>

#include "harness/action/apply.h"
#include "harness/action/liveness/demands.h"
#include "harness/action/liveness/settle.h"

namespace harness {
namespace {

// Applies actions, but loses every message of one type.
class Loses : public Doer {
 public:
  explicit Loses(raft::MessageType type) : type_(type) {}

  std::optional<invariants::Violation> Apply(World& world,
                                             const Action& action) override {
    Action changed = action;
    if (action.verb == Verb::kDeliver && action.message().type == type_) {
      changed.verb = Verb::kDrop;
    }
    return applier_.Apply(world, changed);
  }

 private:
  raft::MessageType type_;
  Applier applier_;
};

std::string Unmet(const harness::Setup& setup, raft::MessageType lost) {
  World world(setup);
  Loses doer(lost);
  const SettleResult result = Settle(world, {}, doer, {});
  EXPECT_FALSE(result.violation.has_value());
  return result.settled.key;
}

TEST(Forwarding, IsRequiredOnlyWithExtendedChecks) {
  using enum raft::MessageType;
  harness::Setup setup;
  EXPECT_EQ(Unmet(setup, kProp), "");
  setup.extended_checks = 1;
  EXPECT_EQ(Unmet(setup, kSnap), "");
  EXPECT_EQ(Unmet(setup, kProp), "forwarded_write_unanswered");
  EXPECT_EQ(Unmet(setup, kReadIndex), "forwarded_read_unanswered");
  EXPECT_EQ(Unmet(setup, kReadIndexResp), "forwarded_read_unanswered");
}

TEST(Forwarding, AWriteIsNotRequiredWhereForwardingIsOff) {
  harness::Setup setup;
  setup.extended_checks = 1;
  setup.no_proposal_forwarding = 0b111;
  EXPECT_EQ(Unmet(setup, raft::MessageType::kProp), "");
}

TEST(Forwarding, IsNotRequiredOnLinksThatOverflow) {
  harness::Setup setup;
  setup.extended_checks = 1;
  setup.link_capacity = 1;
  EXPECT_EQ(Unmet(setup, raft::MessageType::kReadIndexResp), "");
}

TEST(Forwarding, TheTargetOfATransferLags) {
  harness::Setup setup;
  setup.extended_checks = 1;
  World world(setup);
  Applier applier;
  int transfers = 0;
  const auto each = [&](const World& now, const Action& action) {
    if (action.verb != Verb::kTransfer) return;
    ++transfers;
    EXPECT_LT(now.member(action.peer).View().last_index,
              now.member(action.node).View().last_index);
  };
  EXPECT_EQ(Settle(world, {}, applier, {.each = each}).settled.key, "");
  EXPECT_EQ(transfers, 1);
}

}  // namespace
}  // namespace harness
