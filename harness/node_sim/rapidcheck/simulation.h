// RapidCheck for a raft::StateMachine: the component `rapidcheck`.
#pragma once

#include "harness/node_sim/simulation.h"

namespace harness {

// As SimulationMain, with the further command `rapidcheck`.
int SimulationMainWithRapidCheck(const Workload& workload, int argc,
                                 char** argv);

}  // namespace harness
