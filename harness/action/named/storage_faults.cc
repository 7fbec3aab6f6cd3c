#include "harness/action/named/storage_faults.h"

#include "harness/world/disk/file_disk.h"

namespace harness {

const ActionTable& CoreFaults() {
  static const ActionTable table = {
      "The core",
      {{"write_error",
        Verb::kFail,
        {},
        {kNodeParameter, {"writes_kept", &Action::option}},
        "The node's oldest unsynced write fails, or with `drive=atomic` its "
        "next one. The node stops, and `writes_kept` unsynced writes "
        "survive."}},
      CoreOptionNames()};
  return table;
}

const ActionTable& DiskFaults() {
  constexpr uint64_t kCalls = FileDisk::kFailingNames.size();
  static const ActionTable table = {
      "The core on a disk",
      {{"file_error",
        Verb::kFail,
        {},
        {kNodeParameter,
         {"call", &Action::option, 1, kCalls, 0, FileDisk::kFailingNames},
         {"skip", &Action::option, kCalls}},
        "`skip` calls of that kind succeed, and the next one fails."}},
      DiskOptionNames()};
  return table;
}

const ActionTable& SubjectFaults() {
  static const ActionTable table = {
      "Subjects",
      {{"storage_errors",
        Verb::kFail,
        0,
        {kNodeParameter, storage_fault::kSkip, storage_fault::kCount},
        "The node's next `skip` storage calls succeed, and the following "
        "`count` fail."}},
      CoreOptionNames(),
      [](const Action& action) { return action.option / kStorageFaults; }};
  return table;
}

}  // namespace harness
