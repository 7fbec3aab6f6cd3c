// For tests: RapidCheck generators of the data of Raft, all that can be
// encoded. Numbers are mostly small, so that ties are common, and sometimes
// extreme.
#pragma once

#include <gtest/gtest.h>  // First: rapidcheck/gtest.h needs it.
#include <rapidcheck/gtest.h>

#include <cstddef>
#include <cstdint>
#include <vector>

#include "raft/base/payload.h"
#include "raft/types.h"

namespace raft {

// An id, a term or an index.
rc::Gen<uint64_t> AnyNumber();

// An enumerator below `limit`.
template <typename Enum>
rc::Gen<Enum> AnyEnumerator(int limit) {
  return rc::gen::map(rc::gen::inRange(0, limit),
                      [](int value) { return static_cast<Enum>(value); });
}

// At most `max` elements.
template <typename List>
rc::Gen<List> AnyList(rc::Gen<typename List::value_type> element, int max) {
  return rc::gen::mapcat(rc::gen::inRange(0, max + 1), [element](int size) {
    return rc::gen::map(
        rc::gen::container<std::vector<typename List::value_type>>(
            static_cast<size_t>(size), element),
        [](const std::vector<typename List::value_type>& elements) {
          return List(elements.begin(), elements.end());
        });
  });
}

}  // namespace raft

namespace rc {

template <>
struct Arbitrary<raft::Payload> {
  static Gen<raft::Payload> arbitrary();
};

template <>
struct Arbitrary<raft::Entry> {
  static Gen<raft::Entry> arbitrary();
};

template <>
struct Arbitrary<raft::HardState> {
  static Gen<raft::HardState> arbitrary();
};

template <>
struct Arbitrary<raft::ConfState> {
  static Gen<raft::ConfState> arbitrary();
};

template <>
struct Arbitrary<raft::Snapshot> {
  static Gen<raft::Snapshot> arbitrary();
};

template <>
struct Arbitrary<raft::CarriedSnapshot> {
  static Gen<raft::CarriedSnapshot> arbitrary();
};

template <>
struct Arbitrary<raft::ConfChangeSingle> {
  static Gen<raft::ConfChangeSingle> arbitrary();
};

template <>
struct Arbitrary<raft::ConfChange> {
  static Gen<raft::ConfChange> arbitrary();
};

template <>
struct Arbitrary<raft::ConfChangeV2> {
  static Gen<raft::ConfChangeV2> arbitrary();
};

template <>
struct Arbitrary<raft::Message> {
  static Gen<raft::Message> arbitrary();
  // With at most `levels` levels of responses.
  static Gen<raft::Message> Nested(int levels);
};

}  // namespace rc
