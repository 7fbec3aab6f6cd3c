#include "harness/conformance/write_generator.h"

#include <algorithm>
#include <array>
#include <memory>
#include <string>
#include <vector>

#include "harness/conformance/check.h"
#include "harness/conformance/log_store.h"
#include "raft/confchange/founding.h"

namespace harness::conformance {
namespace {

constexpr auto kDataSizes = std::to_array<size_t>({0, 1, 40, 40, 600, 5000});

std::vector<raft::Entry> DrawEntries(Random& random, raft::EntryId first) {
  std::vector<raft::Entry> entries(1 + random.Below(4));
  for (raft::Entry& entry : entries) {
    const size_t bytes = kDataSizes[random.Below(kDataSizes.size())];
    const uint64_t seed = random.Next();
    // Zeros look like the part of a file that a torn write did not reach.
    entry = {first.term, first.index++,
             seed % 4 == 0 ? raft::Payload(std::string(bytes, '\0'))
                           : TestData(seed, bytes)};
    entry.type = static_cast<raft::EntryType>(random.Below(3));
  }
  return entries;
}

// Some indexes lie just below a power of 256, where keys in the wrong byte
// order or of too few bits go wrong.
raft::Index DrawSnapshotIndex(Random& random, raft::Index committed) {
  const raft::Index near = committed + 1 + random.Below(6);
  if (random.Below(2) == 0) return near;
  return std::max(near, (raft::Index{256} << 8 * random.Below(4)) - 3);
}

}  // namespace

LogWrite InitialWrite() {
  std::vector<raft::ConfChange> additions;
  for (const raft::Peer& member : LogCheckMembers()) {
    additions.push_back({.node_id = member.id, .context = member.context});
  }
  const raft::EntryList entries = raft::FoundingEntries(additions);
  return {.entries = {entries.begin(), entries.end()},
          .hard_state = raft::HardState{1, raft::kNone, entries.size()}};
}

raft::Snapshot TestSnapshot(raft::EntryId end) {
  return {
      .data = TestData(end.index, kDataSizes[end.index % kDataSizes.size()]),
      .conf_state = end.index % 2 == 0
                        ? raft::ConfState{{1, 2, 3}}
                        : raft::ConfState{{1, 2}, {3}, {1, 4}, {4}, true},
      .index = end.index,
      .term = end.term};
}

LogWrite DrawWrite(Random& random, const LogContents& log,
                   raft::Index committed) {
  raft::HardState state = log.hard_state;
  committed = std::max(committed, state.commit);
  const auto next_term = [&] {
    state = {state.term + 1, raft::kNone, state.commit};
  };
  if (state.term == 0) next_term();
  LogWrite write;
  const uint64_t kind = random.Below(13);
  // A node learns from this write that its identity is durable.
  if (kind == 12) return {.hard_state = state};
  if (kind < 1) {
    const raft::Index index = DrawSnapshotIndex(random, committed);
    if (index <= log.last() || random.Below(2) == 0) next_term();
    write.snapshot = std::make_shared<const raft::Snapshot>(
        TestSnapshot({state.term, index}));
    state.commit = index;
    if (random.Below(2) == 0) {
      write.entries = DrawEntries(random, {state.term, index + 1});
    }
  } else if (kind < 3) {
    if (state.vote == raft::kNone) {
      state.vote = uint64_t{1} << random.Below(64);
    } else {
      next_term();
    }
  } else if (kind < 6 && state.commit < log.last()) {
    state.commit += 1 + random.Below(log.last() - state.commit);
    write.waits = false;
  } else {
    raft::Index first = log.last() + 1;
    if (random.Below(3) == 0) {
      next_term();
      first -= random.Below(first - committed);
    }
    write.entries = DrawEntries(random, {state.term, first});
    if (random.Below(6) == 0) state.commit = first;
  }
  if (state != log.hard_state) write.hard_state = state;
  return write;
}

}  // namespace harness::conformance

// Their entries span several sectors, so that a power cut can tear them.
std::vector<raft::Peer> harness::LogCheckMembers() {
  const raft::Payload context = conformance::TestData(1, 300);
  return {{1, context}, {2, context}, {3, context}};
}
