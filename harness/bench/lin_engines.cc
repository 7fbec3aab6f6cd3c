#include "harness/bench/lin_engines.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <string>
#include <string_view>

#include "harness/bench/cpu_time.h"
#include "harness/bench/lin_samples.h"
#include "invariants/linearizability/check.h"
#include "invariants/linearizability/testing/sample.h"

namespace harness {
namespace {

constexpr uint64_t kOperations = 100'000;

struct Measured {
  double milliseconds = 0;
  lin::Report report;
};

Measured Measure(lin::History history, std::string_view model) {
  const double begin = CpuMilliseconds();
  Measured measured;
  measured.report = lin::Check(history, *lin::FindModel(model), {});
  measured.milliseconds = CpuMilliseconds() - begin;
  return measured;
}

void Print(const std::string& name, std::string_view aim,
           const Measured& measured) {
  const char* verdict[] = {"linearizable", "not linearizable", "undecided"};
  fmt::print("{:<46} {:>9.1f} ms  {} ({}){}\n", name, measured.milliseconds,
             verdict[static_cast<int>(measured.report.verdict)],
             measured.report.parts.front().engine, aim);
}

void MeasureRegister(const std::string& name, std::string_view aim,
                     const RegisterShape& shape) {
  Print(name, aim, Measure(MakeRegister(shape), "register"));
}

constexpr std::string_view kASecond = "  (target: 1000)";

// Nobody hears of one of a hundred that put something in.
void Lose(lin::History& history) {
  uint64_t puts = 0;
  for (lin::Operation& operation : history.operations) {
    if (operation.verb != lin::Verb::kEnqueue &&
        operation.verb != lin::Verb::kAdd) {
      continue;
    }
    if (++puts % 100 != 0) continue;
    operation.status = lin::Status::kUnknown;
    operation.returned_at = lin::kNever;
  }
}

lin::SampleShape Honest() {
  lin::SampleShape shape;
  shape.operations = kOperations;
  shape.clients = 20;
  shape.values = 0;
  shape.unknown_of = 0;
  shape.noise_of = 0;
  return shape;
}

// Each adds something else, and now and then one reads all of it.
lin::History GrowingSet() {
  constexpr uint64_t kReads = 20;
  lin::Model adds = *lin::FindModel("set");
  adds.verbs = lin::BitOf(lin::Verb::kAdd);
  const lin::History all =
      lin::MakeSample(adds, Honest(), lin::DrawFrom(kReads));
  lin::History history;
  history.keys = all.keys;
  lin::Value seen = lin::kNil;
  for (lin::Operation operation : all.operations) {
    operation.called_at *= 2;  // There is room in between.
    operation.returned_at *= 2;
    history.operations.push_back(operation);
    seen = history.values.Append(seen, operation.argument);
    if (history.operations.size() % (kOperations / kReads) != 0) continue;
    // All that was called by then has time to take effect.
    lin::Operation& read = history.operations.emplace_back();
    read.process = -1;
    read.result = seen;
    read.called_at = operation.called_at + 1;
    read.returned_at = read.called_at + 2 * Honest().clients;
  }
  return history;
}

void MeasureHard(const std::string& name, RegisterShape shape) {
  constexpr int kSeeds = 10;
  int decided = 0;
  double most = 0;
  for (int seed = 0; seed < kSeeds; ++seed) {
    shape.seed = static_cast<uint64_t>(seed);
    const Measured measured = Measure(MakeRegister(shape), "register");
    decided += measured.report.verdict != lin::Verdict::kUndecided ? 1 : 0;
    most = std::max(most, measured.milliseconds);
  }
  fmt::print("{:<46} {:>9.1f} ms at most  (target: 20000) {} of {} decided\n",
             name, most, decided, kSeeds);
}

}  // namespace

RegisterShape BusyRegister(uint64_t operations) {
  return {.operations = operations, .clients = 100, .unknown_of = 50};
}

void MeasureRegisters() {
  RegisterShape shape = BusyRegister(1'000'000);
  const auto measure_both = [&](const std::string& name, std::string_view aim) {
    shape.violated = false;
    MeasureRegister(name, aim, shape);
    shape.violated = true;
    MeasureRegister("the same with a violation", aim, shape);
  };
  measure_both("1,000,000 operations, 100 clients, 1 % unknown",
               "  (target: 500)");
  shape = {.operations = 10'000, .clients = 10, .values = 5};
  measure_both("10,000 operations, 10 clients, 5 values", "");
  shape.unknown_of = 50;
  measure_both("the same, 1 % unknown", "");
  shape.unknown_of = 0;
  shape.clients = 50;
  measure_both("10,000 operations, 50 clients, 5 values", "");
}

void MeasureContainers() {
  fmt::print(
      "{} operations, 20 clients, 1 % of insertions with unknown outcome:\n",
      kOperations);
  for (const char* model : {"queue", "stack", "priority-queue"}) {
    lin::History history = lin::MakeSample(*lin::FindModel(model), Honest(),
                                           lin::DrawFrom(kOperations));
    Lose(history);
    Print(model, kASecond, Measure(std::move(history), model));
  }
  lin::Model by_element = *lin::FindModel("set");
  by_element.verbs &= ~lin::BitOf(lin::Verb::kRead);
  lin::History history =
      lin::MakeSample(by_element, Honest(), lin::DrawFrom(kOperations));
  Lose(history);
  Print("set, by elements", kASecond, Measure(std::move(history), "set"));
  history = GrowingSet();
  Lose(history);
  Print("set, only adds and 20 full reads", kASecond,
        Measure(std::move(history), "set"));
}

void MeasureHardRegisters() {
  MeasureHard("10,000 of 100 clients, 1 % unknown, a violation",
              {.operations = 10'000,
               .clients = 100,
               .values = 5,
               .unknown_of = 50,
               .violated = true});
  MeasureHard("10,000 of 50 clients, 70 % compare-and-set",
              {.operations = 10'000, .clients = 50, .values = 5, .swaps = 70});
  MeasureHard("the same with a violation", {.operations = 10'000,
                                            .clients = 50,
                                            .values = 5,
                                            .swaps = 70,
                                            .violated = true});
}

}  // namespace harness
