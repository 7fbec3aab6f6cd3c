// Repairs: episodes for drive=node. Each one damages a member of a healthy
// cluster, and may interrupt its refill.
//
// A member has only a part of its old log for a few actions, so a random fault
// rarely meets that state.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <utility>

#include "harness/strategy/stalls.h"
#include "harness/strategy/strategy.h"

namespace harness {

class RepairScenario final : public Stalls {
 public:
  using Stalls::Stalls;

  // As Next, with the interruption inserted.
  Action NextWithFaults(const World& world);

 private:
  void Plan(const World& world) override;
  void PlanDamage(const World& world);
  void PlanAction(const Action& action) {
    steps_.push_back({.operation = Operation::kAction, .action = action});
  }

  raft::NodeId damaged_ = 1;
  uint64_t recoveries_ = 0;  // Since the last damage.
  bool interrupts_ = false;
};

// Leaves the run to `other` if its nodes cannot be repaired.
class Repairs final : public Strategy {
 public:
  Repairs(const Setup& setup, Random random, std::unique_ptr<Strategy> other)
      : scenario_(setup, random), other_(std::move(other)) {}

  Action Next(const World& world) override;
  void Reseed(Random random) override {
    scenario_.Reseed(random);
    other_->Reseed(random);
  }

 private:
  RepairScenario scenario_;
  const std::unique_ptr<Strategy> other_;
  std::optional<bool> applies_;
};

}  // namespace harness
