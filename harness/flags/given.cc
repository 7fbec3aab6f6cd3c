#include "harness/flags/given.h"

#include "harness/flags/shell_word.h"

namespace harness {

std::string GivenOptions(const CLI::App& command) {
  std::string given;
  for (const CLI::Option* option : command.get_options()) {
    if (option->count() == 0) continue;
    const std::string name = option->get_name();
    const bool is_flag = option->get_expected_max() == 0;
    for (const std::string& value : option->results()) {
      if (!given.empty()) given += ' ';
      if (option->nonpositional()) given += name;
      if (is_flag) break;
      if (option->nonpositional()) given += ' ';
      given += value.empty() ? "''" : ShellWord(value);
      // Size has turned it into a number of bytes, and demands a unit.
      if (option->get_type_name().ends_with(":SIZE")) given += 'B';
    }
  }
  return given;
}

}  // namespace harness
