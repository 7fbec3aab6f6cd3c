// The same history in every format is the same history.
#include <fmt/format.h>
#include <gtest/gtest.h>
// After gtest.
#include <rapidcheck/gtest.h>

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "harness/lin/report/write_lin_ops.h"
#include "harness/lin/tests/testing.h"
#include "invariants/linearizability/testing/sample.h"

namespace harness {
namespace {

using lin::Operation;
using lin::Status;
using lin::Verb;

// A call or a return of a history, in the order of time.
struct Event {
  lin::Time time = 0;
  const Operation* operation = nullptr;
  bool is_return = false;
};

std::vector<Event> EventsOf(const lin::History& history) {
  std::vector<Event> events;
  for (const Operation& operation : history.operations) {
    events.push_back({operation.called_at, &operation, false});
    if (operation.returned_at == lin::kNever) continue;
    events.push_back({operation.returned_at, &operation, true});
  }
  std::sort(events.begin(), events.end(),
            [](const Event& a, const Event& b) { return a.time < b.time; });
  return events;
}

// What two equal histories have in common: what was done, and in which order it
// was called and returned. Whether a value is a number or a text is a matter of
// the format, and so is how the only key is called.
std::string Canonical(lin::History history) {
  history.keys = {""};
  std::string text;
  for (const Event& event : EventsOf(history)) {
    text +=
        fmt::format("{} {} {}\n", history.values.Text(event.operation->process),
                    event.is_return ? "returns from" : "calls",
                    Described(history, *event.operation));
  }
  std::erase(text, '"');
  return text;
}

// Writes one value, in a notation where lists have this between elements.
std::string Value(const lin::History& history, lin::Value value,
                  std::string_view nil, char between) {
  if (value == lin::kNil || value == lin::kUnseen) return std::string(nil);
  std::string text = history.values.Notation(value);
  std::replace(text.begin(), text.end(), ' ', between);
  // In lists, too.
  for (size_t at = text.find("nil"); at != std::string::npos;
       at = text.find("nil", at + nil.size())) {
    text.replace(at, 3, nil);
  }
  return text;
}

std::string_view FunctionOf(const std::string& model, Verb verb) {
  if (verb == Verb::kEnqueue) return model == "stack" ? "push" : "enqueue";
  if (verb == Verb::kDequeue) return model == "stack" ? "pop" : "dequeue";
  return verb == Verb::kCompareAndSet ? "cas" : lin::NameOf(verb);
}

// Type, function and value of an event, put together by `line`.
template <typename Line>
std::string WriteEvents(const lin::History& history, const std::string& model,
                        std::string_view nil, char between, const Line& line) {
  std::string text;
  for (const auto& [time, operation, is_return] : EventsOf(history)) {
    const auto value = [&](lin::Value of) {
      return Value(history, of, nil, between);
    };
    const bool tells = is_return && (operation->verb == Verb::kRead ||
                                     operation->verb == Verb::kDequeue);
    std::string said = value(tells ? operation->result : operation->argument);
    if (operation->verb == Verb::kCompareAndSet) {
      said = fmt::format("[{}{}{}]", value(operation->expected), between, said);
    }
    if (operation->verb == Verb::kContains && is_return) {
      said = operation->result == 1 ? "true" : "false";
    }
    const std::string_view type = !is_return ? "invoke"
                                  : operation->status == Status::kFailed
                                      ? "fail"
                                      : "ok";
    text += line(operation->process, type, FunctionOf(model, operation->verb),
                 said);
  }
  return text;
}

std::string InEdn(const lin::History& history, const std::string& model) {
  return WriteEvents(
      history, model, "nil", ' ',
      [](auto process, auto type, auto function, const auto& value) {
        return fmt::format("{{:process {}, :type :{}, :f :{}, :value {}}}\n",
                           process, type, function, value);
      });
}

std::string InALog(const lin::History& history, const std::string& model) {
  return WriteEvents(
      history, model, "nil", ' ',
      [](auto process, auto type, auto function, const auto& value) {
        return fmt::format("INFO  jepsen.util - {}\t:{}\t:{}\t{}\n", process,
                           type, function, value);
      });
}

std::string InJson(const lin::History& history, const std::string& model) {
  return WriteEvents(
      history, model, "null", ',',
      [](auto process, auto type, auto function, const auto& value) {
        return fmt::format(R"({{"client":{},"type":"{}","op":"{}","value":{}}})"
                           "\n",
                           process, type, function, value);
      });
}

std::string InATableOfEvents(const lin::History& history,
                             const std::string& model) {
  return "process,type,f,value\n" +
         WriteEvents(
             history, model, "", ' ',
             [](auto process, auto type, auto function, std::string value) {
               // Between brackets an empty text needs quotes.
               if (value.starts_with("[ ")) value.insert(1, "''");
               if (value.ends_with(" ]")) value.insert(value.size() - 1, "''");
               return fmt::format("{},{},{},{}\n", process, type, function,
                                  value);
             });
}

template <typename Line>
std::string WriteOperations(const lin::History& history,
                            const std::string& model, std::string_view nil,
                            char between, const Line& line) {
  std::string text;
  for (const Operation& operation : history.operations) {
    const bool swaps = operation.verb == Verb::kCompareAndSet;
    const auto value = [&](lin::Value of) {
      return Value(history, of, nil, between);
    };
    const bool open = operation.returned_at == lin::kNever;
    text +=
        line(operation, FunctionOf(model, operation.verb),
             swaps ? value(operation.expected) : std::string(nil),
             value(operation.argument), value(operation.result),
             open ? std::string(nil) : fmt::to_string(operation.returned_at));
  }
  return text;
}

std::string InATable(const lin::History& history, const std::string& model) {
  return "client,op,expected,value,output,ok,call,return\n" +
         WriteOperations(
             history, model, "", ' ',
             [](const Operation& operation, auto function, const auto& expected,
                const auto& value, const auto& output, const auto& returned) {
               return fmt::format("{},{},{},{},{},{},{},{}\n",
                                  operation.process, function, expected, value,
                                  output, operation.status != Status::kFailed,
                                  operation.called_at, returned);
             });
}

std::string ForPorcupine(const lin::History& history,
                         const std::string& model) {
  std::string text = WriteOperations(
      history, model, "null", ',',
      [](const Operation& operation, auto function, const auto& expected,
         const auto& value, const auto& output, const auto& returned) {
        return fmt::format(
            R"(,{{"ClientId":{},"Input":{{"Op":"{}","Old":{},"Value":{}}},)"
            R"("Call":{},"Output":{{"Value":{},"Ok":{}}},"Return":{}}})"
            "\n",
            operation.process, function, expected, value, operation.called_at,
            output, operation.status != Status::kFailed, returned);
      });
  text[0] = '[';
  return text + "]";
}

// Only what is read shows that texts are lists, and in one there is no nil.
bool CanBeInATable(const lin::History& history, const std::string& model) {
  return model != "list" &&
         std::none_of(
             history.operations.begin(), history.operations.end(),
             [&](const Operation& operation) {
               return lin::Values::IsList(operation.result) &&
                      history.values.Notation(operation.result).find("nil") !=
                          std::string::npos;
             });
}

void ExpectTheSame(const lin::History& history, const std::string& text,
                   const std::string& model) {
  const auto loaded =
      ParseHistory("f", text, {.model = model, .failed_cas_differs = true});
  if (!loaded) RC_FAIL(std::string(loaded.error().Text()) + "\n" + text);
  RC_ASSERT(Canonical(loaded->history) == Canonical(history));
}

RC_GTEST_PROP(Formats, TheSameHistoryInEachOfThemIsTheSame,
              (const uint64_t seed)) {
  const lin::Draw draw = lin::DrawFrom(seed);
  const std::string model = *rc::gen::element<std::string>(
      "register", "list", "queue", "stack", "set", "counter", "mutex");
  lin::SampleShape shape = lin::AnyShape(draw);
  shape.operations = 1 + draw(20);
  shape.sees_before = false;
  lin::History history = lin::MakeSample(*lin::FindModel(model), shape, draw);
  history.keys = {""};
  if (model == "mutex") {
    for (Operation& operation : history.operations) {
      operation.argument = lin::kNil;
    }
  }
  ExpectTheSame(history, InEdn(history, model), model);
  ExpectTheSame(history, InALog(history, model), model);
  ExpectTheSame(history, InJson(history, model), model);
  Loaded loaded;
  loaded.history = history;
  loaded.model = model;
  ExpectTheSame(history, WriteLinOps(loaded), model);
  if (!CanBeInATable(history, model)) return;
  ExpectTheSame(history, InATableOfEvents(history, model), model);
  ExpectTheSame(history, InATable(history, model), model);
  ExpectTheSame(history, ForPorcupine(history, model), model);
}

}  // namespace
}  // namespace harness
