// Generates reports of etcd's robustness tests, for tests and benchmarks.
//
// The generator has a store of its own, so that it shares no mistake with the
// checker's model.
#pragma once

#include <cstdint>
#include <string>

namespace harness {

struct ReportShape {
  uint64_t operations = 8620;
  uint64_t keys = 10;
  uint64_t overlap = 8;           // How many operations are open at a time.
  uint64_t timeout_percent = 10;  // Of all operations; most are transactions.
  uint64_t burst = 1;             // How many operations time out in a row.
  bool conditional_only =
      false;  // All writes compare revisions, as Kubernetes.
  bool leases = false;
  bool repeats_values = false;
};

enum class Corruption : uint8_t {
  kNone,
  kValue,      // A range returns a value that was never written.
  kStaleRead,  // A range returns an entry that a completed put had replaced.
  kLostKey,    // A range omits a key that it counts.
  kCount,      // A range with a limit counts more keys than there are.
  kRandom,     // One number of a response changes. The report may stay valid.
};

struct EtcdReport {
  std::string operations;  // client-N/operations.json
  std::string watch;       // client-N/watch.json, with all events.
  uint64_t timeouts = 0;
  bool is_corrupted = false;  // False if no response could be changed.
};

// The corruption is in the last third of the report, unless it is kRandom.
EtcdReport GenerateEtcdReport(const ReportShape& shape, uint64_t seed,
                              Corruption corruption);

}  // namespace harness
