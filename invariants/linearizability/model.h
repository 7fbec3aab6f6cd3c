// Model: what an object does when it is asked one thing after the other.
//
// To add one: write its step, a pure function of a state and an operation, and
// hand the model to Check (check.h); docs/linearizability.md shows a whole
// program. A model that everybody should have is a row of a table beside its
// step (register_models.cc and so on): the readers of files and the command
// line go by these tables.
//
// How the operations of each model are put (history.h has the verbs):
//
// - register, kv: read, result the value, kNil if there is none; write,
//   argument; delete; compare-and-set, expected and argument, kFailed if the
//   value was another one. A mutation may tell the value before it, as result.
// - list: read, result a list; write and append, argument a list; delete.
// - queue, unordered-queue, priority-queue, stack: enqueue (also push, insert),
//   argument the element, never kNil; dequeue (also pop, delete-min), result
//   the element, kNil if it was empty. Of a priority-queue the elements are
//   integers, and the least comes out; of an unordered-queue any does.
//   A drain is a dequeue for each element that it gave, in their order, with
//   the drain's process and id, all called one after the other when the drain
//   was, and returned one after the other when it did; `argument` of each is
//   the number of the drain (from 0 on, of the history), `expected` how many
//   were before it. Of a drain of unknown outcome there are as many dequeues of
//   unknown outcome as the history has enqueues of the key more than dequeues
//   that gave something.
// - set: add and remove, argument the element, result, if told, 1 if that
//   changed something, else 0; contains, argument, result 1 or 0; read, result
//   the list of the elements in any order.
// - counter: add, argument an integer (below 0 to count down), result, if told,
//   the count before it; read, result the count, from 0 on.
// - mutex: acquire, release, by anybody. owned-mutex: only who has it may
//   release it. reentrant-mutex: who has it may acquire it again, and has it
//   until it was released as often. Of the last two `argument` is who.
// - versioned-register: write and compare-and-set as above, result, if told,
//   the version that it made; read, result the list of version and value, with
//   kUnseen for what was not told. Versions count the mutations: 0 at first.
// - multi-register: transaction, argument as transaction.h puts it. The model
//   has one key; parts are found by those of the transactions.
// - etcd: transaction, argument and result as etcd_request.h puts them. The
//   model has one key, too.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>

#include "invariants/linearizability/history.h"
#include "raft/base/inline_vector.h"

namespace lin {

// The state of one object: as many values as its model likes. The initial state
// is empty.
using State = raft::InlineVector<Value, 2>;

// What may be checked apart: a history is linearizable if and only if each of
// its parts is.
enum class Parts : uint8_t {
  kKeys,          // The operations of each key.
  kElements,      // Of each key and argument, if no operation is about all.
  kTransactions,  // Of keys that transactions join.
};

// What the faster engines may take an object for. One that is anything else is
// for the general search.
enum class Kind : uint8_t {
  kOther,
  kRegister,  // One value: read, write, delete, compare-and-set.
  kList,      // The same, but for the last, and append.
  kQueue,
  kStack,
  kPriorityQueue,
  kUnorderedQueue,
  kSet,
};

constexpr uint32_t BitOf(Verb verb) { return 1u << static_cast<int>(verb); }

struct Model {
  std::string_view name;
  std::string_view claim;  // One line for people.
  // The verbs that it knows: BitOf each.
  uint32_t verbs = 0;
  Parts parts = Parts::kKeys;
  Kind kind = Kind::kOther;
  // Makes the operation take effect, with the result that was seen, if one was.
  // False if it cannot have been so in this state, which is then of no use. An
  // operation of unknown outcome does take effect here.
  // Equal states must be equal vectors. `values` is for making lists.
  bool (*step)(State& state, const Operation& operation, Values& values);
  // True if the operation, when its step succeeds, leaves every state as it is.
  bool (*is_pure)(const Operation& operation, const Values& values) =
      [](const Operation& operation, const Values&) {
        return operation.verb == Verb::kRead;
      };
  // What is wrong with the values of an operation that it knows, in a few words
  // for people; empty if nothing is. `step` is for the others only.
  std::string_view (*wrong)(const Operation& operation, const Values& values) =
      [](const Operation&, const Values&) { return std::string_view(); };

  bool Knows(Verb verb) const { return (verbs & BitOf(verb)) != 0; }
};

std::span<const Model> Models();

// Null if there is none of that name.
const Model* FindModel(std::string_view name);

// What keeps a history from being one of the model, in one line for people that
// names the first operation that does; empty if it may be checked.
std::string WrongFor(const Model& model, const History& history);

// The name of a verb in words, as `compare-and-set`.
std::string_view NameOf(Verb verb);

}  // namespace lin
