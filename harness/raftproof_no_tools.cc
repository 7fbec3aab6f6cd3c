#include "harness/raftproof_tools.h"

namespace harness {

void AddToolCommands(CLI::App& /*app*/, int& /*exit_code*/,
                     const std::function<bool(std::string_view)>& /*wants*/) {}

}  // namespace harness
