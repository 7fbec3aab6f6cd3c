// Placing: whether some operations have an order, among which others may stand.
#pragma once

#include <cstdint>
#include <functional>
#include <span>
#include <utility>
#include <vector>

#include "invariants/linearizability/explain/offer.h"
#include "invariants/linearizability/model.h"
#include "invariants/linearizability/search/seen_set.h"

namespace lin {

class Placing {
 public:
  enum class Found : unsigned char { kOrder, kNone, kNothing };

  // With `lazily` an offer is taken only where the member
  // behind it needs it, which is enough if every member either sees all of the
  // state or does away with it. Offers of members do not count.
  Placing(const Model& model, Values& values,
          std::span<const Operation> members,
          std::span<const uint32_t> positions,
          std::span<const Offer* const> offers, bool lazily);

  // Is told a state and which members were placed; false if no other member can
  // follow any more.
  using HasHope = std::function<bool(const State&, const std::vector<bool>&)>;
  void SetHope(HasHope has_hope) { has_hope_ = std::move(has_hope); }

  // Gives up, with kNothing, after so many steps.
  Found Find(uint64_t steps_most);
  uint64_t steps() const { return steps_; }
  // kOrder: the members that were placed, by number.
  const std::vector<uint32_t>& order() const { return order_; }

 private:
  // An offer that is taken.
  struct Taken {
    uint32_t offer = 0;
    uint32_t interval = 0;
    friend auto operator<=>(const Taken&, const Taken&) = default;
  };

  bool IsOfUse(const Operation& other, const State& state) const;
  bool GoOn(State state, Time latest_call);
  bool GoOnWithOthers(const State& state, Time latest_call, Time first_return);
  void Forget(State& state) const;
  bool TakeWhatOthersPut(uint32_t member, const State& state, Time latest_call,
                         Time first_return);
  Time LatestOut(Value element) const;
  void NoteOut(const Operation& operation, const State& before, Time time);
  bool IsBeginning(Value list, Value of) const;
  bool PlaceOneThatFits(const State& state, Time latest_call, bool& done);
  bool PlaceBehindOffer(uint32_t member, const State& state, Time latest_call,
                        Time first_return);
  bool Place(uint32_t member, const State& before, const State& after,
             Time latest_call);
  std::vector<uint32_t> WorthTaking(uint32_t offer, Time latest_call,
                                    Time open_at, Time first_return) const;
  bool IsPlaced(uint32_t member) const { return placed_[member]; }
  bool IsMember(uint32_t position) const;
  Time FirstReturn() const;
  Hash HashOfAll(const State& state, Time latest_call) const;

  const Model& model_;
  Values& values_;
  const std::span<const Operation> members_;
  const std::span<const uint32_t> positions_;  // Of the members, sorted.
  const std::span<const Offer* const> offers_;
  const bool lazily_;
  HasHope has_hope_;  // May be null.
  // A list of which nothing can come any more that somebody sees.
  const Value forgotten_;
  std::vector<bool> placed_;
  Hash placed_hash_;
  std::vector<uint32_t> order_;
  std::vector<Taken> taken_;
  // Of a queue out of which the least, or any, comes it is only asked what
  // others had put in when a member takes it out. What came out, and when:
  const bool puts_late_;
  std::vector<std::pair<Value, Time>> out_;
  SeenSet seen_;
  uint64_t steps_ = 0;
  uint64_t steps_most_ = 0;
};

}  // namespace lin
