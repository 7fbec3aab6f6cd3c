// The steps of a scenario that take several actions. See ScriptedCluster.
#pragma once

#include "harness/scenario/step_runner.h"

namespace harness::scenario {

void ElectLeader(StepRunner& runner, raft::NodeId node);
void ChangeMember(StepRunner& runner, Change how, raft::NodeId node);
// `change` is a kReconfigure or a kLeave without its node.
void ChangeJoint(StepRunner& runner, Action change);
void CompactLog(StepRunner& runner, raft::NodeId node);
void OnCaughtMessage(StepRunner& runner, Verb verb, HoldId hold);
void DamageLog(StepRunner& runner, raft::NodeId node);
// With `repairs`, the start must repair the node.
void RestartNode(StepRunner& runner, raft::NodeId node, bool repairs);
void RunLivenessPhase(StepRunner& runner, const LastingFaults& faults);

}  // namespace harness::scenario
