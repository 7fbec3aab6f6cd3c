// The layout of the help of kv and kv_server.
#pragma once

#include <CLI/CLI.hpp>
#include <string>
#include <utility>

namespace kv {

// Prints a command's description as it is written. Newer versions of CLI11
// fill it as a paragraph, which drops the indentation of its examples.
class HelpFormatter : public CLI::Formatter {
 public:
  HelpFormatter() { label("UINT", "NUMBER"); }

  std::string make_help(const CLI::App* command, std::string name,
                        CLI::AppFormatMode mode) const override {
    return command->get_description() + "\n" +
           CLI::Formatter::make_help(command, std::move(name), mode);
  }

  std::string make_description(const CLI::App* /*command*/) const override {
    return "";
  }
};

}  // namespace kv
