// Small histories as bytes choose them: what is said of their conflicts against
// the definition.
#include <cstddef>
#include <cstdint>
#include <span>

#include "invariants/linearizability/decide.h"
#include "invariants/linearizability/explain/clash.h"
#include "invariants/linearizability/shrink.h"
#include "invariants/linearizability/testing/brute_conflict.h"
#include "invariants/linearizability/testing/byte_draw.h"
#include "invariants/linearizability/testing/sample.h"
#include "invariants/linearizability/testing/testing.h"
#include "raft/base/check.h"

namespace lin {
namespace {

// Among some of the operations, some of these.
void CheckAQuestion(History& history, const Model& model, const Draw& draw) {
  const std::vector<uint32_t> part = AllOf(history);
  std::vector<uint32_t> within;
  std::vector<uint32_t> some;
  uint32_t members = 0;
  for (const uint32_t position : part) {
    const uint64_t role = draw(4);
    if (role > 0) within.push_back(position);
    if (role < 2) continue;
    some.push_back(position);
    members |= 1u << position;
  }
  Clash clash(history, model, part);
  clash.Within(within);
  const bool is_conflict = clash.Is(some);
  if (clash.gave_up()) return;
  RAFT_CHECK(is_conflict == IsConflict(history, model, members),
             "model {}: by brute force, operations {:b} {} in conflict:\n{}",
             model.name, members, is_conflict ? "are not" : "are",
             Describe(history));
}

void CheckAll(std::span<const uint8_t> bytes) {
  const Draw draw = ByteDraw(bytes);
  const Model& model = Models()[draw(Models().size())];
  SampleShape shape = AnyShape(draw);
  shape.operations = 2 + draw(9);
  History history = MakeSample(model, shape, draw);
  CheckAQuestion(history, model, draw);
  const std::vector<uint32_t> part = AllOf(history);
  Finding finding = Decide(history, model, part, {}).finding;
  if (finding.verdict != Verdict::kNot) return;
  Shrink(history, model, part, finding);
  if (!finding.stands_alone) {
    // That takes too long, even of a few transactions.
    RAFT_CHECK(finding.fewer_may_do,
               "the conflict for model {} is neither self-contained nor marked "
               "as possibly non-minimal:\n{}",
               model.name, Describe(history));
    return;
  }
  const std::string wrong = WrongWithConflict(history, model, finding);
  RAFT_CHECK(wrong.empty(),
             "the minimized conflict for model {} is wrong: {}:\n{}",
             model.name, wrong, Describe(history));
}

}  // namespace
}  // namespace lin

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  lin::CheckAll({data, size});
  return 0;
}
