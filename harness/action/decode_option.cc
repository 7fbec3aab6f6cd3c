#include "harness/action/decode_option.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <optional>
#include <utility>
#include <vector>

#include "harness/action/host.h"
#include "harness/action/liveness/lasting.h"
#include "harness/world/disk/file_disk.h"

namespace harness {
namespace {

std::string WordsOfOption(uint64_t option,
                          std::initializer_list<const char*> names) {
  return option < names.size() ? names.begin()[option] : "";
}

std::string IdsInMask(uint64_t mask) {
  std::vector<uint64_t> ids;
  for (uint64_t id = 1; mask != 0; ++id, mask >>= 1U) {
    if ((mask & 1U) != 0) ids.push_back(id);
  }
  return ids.empty() ? "none" : fmt::to_string(fmt::join(ids, ","));
}

std::string DecodeCrash(uint64_t option, Drive drive) {
  if (drive == Drive::kAtomic) return "";
  if (option == 0) return "no unsynced write survives";
  if (drive < Drive::kDisk)
    return fmt::format("up to {} unsynced writes survive", option);
  if (drive == Drive::kDisk && option >= FileDisk::kInOrder) {
    return fmt::format("the first {} unsynced sectors and names survive",
                       option - FileDisk::kInOrder);
  }
  return drive == Drive::kNode && option == 1
             ? "all unsynced writes survive"
             : "selects the unsynced writes that survive";
}

std::string DecodeLiveness(uint64_t option, uint64_t nodes) {
  const std::optional<SettleOption> phase = DecodeSettling(option);
  if (!phase) return "no such liveness phase";
  return WordsOfOption(std::to_underlying(phase->settling),
                       {"all faults end", "only a quorum restarts", "",
                        "nodes catch up without new writes"}) +
         fmt::to_string(fmt::join(Describe(phase->faults, nodes), ", "));
}

}  // namespace

std::string DecodeOption(const Action& action, const Setup& setup) {
  const auto drive = static_cast<Drive>(setup.drive);
  const uint64_t option = action.option;
  if (drive == Drive::kServer) return "";
  switch (action.verb) {
    case Verb::kCrash:
      return DecodeCrash(option, drive);
    case Verb::kRestart:
      if (option == 0 || drive < Drive::kDisk) return "";
      return drive == Drive::kNode && option % 2 == 1 ? "with a power cut"
                                                      : "with a disk error";
    case Verb::kPropose:
      return drive == Drive::kNode
                 ? ""
                 : WordsOfOption(option % 3,
                                 {"put", "delete", "compare-and-set"});
    case Verb::kChange:
      return WordsOfOption(
          option, {"add a voter", "remove", "add a learner", "update"});
    case Verb::kReport:
      return drive == Drive::kNode
                 ? ""
                 : WordsOfOption(option, {"the snapshot arrived",
                                          "the snapshot was lost"});
    case Verb::kPartition:
      return "nodes " + IdsInMask(option) + " from the others";
    case Verb::kMend:
      return option == kHealOwnFaults ? "also ends the faults of nodes" : "";
    case Verb::kReconfigure:
      return fmt::format("voters {}, learners {}", IdsInMask(option),
                         IdsInMask(action.key));
    case Verb::kBatch:
      return fmt::format("calls of clients {}, changes of nodes {}",
                         IdsInMask(option), IdsInMask(action.key));
    case Verb::kRun:
      return "nodes " + IdsInMask(option) +
             (action.key == 0 ? " until idle"
                              : fmt::format(" for {} ticks", action.key));
    case Verb::kSettle:
      return DecodeLiveness(option, setup.total());
    default:
      return "";
  }
}

}  // namespace harness
