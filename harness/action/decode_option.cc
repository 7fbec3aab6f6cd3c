#include "harness/action/decode_option.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <optional>
#include <utility>
#include <vector>

#include "harness/action/host.h"
#include "harness/action/liveness/lasting.h"
#include "harness/action/node_fault.h"
#include "harness/world/disk/file_disk.h"

namespace harness {
namespace {

std::string OptionName(uint64_t option,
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

std::string DecodeNodeFault(uint64_t option) {
  const std::optional<NodeFault> fault = NodeFaultOf(option);
  if (!fault) return "no such fault";
  const std::string format =
      OptionName(std::to_underlying(*fault),
                 {"file operation {0} from now fails",
                  "fsync {0} from now fails",
                  "file operation {0} of the snapshot thread fails",
                  "power cut before changing file operation {0}",
                  "the next snapshot fails",
                  "the next Apply fails",
                  "the next Restore fails",
                  "the state machine throws",
                  "the application calls Stop",
                  "pause of {1} ticks",
                  "the apply thread stalls for {1} ticks",
                  "the append thread stalls for {1} ticks",
                  "the snapshot and read threads stall for {1} ticks",
                  "a wiped copy starts",
                  "an older copy starts",
                  "a member of another cluster connects",
                  "the newest snapshot is unreadable",
                  "a segment is unreadable",
                  "the next chunk is damaged",
                  "the read thread stalls for {1} ticks",
                  "the next arrival is reported as lost",
                  "kill, and a bit of a file flips",
                  "kill, and a range of a file is zeroed",
                  "kill, and a file is cut",
                  "kill, and a file is lost",
                  "kill, and two files are damaged",
                  "the newest snapshot has a flipped bit"});
  const uint64_t parameter = FaultParameterOf(option);
  return fmt::format(fmt::runtime(format), parameter + 1,
                     kStallTicks.at(parameter));
}

std::string DecodeForServers(const Action& action) {
  switch (action.verb) {
    case Verb::kPropose:
      return OptionName(action.option,
                        {"put", "put in a session", "delete", "conditional put",
                         "conditional delete"});
    case Verb::kChange:
      return OptionName(action.option,
                        {"add", "remove", "add as a learner", "promote"});
    case Verb::kFail:
      return OptionName(
          action.option,
          {"a connection is reset", "a connection goes silent",
           "the next request is reset", "the next request goes silent",
           "a stream ends", "large frames hang", "a slow worker",
           "a misbehaving client", "shutdown", "the leader dies",
           "a large value", "a bit flips in transit"});
    default:
      return action.option == 0 ? "" : fmt::format("{} ms", action.option);
  }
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

std::string DecodeFailure(uint64_t option, Drive drive, bool has_subject) {
  if (drive == Drive::kNode) return DecodeNodeFault(option);
  if (has_subject) {
    return fmt::format("after {} storage operations, {} fail", option % 4,
                       OptionName(option / 4, {"1 will", "3", "all"}));
  }
  return drive == Drive::kDisk ? "selects the file operation that fails"
                               : DecodeCrash(option, drive);
}

std::string DecodeLiveness(uint64_t option, uint64_t nodes) {
  const std::optional<SettleOption> phase = DecodeSettling(option);
  if (!phase) return "no such liveness phase";
  return OptionName(std::to_underlying(phase->settling),
                    {"all faults end", "only a quorum restarts", "",
                     "nodes catch up without new writes"}) +
         fmt::to_string(fmt::join(Describe(phase->faults, nodes), ", "));
}

}  // namespace

std::string DecodeOption(const Action& action, const Setup& setup,
                         bool has_subject) {
  const auto drive = static_cast<Drive>(setup.drive);
  const uint64_t option = action.option;
  if (drive == Drive::kServer) return DecodeForServers(action);
  switch (action.verb) {
    case Verb::kCrash:
      return DecodeCrash(option, drive);
    case Verb::kFail:
      return DecodeFailure(option, drive, has_subject);
    case Verb::kRestart:
      if (option == 0 || drive < Drive::kDisk) return "";
      return drive == Drive::kNode && option % 2 == 1 ? "with a power cut"
                                                      : "with a disk error";
    case Verb::kPropose:
      return drive == Drive::kNode
                 ? ""
                 : OptionName(option % 3, {"put", "delete", "compare-and-set"});
    case Verb::kChange:
      return OptionName(option, {"add a voter", "remove", "add a learner"});
    case Verb::kReport:
      return drive == Drive::kNode
                 ? ""
                 : OptionName(option, {"the snapshot arrived",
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
