// Abilities: what a backend can do and report. The interpreter and the liveness
// phase ask for these, and never for the kind of backend.
#pragma once

namespace harness {

// The defaults are those of the core.
struct Abilities {
  bool duplicates = true;   // The network may duplicate a message.
  bool loopback = false;    // A node's link to itself cannot be cut.
  bool long_values = true;  // A client can put a value longer than a sector.
};

}  // namespace harness
