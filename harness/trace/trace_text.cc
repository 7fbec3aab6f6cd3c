// Writes a trace with one action or setting per line.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "harness/action/decode_option.h"
#include "harness/trace/trace.h"
#include "raft/describe/name.h"

namespace harness {
namespace {

std::string ProtoString(std::string_view bytes) {
  std::string text = "\"";
  for (const char c : bytes) {
    if (c == '"' || c == '\\') text += '\\';
    text += c >= ' ' && c <= '~'
                ? std::string(1, c)
                : fmt::format("\\{:03o}", static_cast<uint8_t>(c));
  }
  return text + '"';
}

std::string StringLines(std::string_view field,
                        const std::vector<std::string>& values) {
  std::string text;
  for (const std::string& value : values)
    text += fmt::format("{}: {}\n", field, ProtoString(value));
  return text;
}

std::string NumberLine(std::string_view field, uint64_t value) {
  return value == 0 ? "" : fmt::format("{}: {}\n", field, value);
}

std::string LineEnd(const std::string& comment) {
  return comment.empty() ? " }\n" : " }  # " + comment + "\n";
}

std::string ActionLine(const Action& action, const Trace& trace) {
  const ActionTable& table = ActionsOf(trace);
  if (table.Find(action) != nullptr) {
    return "actions { do: " + ProtoString(Describe(action, table)) + " }\n";
  }
  std::string text = "actions { verb: ";
  for (const char c : Name(action.verb))
    text += static_cast<char>(c - 'a' + 'A');
  const auto add = [&text](std::string_view field, uint64_t value) {
    if (value != 0) text += fmt::format(" {}: {}", field, value);
  };
  add("node", action.node);
  add("peer", action.peer);
  if (action.type != raft::MessageType::kHup)
    text += " type: " + ProtoString(raft::Name(action.type));
  add("term", action.term);
  add("index", action.index);
  add("nth", action.nth);
  add("client", action.client);
  add("key", action.key);
  add("option", action.option);
  add("delay", action.delay);
  add("hold", action.hold);
  if (action.until_idle) text += " until_idle: true";
  return text + LineEnd(DecodeOption(action, trace.setup));
}

std::string SetupLines(const Trace& trace, bool with_defaults) {
  std::string text;
  for (const SetupField& field : SetupFields()) {
    const uint64_t value = trace.setup.*field.member;
    const bool is_default = value == Setup().*field.member;
    const bool is_taken = !trace.backend || trace.backend->Takes(field);
    if (is_default && (!with_defaults || !is_taken)) continue;
    const std::string name = FormatValue(NamesOf(field), value);
    if (field.member == &Setup::drive) {
      text += fmt::format("setup {{ name: \"drive\" is: \"{}\" }}\n", name);
      continue;
    }
    text += fmt::format(
        "setup {{ name: \"{}\" value: {}{}", field.name, value,
        LineEnd(is_default || name == std::to_string(value) ? "" : name));
  }
  return text;
}

std::string SubjectLines(const SubjectSettings& settings) {
  std::string text = "subject {\n" + StringLines("  name", {settings.name});
  for (const auto& [name, value] : settings.options) {
    if (settings.calls_only) break;  // No node reads them.
    text += fmt::format("  options {{ name: {} value: {} }}\n",
                        ProtoString(name), ProtoString(value));
  }
  return text + StringLines("  without", settings.without) +
         StringLines("  ignore", settings.ignore) +
         StringLines("  with", settings.with) +
         (settings.black_box ? "  black_box: true\n" : "") +
         (settings.calls_only ? "  calls_only: true\n" : "") +
         StringLines("  inputs", settings.inputs) +
         StringLines("  known", settings.known) + "}\n";
}

// The cluster without the options that have the value which `usual` returns.
Cluster WithoutOptions(const Trace& trace,
                       const std::string& (*usual)(const Option&)) {
  Cluster cluster = ClusterOf(trace);
  const std::shared_ptr<Backend> backend = BackendOf(trace);
  for (const Option& option : backend->info().options) {
    std::erase(cluster.settings.options, std::pair(option.name, usual(option)));
  }
  return cluster;
}

const std::string& FirstValue(const Option& option) {
  return option.values.front().text;
}

const std::string& DefaultValue(const Option& option) {
  return option.standard.empty() ? FirstValue(option) : option.standard;
}

}  // namespace

Cluster ClusterWithoutDefaults(const Trace& trace) {
  return WithoutOptions(trace, DefaultValue);
}

// Without its version, a trace of the node would be taken for an older one.
std::string ClusterText(const Trace& trace) {
  return NumberLine("format", kTraceFormat) +
         NumberLine("fingerprint_version",
                    IsOfNode(trace) ? kFingerprintVersion : 0) +
         SetupLines(trace, /*with_defaults=*/false) +
         (trace.subject
              ? SubjectLines(WithoutOptions(trace, FirstValue).settings)
              : StringLines("ignore", trace.ignore));
}

std::string InputLines(std::string_view indent,
                       const std::vector<std::string>& inputs) {
  return StringLines(fmt::format("{}  inputs", indent), inputs);
}

std::string ResultsLine(const std::vector<uint32_t>& results) {
  return results.empty()
             ? ""
             : fmt::format("results: [{}]\n", fmt::join(results, ", "));
}

namespace {

// The count comes first, so that a truncated file still has it.
std::string FieldLines(const Trace& trace) {
  std::string text = fmt::format("action_count: {}\nformat: {}\n",
                                 trace.actions.size(), kTraceFormat);
  text += NumberLine("fingerprint_version", trace.fingerprint_version);
  if (!trace.strategy.empty())
    text += StringLines("strategy", {trace.strategy});
  text += NumberLine("seed", trace.seed) +
          SetupLines(trace, /*with_defaults=*/true);
  for (const Action& action : trace.actions) text += ActionLine(action, trace);
  if (!trace.fingerprints.empty())
    text += fmt::format("fingerprints: [{}]\n",
                        fmt::join(trace.fingerprints, ", "));
  if (const auto& violation = trace.violation) {
    text += fmt::format("violation {{\n  invariant: {}\n  evidence: {}\n}}\n",
                        ProtoString(violation->invariant),
                        ProtoString(violation->evidence));
  }
  for (const auto& [name, count] : trace.milestones) {
    text += fmt::format("milestones {{ name: {} count: {} }}\n",
                        ProtoString(name), count);
  }
  text += NumberLine("no_ops", trace.no_ops);
  if (trace.subject) text += SubjectLines(*trace.subject);
  text += ResultsLine(trace.results);
  if (trace.accepted_no_ops)
    text += fmt::format("accepted_no_ops: {}\n", *trace.accepted_no_ops);
  return text + StringLines("ignore", trace.ignore) +
         NumberLine("isolation_ms", trace.isolation_ms);
}

}  // namespace

std::string ToText(const Trace& trace) {
  std::string text =
      "# proto-file: harness/trace/trace.proto\n"
      "# proto-message: raftproof.Trace\n" +
      FieldLines(trace);
  if (trace.original.empty()) return text;
  Trace original = trace.original.front();
  original.backend = trace.backend;
  text +=
      "# The run above stands in for this longer one, which may show another "
      "bug.\noriginal {\n";
  for (const char c : FieldLines(original)) {
    if (text.back() == '\n') text += "  ";
    text += c;
  }
  return text + "}\n";
}

}  // namespace harness
