#include "raft/core/config.h"

#include <string>
#include <string_view>

namespace raft {
namespace {

// What is wrong with a config, in the order in which the reference looks.
class Complaints {
 public:
  void Add(bool wrong, std::string_view why) {
    if (!wrong) return;
    if (!text_.empty()) text_ += "; ";
    text_ += why;
  }
  const std::string& text() const { return text_; }

 private:
  std::string text_;
};

}  // namespace

Result<Config> Validated(Config config) {
  Complaints complaints;
  complaints.Add(config.id == kNone, "cannot use none as id");
  complaints.Add(IsLocalTarget(config.id), "cannot use local target as id");
  complaints.Add(config.heartbeat_tick == 0,
                 "heartbeat tick must be greater than 0");
  complaints.Add(config.election_tick <= config.heartbeat_tick,
                 "election tick must be greater than heartbeat tick");
  complaints.Add(config.jitter == nullptr, "jitter cannot be null");
  complaints.Add(config.max_inflight_messages == 0,
                 "max inflight messages must be greater than 0");
  complaints.Add(config.max_inflight_bytes != 0 &&
                     config.max_inflight_bytes < config.max_size_per_message,
                 "max inflight bytes must be >= max message size");
  complaints.Add(config.read_only_option == ReadOnlyOption::kLeaseBased &&
                     !config.check_quorum,
                 "CheckQuorum must be enabled when ReadOnlyOption is "
                 "ReadOnlyLeaseBased");
  if (!complaints.text().empty()) {
    return Fail(ErrorCode::kBadConfig, complaints.text());
  }
  if (config.max_uncommitted_entries_size == 0) {
    config.max_uncommitted_entries_size = kUnlimited;
  }
  if (config.max_committed_size_per_ready == 0) {
    config.max_committed_size_per_ready = config.max_size_per_message;
  }
  if (config.max_committed_size_per_ready == 0) {
    // One entry at a time: any size is over a limit of 1, and one always fits.
    config.max_committed_size_per_ready = 1;
  }
  if (config.max_inflight_bytes == 0) config.max_inflight_bytes = kUnlimited;
  return config;
}

}  // namespace raft
