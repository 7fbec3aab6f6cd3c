// Small histories as bytes choose them: every engine against the definition.
#include <cstddef>
#include <cstdint>
#include <span>

#include "invariants/linearizability/decide.h"
#include "invariants/linearizability/registers/configurations.h"
#include "invariants/linearizability/registers/zones.h"
#include "invariants/linearizability/search/search.h"
#include "invariants/linearizability/shrink.h"
#include "invariants/linearizability/testing/brute_force.h"
#include "invariants/linearizability/testing/byte_draw.h"
#include "invariants/linearizability/testing/sample.h"
#include "invariants/linearizability/testing/testing.h"
#include "raft/base/check.h"

namespace lin {
namespace {

void Hold(const History& history, const Model& model, const Finding& finding,
          std::string_view engine) {
  const auto decide = [&](History& h) { return IsLinearizable(h, model); };
  const std::string wrong = WrongWithFinding(history, model, finding, decide);
  RAFT_CHECK(wrong.empty(), "wrong result from {} for model {}: {}", engine,
             model.name, wrong);
}

void CheckAll(std::span<const uint8_t> bytes) {
  const Draw draw = ByteDraw(bytes);
  const Model& model = Models()[draw(Models().size())];
  History history = MakeSample(model, AnyShape(draw), draw);
  const std::vector<uint32_t> part = AllOf(history);
  Hold(history, model, Search(history, model, part, {}), "search");
  Decided decided = Decide(history, model, part, {});
  RAFT_CHECK(decided.engine.find("wrong") == std::string::npos, "{}: {}",
             model.name, decided.engine);
  Hold(history, model, decided.finding, decided.engine);
  Budget small;
  small.steps = draw(30);
  Hold(history, model, Decide(history, model, part, small).finding,
       "a small budget");
  Shrink(history, model, part, decided.finding);
  Hold(history, model, decided.finding, "shrink");
  if (model.kind != Kind::kRegister) return;
  const RegisterPart reduced = AsRegister(history, part);
  Hold(history, model, CheckZones(reduced), "zones");
  if (reduced.contradiction) return;
  Hold(history, model, CheckConfigurations(reduced, {}), "configurations");
  const Handover soon = {.after_steps = draw(3), .search_steps = draw(60)};
  Hold(history, model, CheckConfigurations(reduced, {}, soon), "leaps");
}

}  // namespace
}  // namespace lin

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  lin::CheckAll({data, size});
  return 0;
}
