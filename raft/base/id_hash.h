// A list of nodes in a fingerprint.
#pragma once

#include <bit>
#include <cstdint>
#include <functional>
#include <span>

#include "raft/base/fingerprint.h"

namespace raft {

// Adds how many they are and their names, in the order of ForEachById.
inline void AddIds(Fingerprint& fingerprint, std::span<const uint64_t> ids) {
  fingerprint.Add(ids.size());
  // Exploration renames all the time. Its names are small and differ, so a bit
  // for each sorts them.
  uint64_t names = 0;
  for (const uint64_t id : ids) {
    const uint64_t name = fingerprint.NameOf(id);
    if (!fingerprint.renames() || name >= 64 || (names >> name & 1) != 0) {
      return ForEachById(fingerprint, ids, std::identity(),
                         [&](uint64_t each) { fingerprint.AddId(each); });
    }
    names |= uint64_t{1} << name;
  }
  for (; names != 0; names &= names - 1) {
    fingerprint.Add(static_cast<uint64_t>(std::countr_zero(names)));
  }
}

}  // namespace raft
