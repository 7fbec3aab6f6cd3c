#include "harness/bench/lin_samples.h"

#include <optional>
#include <vector>

#include "invariants/linearizability/testing/sample.h"

namespace harness {
namespace {

class Maker {
 public:
  explicit Maker(const RegisterShape& shape)
      : shape_(shape),
        clients_(shape.clients),
        seen_(shape.clients, lin::kNil),
        draw_(lin::DrawFrom(shape.seed)) {
    history_.keys.emplace_back("register");
    history_.operations.reserve(shape.operations);
    for (uint64_t i = 0; i < shape.clients; ++i) names_.push_back(next_++);
  }

  lin::History Make() {
    uint64_t running = 0;
    while (history_.operations.size() < shape_.operations || running > 0) {
      const uint64_t client = draw_(clients_.size());
      auto& open = clients_[client];
      if (!open) {
        if (history_.operations.size() == shape_.operations) continue;
        open = Call(client);
        took_effect_.push_back(false);
        ++running;
      } else if (!took_effect_[*open]) {
        took_effect_[*open] = true;
        TakeEffect(history_.operations[*open]);
      } else {
        Return(client);
        --running;
      }
    }
    if (shape_.violated) Violate();
    return std::move(history_);
  }

 private:
  // In the middle nobody writes the value 1 for a while, so that a read of it
  // there is a lie.
  bool Quiet() const {
    const uint64_t at = history_.operations.size();
    return shape_.violated && at > shape_.operations / 2 &&
           at < shape_.operations / 2 + 20 * shape_.clients;
  }

  lin::Value AnyValue() {
    if (shape_.values == 0) return ++written_;
    const auto value = static_cast<lin::Value>(1 + draw_(shape_.values));
    return value == 1 && Quiet() ? 2 : value;
  }

  size_t Call(uint64_t client) {
    lin::Operation& operation = history_.operations.emplace_back();
    operation.process = names_[client];
    operation.called_at = now_++;
    const bool swaps = draw_(100) < shape_.swaps;
    if (!swaps && draw_(3) != 0) return history_.operations.size() - 1;
    operation.verb = swaps ? lin::Verb::kCompareAndSet : lin::Verb::kWrite;
    operation.argument = AnyValue();
    if (swaps) {
      operation.expected =
          shape_.values == 0
              ? seen_[client]
              : static_cast<lin::Value>(1 + draw_(shape_.values));
    }
    return history_.operations.size() - 1;
  }

  void TakeEffect(lin::Operation& operation) {
    if (operation.verb == lin::Verb::kRead) {
      operation.result = value_;
      return;
    }
    // A write that may still come would make the lie a truth.
    const bool may_be_lost = !shape_.violated || operation.argument != 1;
    if (may_be_lost && shape_.unknown_of != 0 &&
        draw_(shape_.unknown_of) == 0) {
      operation.status = lin::Status::kUnknown;
      if (draw_(2) == 0) return;
    }
    if (operation.verb == lin::Verb::kCompareAndSet &&
        operation.expected != value_) {
      if (operation.status == lin::Status::kOk) {
        operation.status = lin::Status::kFailed;
      }
      return;
    }
    value_ = operation.argument;
  }

  void Return(uint64_t client) {
    lin::Operation& operation = history_.operations[*clients_[client]];
    if (operation.status == lin::Status::kUnknown) {
      names_[client] = next_++;
    } else {
      operation.returned_at = now_++;
      if (operation.status == lin::Status::kOk) {
        seen_[client] = operation.verb == lin::Verb::kRead ? operation.result
                                                           : operation.argument;
      }
    }
    clients_[client].reset();
  }

  void Violate() {
    const size_t middle = shape_.operations / 2 + 15 * shape_.clients;
    for (size_t i = middle; i < history_.operations.size(); ++i) {
      if (history_.operations[i].verb != lin::Verb::kRead) continue;
      history_.operations[i].result =
          shape_.values == 0 ? history_.operations[i / 2].argument : 1;
      if (history_.operations[i].result != lin::kNil) return;
    }
  }

  const RegisterShape& shape_;
  std::vector<std::optional<size_t>> clients_;
  std::vector<lin::Value> seen_;  // By client, what it knows of the register.
  std::vector<int64_t> names_;
  lin::Draw draw_;
  lin::History history_;
  std::vector<bool> took_effect_;  // By operation.
  lin::Value value_ = lin::kNil;
  lin::Value written_ = 0;
  lin::Time now_ = 0;
  int64_t next_ = 0;
};

}  // namespace

lin::History MakeRegister(const RegisterShape& shape) {
  return Maker(shape).Make();
}

}  // namespace harness
