// The main function of a raft_simulation's program with `rapidcheck = True`.
#include "harness/node_sim/rapidcheck/simulation.h"

int main(int argc, char** argv) {
  return harness::SimulationMainWithRapidCheck(harness::SimulatedWorkload(),
                                               argc, argv);
}
