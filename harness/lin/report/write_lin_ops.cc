#include "harness/lin/report/write_lin_ops.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <string_view>
#include <vector>

#include "invariants/linearizability/transaction.h"

namespace harness {
namespace {

using lin::Deed;
using lin::kNil;
using lin::kUnseen;
using lin::Operation;
using lin::Value;
using lin::Verb;

// By verb.
constexpr std::array<std::string_view, lin::kVerbs> kNames = {
    "r",   "w",  "del", "cas", "append", "enq", "deq",
    "add", "rm", "has", "acq", "rel",    "txn"};

class Writer {
 public:
  explicit Writer(const Loaded& loaded)
      : loaded_(loaded), history_(loaded.history), values_(history_.values) {}

  std::string Write() {
    std::string lines;
    size_t count = 0;
    for (size_t i = 0; i < history_.operations.size(); ++i) {
      const Operation& operation = history_.operations[i];
      const bool drains =
          operation.verb == Verb::kDequeue && operation.argument != kNil;
      // A drain is one line, and many dequeues.
      if (drains && operation.expected != 0) continue;
      lines += Line(i, drains);
      ++count;
    }
    std::string header = fmt::format(
        "{{:format \"lin-ops-1\" :model \"{}\" :n {}", loaded_.model, count);
    if (loaded_.initial != kNil) header += " :init " + Text(loaded_.initial);
    return header + "}\n" + lines;
  }

 private:
  std::string Line(size_t i, bool drains) {
    constexpr std::array<std::string_view, 3> kStatuses = {"ok", "fail",
                                                           "unknown"};
    const Operation& operation = history_.operations[i];
    const std::string_view name =
        drains ? "drain" : kNames[static_cast<size_t>(operation.verb)];
    std::string line = fmt::format("{{:id {} :p {} :f \"{}\"", history_.IdOf(i),
                                   Text(operation.process), name);
    // A transaction names its keys itself.
    if (operation.verb != Verb::kTransaction) {
      line += fmt::format(" :k {}", operation.key);
    }
    if (drains) {
      if (operation.status == lin::Status::kOk) line += " :o " + Drained(i);
    } else if (operation.verb == Verb::kTransaction &&
               loaded_.model != "etcd") {
      const bool ok = operation.status == lin::Status::kOk;
      line += (ok ? " :o " : " :a ") + Transaction(operation.argument);
    } else {
      line += Values(operation);
    }
    line += fmt::format(" :s \"{}\" :t0 {} :t1 ",
                        kStatuses[static_cast<size_t>(operation.status)],
                        history_.ToldOf(operation.called_at));
    line += operation.returned_at == lin::kNever
                ? "nil"
                : fmt::to_string(history_.ToldOf(operation.returned_at));
    return line + "}\n";
  }

  std::string Values(const Operation& operation) const {
    std::string text;
    const bool swaps = operation.verb == Verb::kCompareAndSet;
    const bool takes = operation.verb != Verb::kRead &&
                       operation.verb != Verb::kDelete &&
                       operation.verb != Verb::kDequeue;
    if (swaps) text += " :a " + Held(operation.expected);
    if (operation.verb == Verb::kAppend && operation.argument == kNil) {
      text += " :a []";  // The empty list, and not the list of nothing.
    } else if (takes) {
      text += (swaps ? " :b " : " :a ") + Held(operation.argument);
    }
    if (operation.result != kUnseen) text += " :o " + Held(operation.result);
    return text;
  }

  std::string Drained(size_t first) const {
    std::string text = "[";
    for (size_t i = first; i < history_.operations.size(); ++i) {
      const Operation& operation = history_.operations[i];
      if (operation.verb != Verb::kDequeue ||
          operation.argument != history_.operations[first].argument) {
        continue;
      }
      if (text.size() > 1) text += ' ';
      text += Text(operation.result);
    }
    return text + "]";
  }

  std::string Transaction(Value argument) const {
    std::string text = "[";
    for (const Deed& deed : lin::DeedsOf(values_, argument)) {
      text += deed.what == Deed::What::kRead    ? "[:r "
              : deed.what == Deed::What::kWrite ? "[:w "
                                                : "[:append ";
      text += Text(deed.key);
      if (deed.value != kUnseen) {
        const bool appends = deed.what == Deed::What::kAppend;
        text += " " + (appends ? Text(deed.value) : Held(deed.value));
      }
      text += "]";
    }
    return text + "]";
  }

  // What a register holds may be its initial value.
  std::string Held(Value value) const {
    return Text(value == kNil ? loaded_.initial : value);
  }

  std::string Text(Value value) const {
    if (value == kNil || value == kUnseen) return "nil";
    if (lin::Values::IsInteger(value)) return fmt::to_string(value);
    if (lin::Values::IsList(value)) return Collection(value);
    const std::string_view name = values_.NameOf(value);
    return values_.IsText(value) ? Quoted(name) : std::string(name);
  }

  static std::string Quoted(std::string_view text) {
    std::string quoted = "\"";
    for (const char c : text) {
      if (c == '"' || c == '\\') quoted += '\\';
      quoted += c;
    }
    return quoted + "\"";
  }

  // Of sets and maps sorted: the order in which they have their elements is not
  // the same in all tables.
  std::string Collection(Value list) const {
    const std::vector<Value> elements = values_.Elements(list);
    const std::string_view mark = values_.MarkOf(list);
    const bool is_map = mark == "{";
    std::vector<std::string> texts;
    for (size_t i = mark.empty() ? 0 : 1; i < elements.size(); ++i) {
      std::string text = Text(elements[i]);
      if (is_map && ++i < elements.size()) text += " " + Text(elements[i]);
      texts.push_back(std::move(text));
    }
    if (is_map || mark == "#{") std::sort(texts.begin(), texts.end());
    std::string all = mark.empty() ? "[" : std::string(mark);
    if (all.size() > 1 && mark != "#{") all += ' ';
    for (size_t i = 0; i < texts.size(); ++i) {
      all += (i == 0 ? "" : " ") + texts[i];
    }
    if (mark.empty()) return all + "]";
    return is_map || mark == "#{" ? all + "}" : all;
  }

  const Loaded& loaded_;
  const lin::History& history_;
  const lin::Values& values_;
};

}  // namespace

std::string WriteLinOps(const Loaded& loaded) { return Writer(loaded).Write(); }

}  // namespace harness
