// With asynchronous storage, that entries are durable a node believes only of
// what it wrote in its term: what it wrote in an older one may have been cut
// since, and be back in its log without being written (etcd,
// async_storage_writes_append_aba_race).
#include <fmt/format.h>

#include "invariants/checks.h"

namespace invariants {

std::optional<Violation> OlderWritesCountForNothing(const Step& step,
                                                    const Ghost& /*ghost*/) {
  // What the node hears next in the step may bring it into a later term.
  if (!step.heard_write || *step.heard_write >= step.before.term ||
      !step.trusts_more) {
    return std::nullopt;
  }
  return Violation{"older_writes_count_for_nothing",
                   fmt::format("node {} (term {}) marked more of its log as "
                               "durable after a write completion from term {}",
                               step.node, step.before.term, *step.heard_write),
                   "stale_completion"};
}

}  // namespace invariants
