// The main function of a raft_simulation's test. Its argument is the number of
// runs.
#include <string>

#include "harness/node_sim/simulation.h"

int main(int argc, char** argv) {
  harness::SimulationOptions options;
  if (argc > 1) options.runs = std::stoull(argv[1]);
  return harness::Simulate(harness::SimulatedWorkload(), options) ? 0 : 1;
}
