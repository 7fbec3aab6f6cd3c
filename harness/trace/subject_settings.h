// SubjectSettings: the part of a trace that describes a run of a subject.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "harness/world/setup.h"

namespace harness {

class World;

// It never holds a command: a trace from a stranger must be safe to replay.
struct SubjectSettings {
  std::string name;  // From the subject's hello. Empty in a scripted trace.
  // The subject's options, as names and values. Others have their first value.
  std::vector<std::pair<std::string, std::string>> options;
  std::vector<std::string> without;  // Capabilities and faults that are off.
  std::vector<std::string> ignore;   // Invariants and signatures.
  std::vector<std::string> with;     // Optional invariants that are checked.
  bool black_box = false;            // Protocol invariants are not checked.
  // Opaque inputs that the threaded node's workload drew for this run.
  std::vector<std::string> inputs;
  friend bool operator==(const SubjectSettings&,
                         const SubjectSettings&) = default;
};

// Starts clusters of one subject. harness/subject/ implements it.
class WorldFactory {
 public:
  virtual ~WorldFactory() = default;
  // Returns a world whose nodes are started.
  virtual World Make(const Setup& setup, const SubjectSettings& settings) = 0;
};

}  // namespace harness
