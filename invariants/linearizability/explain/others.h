// Others: what those may have done of whom nobody asks, as far as it can be of
// use to those who are asked.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <span>
#include <tuple>

#include "invariants/linearizability/explain/offer.h"
#include "invariants/linearizability/finding.h"
#include "invariants/linearizability/model.h"

namespace lin {

class Others {
 public:
  // All must outlive it.
  Others(History& history, const Model& model, Part part);

  // Whether it matters how often they did something before: of few it can be
  // counted.
  void CountAll(bool counts_all) { counts_all_ = counts_all; }

  // From now on it is asked about some of these, positions in the part.
  void Within(std::span<const uint32_t> positions);

  // By verb, argument and result. Those of members are among them.
  const std::map<std::tuple<Verb, Value, Value>, Offer>& offers() const {
    return offers_;
  }
  // They may have counted before, which no offer says.
  bool began_before() const { return began_before_; }

 private:
  const Operation& At(uint32_t position) const {
    return history_.operations[part_[position]];
  }
  void AskFor(const Operation& operation);
  Value BlindTransaction(Value transaction);
  bool Offers(const Operation& operation) const;
  Operation Blind(const Operation& operation);

  History& history_;
  const Model& model_;
  const Part part_;
  const bool is_versioned_;
  const bool is_register_;  // With versions or without.
  const bool is_joined_;    // Transactions on several keys.
  const bool is_counter_;
  bool counts_all_ = false;
  std::map<std::tuple<Verb, Value, Value>, Offer> offers_;
  std::set<Value> asked_;
  // Of transactions, the values of each key that somebody asks for.
  std::map<Value, std::set<Value>> asked_of_keys_;
  bool asks_for_others_ = false;  // For any other value than one.
  bool began_before_ = false;
};

}  // namespace lin
