// The part of NodeHost that makes the calls of a `call` action, and runs the
// node while a caller blocks.
#include <algorithm>

#include "harness/action/named/node_faults.h"
#include "harness/backends/node/events.h"
#include "harness/backends/node/host.h"
#include "raft/base/check.h"

namespace harness::node_sim {

bool NodeHost::DoCall(const Action& action) {
  if (NodeFaults().Find(action) == nullptr) return false;
  Life& life = *life_;
  const auto call = static_cast<NodeCall>(action.option);
  const bool blocks =
      call == NodeCall::kGetStatus || call == NodeCall::kWaitForLeader;
  // Neither needs a round trip.
  if (blocks && !CanWait()) return false;
  switch (call) {
    case NodeCall::kReadLocally:
      life.calls.ReadLocally(node_fault::kKey(action));
      break;
    case NodeCall::kCapture:
      run_.events.Note("It calls Capture.");
      life.calls.Capture();
      break;
    case NodeCall::kGetStatus:
      run_.events.Note("It calls GetStatus, and blocks.");
      life.results.CheckStatus();
      break;
    case NodeCall::kWaitForLeader:
      run_.events.Note("It calls WaitForLeader, and blocks.");
      life.calls.WaitForLeader();
      break;
    case NodeCall::kBlockNextCall:
      if (!life.calls.BlockNext([this] { return MayBlock(); })) return false;
      run_.events.Note("Its next call will block.");
      break;
  }
  life.failed_reads.CountInput();
  return true;
}

// A power cut must end the process between two actions.
bool NodeHost::CanWait() const {
  return !disk_.faults().is_armed() && run_.world->MayTick(id_, 1) &&
         std::ranges::count(life_->stalls, 0) == kWorkers.size();
}

// No message arrives meanwhile, so a call that needs one ends at its deadline.
void NodeHost::RunForCaller(const std::function<bool()>& done) {
  const auto run_all = [&] {
    life_->process->Drain([this](WorkerId worker) { Run(worker); },
                          std::nullopt, done);
  };
  disk_.faults().sites().SetPaused(true);  // For the same reason as in CanWait.
  run_all();
  if (!done()) {
    run_.world->Ticked(id_, 1);
    Tick(1);
    run_all();
  }
  disk_.faults().sites().SetPaused(false);
  if (done()) return;
  run_.events.Violate(kCallsEndOnce, "blocked",
                      "a blocking call on node {} has not returned at its "
                      "deadline",
                      id_);
  raft::PanicWith("a caller of node {} would block for ever", id_);
}

}  // namespace harness::node_sim
