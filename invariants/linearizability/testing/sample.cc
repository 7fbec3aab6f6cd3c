#include "invariants/linearizability/testing/sample.h"

#include <memory>
#include <optional>
#include <vector>

#include "invariants/linearizability/testing/answer.h"
#include "invariants/linearizability/testing/any_request.h"
#include "invariants/linearizability/transaction.h"

namespace lin {
namespace {

// A client's call: it takes effect after a while, and returns after another.
struct Running {
  size_t operation = 0;
  bool took_effect = false;
};

class Sampler {
 public:
  Sampler(const Model& model, const SampleShape& shape, const Draw& draw)
      : model_(model), shape_(shape), draw_(draw), clients_(shape.clients) {
    history_.keys.emplace_back("k");
    for (int i = 0; i < kVerbs; ++i) {
      const auto verb = static_cast<Verb>(i);
      // A deletion writes the initial value again.
      if (verb == Verb::kDelete && shape.values == 0) continue;
      if (model.Knows(verb)) verbs_.push_back(verb);
    }
    for (size_t i = 0; i < shape.clients; ++i) names_.push_back(NextName());
  }

  History Run() {
    while (true) {
      const uint64_t client = draw_(clients_.size());
      auto& running = clients_[client];
      if (!running) {
        if (history_.operations.size() == shape_.operations) {
          if (AllDone()) break;
          continue;
        }
        Call(client);
      } else if (!running->took_effect) {
        TakeEffect(*running);
      } else {
        Return(client);
      }
    }
    return std::move(history_);
  }

 private:
  int64_t NextName() { return next_name_++; }

  bool AllDone() const {
    for (const auto& running : clients_) {
      if (running) return false;
    }
    return true;
  }

  Value AnyValue() {
    const uint64_t known = shape_.values == 0 ? ++written_ : shape_.values;
    return static_cast<Value>(shape_.values == 0 ? known : 1 + draw_(known));
  }
  // A value that may have been written.
  Value OldValue() {
    const uint64_t known = shape_.values == 0 ? written_ + 1 : shape_.values;
    const auto value = static_cast<Value>(draw_(known + 1));
    return value == 0 ? kNil : value;
  }

  void Call(uint64_t client) {
    Operation operation;
    operation.process = names_[client];
    operation.verb = verbs_[draw_(verbs_.size())];
    switch (operation.verb) {
      case Verb::kCompareAndSet:
        operation.expected = draw_(2) == 0 ? Current() : OldValue();
        operation.argument = AnyValue();
        break;
      case Verb::kAppend:
        operation.argument = history_.values.Append(kNil, AnyValue());
        break;
      case Verb::kWrite:
        operation.argument = AnyValue();
        if (model_.kind == Kind::kList) {
          operation.argument = history_.values.Append(kNil, operation.argument);
        }
        break;
      case Verb::kRead:
      case Verb::kDelete:
      case Verb::kDequeue:
        break;
      case Verb::kAcquire:
      case Verb::kRelease:
        operation.argument = static_cast<Value>(client);
        break;
      case Verb::kTransaction:
        operation.argument = AnyTransaction();
        break;
      default:
        operation.argument = AnyValue();
        if (model_.name == "counter" && draw_(3) == 0) operation.argument *= -1;
    }
    operation.called_at = 2 * now_++;
    clients_[client] = {history_.operations.size()};
    history_.operations.push_back(operation);
  }

  Value AnyTransaction() {
    if (model_.name == "etcd") {
      return etcd::PutRequest(
          history_.values,
          etcd::AnyRequest(history_.values, AnyValue(), draw_));
    }
    std::vector<Deed> deeds(1 + draw_(3));
    for (Deed& deed : deeds) {
      deed.what = static_cast<Deed::What>(draw_(3));
      deed.key = static_cast<Value>(draw_(2));
      if (deed.what != Deed::What::kRead) deed.value = AnyValue();
      // Lists have a key of their own.
      if (deed.what == Deed::What::kAppend) deed.key = 2;
    }
    return PutTransaction(history_.values, deeds);
  }

  // Of a register.
  Value Current() const {
    if (model_.name == "versioned-register") {
      return state_.empty() ? kNil : state_[1];
    }
    return state_.empty() ? kNil : state_[0];
  }

  void TakeEffect(Running& running) {
    Operation& operation = history_.operations[running.operation];
    running.took_effect = true;
    const bool mutates = !model_.is_pure(operation, history_.values);
    if (mutates && shape_.unknown_of != 0 && draw_(shape_.unknown_of) == 0) {
      operation.status = Status::kUnknown;
      if (draw_(2) == 0) return;  // It never happened.
    }
    if (operation.verb == Verb::kCompareAndSet &&
        operation.expected != Current()) {
      if (operation.status == Status::kOk) operation.status = Status::kFailed;
      if (operation.status == Status::kUnknown) return;
    }
    const bool lies = shape_.noise_of != 0 && draw_(shape_.noise_of) == 0;
    if (operation.status != Status::kUnknown) {
      Answer(model_, state_, shape_.sees_before, draw_(1000), history_.values,
             operation);
    }
    State after = state_;
    if (model_.step(after, operation, history_.values)) {
      state_ = after;
      if (lies) Lie(operation);
    } else if (!lies) {
      // What cannot be done waits, and is given up.
      operation.status = Status::kUnknown;
      operation.result = kUnseen;
    }
  }

  void Lie(Operation& operation) {
    if (model_.name == "etcd") {
      auto seen = etcd::ResponseOf(history_.values, operation.result);
      if (!seen) return;
      ++seen->revision;
      operation.result = etcd::PutResponse(history_.values, *seen);
      return;
    }
    if (operation.verb == Verb::kTransaction) {
      std::vector<Deed> deeds = DeedsOf(history_.values, operation.argument);
      Deed& last = deeds.back();
      if (last.what == Deed::What::kRead && last.value != kUnseen) {
        last.value = OldValue();
      }
      operation.argument = PutTransaction(history_.values, deeds);
      return;
    }
    if (operation.result != kUnseen) operation.result = Noise(operation);
  }

  Value Noise(const Operation& operation) {
    if (operation.verb == Verb::kContains) return operation.result == 0 ? 1 : 0;
    if (operation.verb == Verb::kRead) {
      if (Values::IsList(operation.result) && model_.kind == Kind::kOther) {
        const Value version = history_.values.Append(kNil, kUnseen);
        return history_.values.Append(version, OldValue());
      }
      if (model_.kind == Kind::kList || model_.kind == Kind::kSet) {
        return history_.values.Append(kNil, OldValue());
      }
    }
    const Value value = OldValue();
    return value == kNil && model_.kind == Kind::kOther &&
                   operation.verb != Verb::kDequeue
               ? 0
               : value;
  }

  void Return(uint64_t client) {
    Operation& operation = history_.operations[clients_[client]->operation];
    if (operation.status == Status::kUnknown) {
      names_[client] = NextName();
    } else {
      operation.returned_at = 2 * now_++ + 1;
    }
    clients_[client].reset();
  }

  const Model& model_;
  const SampleShape& shape_;
  const Draw& draw_;
  std::vector<std::optional<Running>> clients_;
  std::vector<int64_t> names_;
  std::vector<Verb> verbs_;
  History history_;
  State state_;
  Time now_ = 0;
  int64_t next_name_ = 0;
  uint64_t written_ = 0;
};

}  // namespace

SampleShape AnyShape(const Draw& draw) {
  SampleShape shape;
  shape.operations = 2 + draw(6);
  shape.clients = 2 + draw(3);
  shape.values = draw(4);
  shape.unknown_of = draw(2) * (2 + draw(3));
  shape.noise_of = draw(2) * (2 + draw(6));
  shape.sees_before = draw(3) == 0;
  return shape;
}

History MakeSample(const Model& model, const SampleShape& shape,
                   const Draw& draw) {
  return Sampler(model, shape, draw).Run();
}

Draw DrawFrom(uint64_t seed) {
  auto state = std::make_shared<uint64_t>(seed);
  return [state](uint64_t bound) {
    // splitmix64.
    uint64_t word = *state += 0x9e3779b97f4a7c15;
    word = (word ^ word >> 30) * 0xbf58476d1ce4e5b9;
    word = (word ^ word >> 27) * 0x94d049bb133111eb;
    return (word ^ word >> 31) % bound;
  };
}

}  // namespace lin
