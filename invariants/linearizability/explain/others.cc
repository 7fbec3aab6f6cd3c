#include "invariants/linearizability/explain/others.h"

#include <algorithm>

#include "invariants/linearizability/transaction.h"

namespace lin {
namespace {

// Stands for the values that nobody asks for: none of a history is it, and
// unlike kUnseen it is a value.
constexpr Value kAnyOther = kUnseen + 1;
static_assert(kAnyOther < kLeastNumber);

bool AppendsIn(const Values& values, Value transaction) {
  const std::vector<Deed> deeds = DeedsOf(values, transaction);
  return std::any_of(deeds.begin(), deeds.end(), [](const Deed& deed) {
    return deed.what == Deed::What::kAppend;
  });
}

}  // namespace

Others::Others(History& history, const Model& model, Part part)
    : history_(history),
      model_(model),
      part_(part),
      is_versioned_(model.name == "versioned-register"),
      is_register_(model.kind == Kind::kRegister || is_versioned_),
      is_joined_(model.parts == Parts::kTransactions),
      is_counter_(model.name == "counter") {}

void Others::Within(std::span<const uint32_t> positions) {
  offers_.clear();
  asked_.clear();
  asked_of_keys_.clear();
  asks_for_others_ = false;
  began_before_ = false;
  Time begin = kNever;
  Time end = kAlways;
  for (const uint32_t position : positions) {
    const Operation& operation = At(position);
    begin = std::min(begin, operation.called_at);
    if (operation.returned_at != kNever) {
      end = std::max(end, operation.returned_at);
    }
    AskFor(operation);
  }
  // Of the many writes that are over when these begin one is enough: it says
  // how the register began.
  std::set<Value> began;
  // Whoever holds a lock then has acquired it once more than it was released:
  // as often as the members, or one that is asked, release it is enough.
  const bool is_lock = model_.Knows(Verb::kAcquire);
  std::map<Value, size_t> held;
  const size_t held_most = positions.size();
  std::vector<uint32_t> useful;
  for (auto i = static_cast<uint32_t>(part_.size()); i-- > 0;) {
    const Operation& operation = At(i);
    if (operation.called_at >= end || !Offers(operation)) continue;
    const bool counts = is_versioned_ && counts_all_;
    if (is_register_ && !counts && operation.returned_at < begin &&
        !began.insert(Blind(operation).argument).second) {
      continue;
    }
    // Whoever sees a counter first says where it stood.
    if (is_counter_ && !counts_all_ && operation.returned_at < begin) {
      began_before_ = true;
      continue;
    }
    if (is_lock && operation.returned_at < begin &&
        (operation.verb == Verb::kRelease ||
         ++held[operation.argument] > held_most)) {
      continue;
    }
    useful.push_back(i);
  }
  for (auto i = useful.rbegin(); i != useful.rend(); ++i) {
    const Operation blind = Blind(At(*i));
    if (is_joined_ && blind.argument == kNil) continue;
    const auto [place, is_new] = offers_.try_emplace(
        std::tuple(blind.verb, blind.argument, blind.result));
    if (is_new) place->second.operation = blind;
    // Of writes that are over then the last of each key counts: one that does
    // the same is enough, whenever it was.
    if (is_joined_ && At(*i).returned_at < begin &&
        !AppendsIn(history_.values, blind.argument)) {
      if (is_new) place->second.Add({kAlways, begin, *i});
      continue;
    }
    place->second.Add({At(*i).called_at, At(*i).returned_at, *i});
  }
}

// Notes the values for which others may have to do something.
void Others::AskFor(const Operation& operation) {
  // Others make a version greater, too.
  asks_for_others_ |= operation.status == Status::kFailed || is_versioned_;
  asked_.insert(operation.result);
  if (is_versioned_ && Values::IsList(operation.result)) {
    asked_.insert(history_.values.Parts(operation.result).second);
  }
  if (operation.verb == Verb::kCompareAndSet) {
    asked_.insert(operation.expected);
  } else if (!is_register_) {
    asked_.insert(operation.argument);
  }
  if (is_joined_) {
    for (const Deed& deed : DeedsOf(history_.values, operation.argument)) {
      std::set<Value>& values = asked_of_keys_[deed.key];
      if (deed.what == Deed::What::kRead) values.insert(deed.value);
    }
  }
  if (Values::IsList(operation.result) &&
      (model_.kind == Kind::kList || model_.kind == Kind::kSet)) {
    for (const Value element : history_.values.Elements(operation.result)) {
      asked_.insert(element);
    }
  }
}

// Whether it may be of use to those who ask that the operation happened.
bool Others::Offers(const Operation& operation) const {
  if (operation.status == Status::kFailed ||
      model_.is_pure(operation, history_.values)) {
    return false;
  }
  switch (model_.kind) {
    case Kind::kRegister:
      return asks_for_others_ || asked_.contains(operation.verb == Verb::kDelete
                                                     ? kNil
                                                     : operation.argument);
    case Kind::kList: {
      const std::vector<Value> elements =
          history_.values.Elements(operation.argument);
      return std::all_of(elements.begin(), elements.end(), [&](Value element) {
        return asked_.contains(element);
      });
    }
    case Kind::kOther:
      return true;
    default:
      return asked_.contains(operation.verb == Verb::kDequeue
                                 ? operation.result
                                 : operation.argument);
  }
}

// What an operation does if nobody knows what it saw.
Operation Others::Blind(const Operation& operation) {
  Operation blind;
  blind.verb = operation.verb;
  blind.argument = operation.argument;
  switch (operation.verb) {
    case Verb::kWrite:
    case Verb::kDelete:
    case Verb::kCompareAndSet:
      blind.verb = Verb::kWrite;
      // Any value that nobody asks for is as good as another one.
      if (is_register_ && !asked_.contains(blind.argument)) {
        blind.argument = kAnyOther;
      }
      if (is_versioned_) blind.verb = Verb::kDelete;  // See versions.h.
      break;
    case Verb::kDequeue:
      blind.result = operation.result;
      blind.argument = kNil;
      break;
    case Verb::kAcquire:
    case Verb::kRelease:
      if (model_.name == "mutex") blind.argument = kNil;
      break;
    case Verb::kTransaction: {
      if (is_joined_) blind.argument = BlindTransaction(operation.argument);
      break;
    }
    default:
      break;
  }
  return blind;
}

// What it writes to the keys that somebody asks for; kNil if that is nothing.
Value Others::BlindTransaction(Value transaction) {
  std::vector<Deed> writes;
  for (Deed deed : DeedsOf(history_.values, transaction)) {
    const auto asked = asked_of_keys_.find(deed.key);
    if (deed.what == Deed::What::kRead || asked == asked_of_keys_.end()) {
      continue;
    }
    if (deed.what == Deed::What::kWrite) {
      // Only the last one is seen, and all that nobody asks for are alike,
      // unless somebody can append to them.
      std::erase_if(writes, [&](const Deed& w) { return w.key == deed.key; });
      if (!asked->second.contains(deed.value) && deed.value != kNil &&
          !Values::IsList(deed.value)) {
        deed.value = kAnyOther;
      }
    }
    writes.push_back(deed);
  }
  return writes.empty() ? kNil : PutTransaction(history_.values, writes);
}

}  // namespace lin
