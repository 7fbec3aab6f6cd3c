// The main function of a raft_simulation's program.
#include "harness/node_sim/simulation.h"

int main(int argc, char** argv) {
  return harness::SimulationMain(harness::SimulatedWorkload(), argc, argv);
}
