#include "harness/raftproof_tools.h"

#include "harness/lin/lin_command.h"
#include "harness/script/script_command.h"
#include "harness/subject/check/check_command.h"
#include "harness/wal/wal_command.h"

namespace harness {

void AddToolCommands(CLI::App& app, int& exit_code,
                     const std::function<bool(std::string_view)>& wants) {
  if (wants("check-subject")) AddCheckSubjectCommand(app, exit_code);
  if (wants("lin")) AddLinCommand(app, exit_code);
  if (wants("script")) AddScriptCommand(app, exit_code);
  if (wants("wal")) AddWalCommand(app, exit_code);
}

}  // namespace harness
