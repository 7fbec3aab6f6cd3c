// The main function of a raft_simulation's test.
#include "harness/node_sim/simulation.h"

int main(int argc, char** argv) {
  return harness::SimulationTestMain(harness::SimulatedWorkload(), argc, argv);
}
