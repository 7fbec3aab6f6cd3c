#include "harness/flags/help.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <cctype>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "harness/flags/terminal.h"
#include "harness/flags/wrap.h"

namespace harness {
namespace {

constexpr size_t kColumn = 26;  // Where descriptions begin.
constexpr const char* kRareGroup = "More options";

// A name and, beside or below it, what it is for.
std::string Row(std::string_view name, std::string_view description) {
  std::string row = fmt::format("  {}", name);
  if (description.empty()) return row + "\n";
  if (row.size() + 2 > kColumn) {
    row += "\n" + std::string(kColumn, ' ');
  } else {
    row.resize(kColumn, ' ');
  }
  return row + Wrapped(description, TerminalWidth(), kColumn) + "\n";
}

// CLI11 says TYPE or TYPE:CHECK of what an option takes, where CHECK is a word
// like TIME, `UINT in [1 - 9]`, or `{breadth,depth}`.
struct Taken {
  std::string type;
  std::string check;
};

Taken TakenBy(const CLI::Option& option) {
  const std::string name = option.get_type_name();
  const size_t colon = name.find(':');
  if (colon == std::string::npos) return {name, ""};
  return {name.substr(0, colon), name.substr(colon + 1)};
}

// One word for it, as usages have it.
std::string WordFor(const Taken& taken) {
  const bool is_word =
      !taken.check.empty() && taken.check != "POSITIVE" &&
      taken.check.find_first_of(" {") == std::string::npos;
  if (is_word) return taken.check;
  return taken.type == "TEXT" ? taken.type : "NUMBER";
}

// `1 to 9`, or `breadth, depth`; empty if that goes without saying.
std::string ChoicesOf(const Taken& taken) {
  const std::string& check = taken.check;
  const size_t open = check.find_first_of("[{");
  if (open == std::string::npos) return "";
  std::string choices;
  for (const char letter : check.substr(open + 1, check.size() - open - 2)) {
    choices += letter == ',' ? std::string(", ") : std::string(1, letter);
  }
  const size_t dash = choices.find(" - ");
  return dash == std::string::npos ? choices : choices.replace(dash, 3, " to ");
}

std::string ValueOf(const CLI::Option* option) {
  const Taken taken = TakenBy(*option);
  if (taken.type.empty()) return "";  // A flag.
  std::string text = " " + WordFor(taken);
  const std::string usual = option->get_default_str();
  if (!usual.empty()) text += "=" + usual;
  const bool many =
      option->get_expected_max() == CLI::detail::expected_max_vector_size;
  return many ? text + " ..." : text;
}

std::string DescriptionOf(const CLI::Option* option) {
  std::vector<std::string> rules;
  const std::string choices = ChoicesOf(TakenBy(*option));
  if (!choices.empty()) rules.push_back(choices);
  std::vector<std::string> others;
  for (const CLI::Option* other : option->get_excludes()) {
    if (!other->get_group().empty()) others.push_back(other->get_name());
  }
  std::ranges::sort(others);  // They come by address.
  if (!others.empty()) {
    rules.push_back(fmt::format("not with {}", fmt::join(others, ", ")));
  }
  if (option->get_required() && option->nonpositional()) {
    rules.push_back("required");
  }
  if (rules.empty()) return option->get_description();
  return fmt::format("{} ({})", option->get_description(),
                     fmt::join(rules, "; "));
}

std::vector<std::string> LinesOf(const CLI::App* command) {
  return CLI::detail::split(command->get_description(), '\n');
}

std::string Introduction(const CLI::App* command, const std::string& name) {
  std::vector<std::string> lines = LinesOf(command);
  lines[0][0] = static_cast<char>(std::toupper(lines[0][0]));
  std::string text = Wrapped(lines[0] + ".", TerminalWidth()) + "\n\n";
  for (size_t i = 1; i < lines.size(); ++i)
    text += fmt::format("    {} {}\n", name, lines[i]);
  return text;
}

class Help : public CLI::Formatter {
 public:
  std::string make_help(const CLI::App* command, std::string name,
                        CLI::AppFormatMode mode) const override {
    const bool all = mode == CLI::AppFormatMode::All;
    // Later versions of CLI11 leave the label out and add empty lines.
    const std::string usage = CLI::detail::trim_copy(make_usage(command, name));
    std::string text = Introduction(command, name) +
                       (usage.starts_with("Usage:") ? "\n" : "\nUsage: ") +
                       usage + "\n";
    std::string arguments;
    std::string common;
    std::string rare;
    for (const CLI::Option* option : command->get_options()) {
      if (option->get_group().empty()) continue;  // It is hidden.
      const bool is_help = option == command->get_help_ptr() ||
                           option == command->get_help_all_ptr();
      if (is_help && !all) continue;
      if (option->get_positional()) arguments += RowOf(option, true);
      if (!option->nonpositional()) continue;
      const bool is_rare = is_help || option->get_group() == kRareGroup;
      (is_rare ? rare : common) += RowOf(option, false);
    }
    text += make_subcommands(command, CLI::AppFormatMode::Normal);
    if (!arguments.empty()) text += "\nArguments:\n" + arguments;
    if (!common.empty()) text += "\nOptions:\n" + common;
    if (all) text += fmt::format("\n{}:\n{}", kRareGroup, rare);
    text += "\n" + Wrapped(command->get_footer(), TerminalWidth()) + "\n";
    return all || rare.empty() ? text : text + "\n--help-all has the rest.\n";
  }

  std::string make_subcommand(const CLI::App* command) const override {
    return Row(command->get_name(), LinesOf(command).front());
  }

 private:
  std::string RowOf(const CLI::Option* option, bool is_positional) const {
    return Row(make_option_name(option, is_positional) + ValueOf(option),
               DescriptionOf(option));
  }
};

}  // namespace

void UseHelp(CLI::App& program) {
  program.formatter(std::make_shared<Help>());
  program.set_help_flag("-h,--help", "list the common options");
  program.set_help_all_flag("--help-all", "list all options");
}

void SetCommonOptions(CLI::App& command,
                      std::initializer_list<const char*> names) {
  std::vector<CLI::Option*> rare = command.get_options();
  for (const char* name : names) std::erase(rare, command.get_option(name));
  for (CLI::Option* option : rare) {
    if (!option->get_group().empty()) option->group(kRareGroup);
  }
}

}  // namespace harness
