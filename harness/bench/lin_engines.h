// What the engines for single kinds of objects cost, beside what they may.
#pragma once

#include <cstdint>

#include "harness/bench/lin_samples.h"

namespace harness {

// The first of MeasureRegisters, with so many operations.
RegisterShape BusyRegister(uint64_t operations);

// Registers whose values are all different, and such that have only a few.
void MeasureRegisters();

// A hundred thousand operations of queues, stacks, priority queues and sets.
void MeasureContainers();

// Ten registers of each kind that is hard to decide.
void MeasureHardRegisters();

}  // namespace harness
