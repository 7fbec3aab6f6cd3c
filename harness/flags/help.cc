#include "harness/flags/help.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "harness/flags/help_item.h"
#include "harness/flags/terminal.h"
#include "harness/flags/wrap.h"

namespace harness {
namespace {

constexpr size_t kColumn = kHelpColumn;  // Where descriptions begin.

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

}  // namespace

std::string Help::make_option(const CLI::Option* option,
                              bool is_positional) const {
  return Row(make_option_name(option, is_positional) + make_option_opts(option),
             make_option_desc(option));
}

std::string Help::make_option_opts(const CLI::Option* option) const {
  const Taken taken = TakenBy(*option);
  if (taken.type.empty()) return "";  // A flag.
  std::string text = " " + WordFor(taken);
  const std::string usual = option->get_default_str();
  if (!usual.empty()) text += "=" + usual;
  const bool many =
      option->get_expected_max() == CLI::detail::expected_max_vector_size;
  return many ? text + " ..." : text;
}

std::string Help::make_option_desc(const CLI::Option* option) const {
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

std::string Help::make_subcommand(const CLI::App* command) const {
  return Row(command->get_display_name(true), command->get_description());
}

std::string Help::make_description(const CLI::App* app) const {
  return Wrapped(CLI::Formatter::make_description(app), TerminalWidth());
}

// Later versions of CLI11 leave the label out and add empty lines.
std::string Help::make_usage(const CLI::App* app, std::string name) const {
  const std::string usage = CLI::detail::trim_copy(
      CLI::Formatter::make_usage(app, std::move(name)));
  return (usage.starts_with("Usage:") ? "" : "Usage: ") + usage + "\n";
}

std::string Help::make_footer(const CLI::App* app) const {
  const std::string footer = CLI::Formatter::make_footer(app);
  if (footer.empty()) return footer;
  return Wrapped(footer, TerminalWidth()) + "\n";
}

}  // namespace harness
