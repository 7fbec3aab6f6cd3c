#include "invariants/linearizability/explain/one_key.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "invariants/linearizability/transaction.h"

namespace lin {
namespace {

using What = Deed::What;

// What a transaction did to one key, one thing after the other, as one.
class Joined {
 public:
  explicit Joined(Values& values) : values_(values) {}

  void Add(const Deed& deed) {
    if (deed.what == What::kRead) {
      // Later ones see what it wrote.
      if (!verb_) seen_ = deed.value;
      reads_ |= !verb_;
    } else if (deed.what == What::kWrite) {
      verb_ = Verb::kWrite;
      argument_ = deed.value;
    } else {
      if (!verb_) verb_ = Verb::kAppend;
      appends_ = true;
      is_list_ &= argument_ == kNil || Values::IsList(argument_);
      if (is_list_) argument_ = values_.Append(argument_, deed.value);
    }
  }

  bool appends() const { return appends_; }
  // Whether it can be done to a list.
  bool is_list() const {
    const auto is_one = [](Value value) {
      return value == kNil || value == kUnseen || Values::IsList(value);
    };
    return is_list_ && is_one(argument_) && is_one(seen_);
  }
  // Nothing if it says nothing.
  std::optional<Operation> Put(Operation transaction) const {
    transaction.verb = verb_.value_or(Verb::kRead);
    transaction.argument = argument_;
    const bool is_told = transaction.status == Status::kOk && reads_;
    transaction.result = is_told ? seen_ : kUnseen;
    if (!verb_ && transaction.result == kUnseen) return std::nullopt;
    return transaction;
  }

 private:
  Values& values_;
  std::optional<Verb> verb_;  // Nothing if it only reads.
  Value argument_ = kNil;
  Value seen_ = kUnseen;
  bool reads_ = false;  // What was there before it.
  bool appends_ = false;
  bool is_list_ = true;
};

}  // namespace

std::map<Value, std::vector<uint32_t>> UsersOfKeys(const History& history,
                                                   Part part) {
  std::map<Value, std::vector<uint32_t>> users;
  for (uint32_t i = 0; i < part.size(); ++i) {
    const Operation& transaction = history.operations[part[i]];
    for (const Deed& deed : DeedsOf(history.values, transaction.argument)) {
      std::vector<uint32_t>& of_key = users[deed.key];
      if (of_key.empty() || of_key.back() != i) of_key.push_back(i);
    }
  }
  return users;
}

OneKey TakeKey(History& history, Part part, Value key,
               std::span<const uint32_t> users) {
  OneKey one;
  one.history.keys = {""};
  one.history.values = std::move(history.values);
  Values& values = one.history.values;
  bool appends = false;
  bool is_list = true;
  for (const uint32_t i : users) {
    const Operation& transaction = history.operations[part[i]];
    Joined joined(values);
    for (const Deed& deed : DeedsOf(values, transaction.argument)) {
      if (deed.key == key) joined.Add(deed);
    }
    const auto operation = joined.Put(transaction);
    if (!operation) continue;
    appends |= joined.appends();
    is_list &= joined.is_list();
    one.history.operations.push_back(*operation);
    one.positions.push_back(i);
  }
  for (Operation& operation : one.history.operations) operation.key = 0;
  if (!appends) one.model = "register";
  if (appends && is_list) one.model = "list";
  return one;
}

}  // namespace lin
