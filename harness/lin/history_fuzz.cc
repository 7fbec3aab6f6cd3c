// Bytes as a file of any format: what can be read is written and read back as
// the same, and is checked: a short history against the definition.
#include <cstddef>
#include <cstdint>
#include <string_view>

#include "harness/lin/read_history.h"
#include "harness/lin/report/write_lin_ops.h"
#include "invariants/linearizability/check.h"
#include "invariants/linearizability/explain.h"
#include "invariants/linearizability/testing/brute_force.h"
#include "invariants/linearizability/testing/testing.h"
#include "raft/base/check.h"

namespace harness {
namespace {

void CheckIt(Loaded loaded) {
  constexpr size_t kShort = 6;  // Orders of this many are tried out.
  const lin::Model& model = *lin::FindModel(loaded.model);
  lin::Budget budget;
  budget.steps = 1000;
  for (lin::PartReport& part :
       lin::Check(loaded.history, model, budget).parts) {
    if (part.finding.verdict == lin::Verdict::kNot) {
      RAFT_CHECK(!lin::Explain(loaded.history, model, part).empty(),
                 "a non-linearizable history has no explanation");
    }
    if (part.part.size() > kShort) continue;
    lin::History alone = loaded.history;
    alone.operations.clear();
    for (const uint32_t operation : part.part) {
      alone.operations.push_back(loaded.history.operations[operation]);
    }
    const std::string wrong = lin::WrongWithFinding(
        alone, model, part.finding,
        [&](lin::History& h) { return lin::IsLinearizable(h, model); });
    RAFT_CHECK(wrong.empty(), "wrong result from {} for model {}: {}",
               part.engine, model.name, wrong);
  }
}

void ReadAndCheck(std::string_view text) {
  auto read = ParseHistory("file", text);
  if (!read) {
    RAFT_CHECK(read.error().Text().starts_with("file:"),
               "the parse error does not name the file: {}",
               read.error().Text());
    return;
  }
  // Some formats let a client have several calls open.
  lin::Value process = 0;
  for (lin::Operation& operation : read->history.operations) {
    operation.process = process++;
  }
  const std::string written = WriteLinOps(*read);
  const auto again = ParseHistory("file", written);
  RAFT_CHECK(again.has_value(), "{}\n{}", again.error().Text(), written);
  RAFT_CHECK(WriteLinOps(*again) == written,
             "the history changed in a round trip:\n{}{}", written,
             WriteLinOps(*again));
  CheckIt(*std::move(read));
}

}  // namespace
}  // namespace harness

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  harness::ReadAndCheck({reinterpret_cast<const char*>(data), size});
  return 0;
}
