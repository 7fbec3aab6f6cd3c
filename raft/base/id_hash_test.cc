#include "raft/base/id_hash.h"

#include <gtest/gtest.h>
#include <rapidcheck/gtest.h>

#include <algorithm>
#include <vector>

namespace raft {
namespace {

RC_GTEST_PROP(IdHash, AddsTheSortedNamesOrWithoutNamesTheIdsAsTheyAre,
              (bool renames)) {
  auto ids = *rc::gen::resize(
      5, rc::gen::container<std::vector<uint64_t>>(
             rc::gen::element<uint64_t>(0, 1, 2, 3, 63, 64, 1000)));
  std::vector<uint64_t> names;
  if (renames) names = {0, 3, 1, 2};
  Fingerprint ours(1, names);
  AddIds(ours, ids);
  for (uint64_t& id : ids) id = ours.NameOf(id);
  if (renames) std::ranges::sort(ids);
  Fingerprint naive(1);
  naive.Add(ids.size());
  for (const uint64_t id : ids) naive.Add(id);
  RC_ASSERT(ours.Get() == naive.Get());
}

}  // namespace
}  // namespace raft
