#include "harness/node_sim/simulation_command.h"

#include "harness/node_sim/rapidcheck/simulation.h"
#include "harness/property/rapidcheck_command.h"

namespace harness {

int SimulationMainWithRapidCheck(const Workload& workload, int argc,
                                 char** argv) {
  return SimulationMainWith(AddRapidCheckCommand, workload, argc, argv);
}

}  // namespace harness
