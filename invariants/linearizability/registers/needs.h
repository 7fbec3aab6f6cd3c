// Needs: whether a few operations of a register can all have been so, whatever
// became of the others.
//
// Of the others each write, and each compare-and-set as if it were a write, may
// have taken effect at any time while it was open, or never; nothing else is
// known of them. If there is no order even so, the few are a conflict: all that
// must be said to prove that the history is not linearizable.
#pragma once

#include <cstdint>
#include <span>
#include <vector>

#include "invariants/linearizability/registers/register_part.h"
#include "invariants/linearizability/slots.h"
#include "invariants/linearizability/value_index.h"

namespace lin {

// A part up to some time, made ready for many questions.
class Needs {
 public:
  // What had not returned by `until` may have happened or not; what was called
  // later did not. `part` must outlive this.
  Needs(const RegisterPart& part, Time until);

  // What happened when.
  struct Event {
    uint32_t slot = 0;
    uint32_t operation = 0;  // An index of RegisterPart::operations.
    bool is_asked = false;   // Else it is a write that served those.
  };
  enum class Answer : uint8_t { kYes, kNo, kUnknown };
  // Whether all of `asked` can have been so; kUnknown if they are too many, or
  // if it takes too long to find out. Those that are open may have happened,
  // and if they did it was as they say. If it is kYes, `how` is one way, in the
  // order of time, in which all is as late as can be.
  Answer Ask(std::span<const uint32_t> asked, std::vector<Event>& how);

  // How many operations had been called.
  size_t size() const { return slots_.when.size(); }
  const Slots& When(uint32_t operation) const { return slots_.when[operation]; }
  bool IsOpen(uint32_t operation) const {
    return part_.operations[operation].optional ||
           part_.operations[operation].returned_at > until_;
  }
  // How many states all questions have looked at.
  uint64_t steps() const { return steps_; }

 private:
  friend class Question;

  const RegisterPart& part_;
  const Time until_;
  SlotTable slots_;
  ValueIndex values_;
  std::vector<std::vector<uint32_t>> writers_;  // By number of their value.
  uint64_t steps_ = 0;
};

}  // namespace lin
