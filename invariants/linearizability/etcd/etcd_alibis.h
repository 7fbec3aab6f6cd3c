// Alibis: which answers of etcd show that nobody can have made a change.
//
// An operation cannot have made it if it was over too early or called too late,
// if its own answer says that it did something else, or if somebody saw later
// that the key was as before. When the change was is known from others: who was
// told an older revision was called before it, and who was told that one, or a
// newer one, returned after it.
#pragma once

#include <map>
#include <optional>
#include <vector>

#include "invariants/linearizability/etcd/etcd_facts.h"
#include "invariants/linearizability/etcd/etcd_suspects.h"
#include "invariants/linearizability/finding.h"

namespace lin::etcd {

// Changes that must have been.
struct Changes {
  // They made revisions after the one, up to the other.
  Value after = 1;
  Value until = 1;
  size_t count = 1;
  // What they left there: of `key`, unless it is kUnseen, `value`, unless that
  // is kUnseen; kNil is nothing.
  Value key = kUnseen;
  Value value = kUnseen;
};

class Alibis {
 public:
  using Positions = std::vector<uint32_t>;

  // The facts are by position in the part. All must outlive it.
  Alibis(const History& history, Part part,
         const std::vector<std::optional<Facts>>& facts,
         const Suspects& suspects);

  // Who has to be believed besides the members, so that fewer of the suspects
  // are left than there were changes: as few as it can find, and fewer than
  // `most`. Nothing if it finds none.
  std::optional<Positions> Find(const Positions& members, const Group& suspects,
                                const Changes& changes, size_t most);
  // How many suspects it has looked at.
  uint64_t steps() const { return steps_; }

 private:
  // Between two times, and who says so, if that is no member.
  struct Window {
    Time begin = kAlways;
    Time end = kNever;
    uint32_t early = kNoOne;
    uint32_t late = kNoOne;
  };
  // Who found a key at a revision as it was since another one.
  struct Found {
    Value revision = 0;
    Value modified = 0;
    uint32_t position = kNoOne;
  };
  // An answer that tells when a revision was.
  struct Told {
    Value revision = 0;
    uint32_t position = kNoOne;
  };

  const Operation& At(uint32_t position) const {
    return history_.operations[part_[position]];
  }
  Value Before(uint32_t position) const;
  uint32_t WitnessFor(uint32_t suspect, const Changes& changes) const;
  bool SaysItself(uint32_t suspect, const Changes& changes) const;
  Window WindowOf(const Positions& members, const Changes& changes) const;
  std::optional<Positions> FindWithin(const Window& window,
                                      const Positions& members,
                                      const Group& suspects,
                                      const Changes& changes, size_t most);

  const History& history_;
  const Part part_;
  const std::vector<std::optional<Facts>>& facts_;
  const Suspects& suspects_;
  // By key, sorted by revision: of all from here on who found what was oldest.
  std::map<Value, std::vector<Found>> found_oldest_;
  // Sorted by revision: of all up to here who was called last, and of all from
  // here on who returned first.
  std::vector<Told> called_last_;
  std::vector<Told> returned_first_;
  uint64_t steps_ = 0;
};

}  // namespace lin::etcd
