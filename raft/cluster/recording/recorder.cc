#include "raft/cluster/recording/recorder.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <cstring>
#include <utility>

namespace raft {
namespace {

using What = Moment::What;

constexpr Index kFoundEntries = 50;  // Of a log that was found.

uint64_t Now() {
  const auto now = std::chrono::system_clock::now().time_since_epoch();
  return static_cast<uint64_t>(
      std::chrono::duration_cast<std::chrono::microseconds>(now).count());
}

Error Refusal(const std::string& path) {
  return {ErrorCode::kIo, fmt::format("cannot write the recording {}: {}", path,
                                      std::strerror(errno))};
}

// A recording holds commands, so only its owner may read it, also if it exists.
// Returns null and sets errno on failure.
std::FILE* OpenForOwner(const std::string& path) {
  constexpr mode_t kMode = S_IRUSR | S_IWUSR;
  const int file =
      open(path.c_str(), O_RDWR | O_CREAT | O_APPEND | O_CLOEXEC, kMode);
  if (file < 0) return nullptr;
  struct stat status = {};
  const bool is_private =
      fstat(file, &status) == 0 &&
      (!S_ISREG(status.st_mode) || fchmod(file, kMode) == 0);
  std::FILE* const stream = is_private ? fdopen(file, "a+") : nullptr;
  if (stream != nullptr) return stream;
  const int error = errno;
  close(file);
  errno = error;
  return nullptr;
}

SnapshotPtr WithoutData(const SnapshotPtr& snapshot) {
  if (snapshot == nullptr) return nullptr;
  auto bare = std::make_shared<Snapshot>();
  bare->conf_state = snapshot->conf_state;
  bare->index = snapshot->index;
  bare->term = snapshot->term;
  return bare;
}

Message WriteOf(const SnapshotPtr& snapshot, std::span<const Entry> entries,
                const HardState* hard_state) {
  Message message;
  message.type = MessageType::kStorageAppend;
  message.snapshot = WithoutData(snapshot);
  message.entries = EntryList(entries.begin(), entries.end());
  if (hard_state != nullptr) {
    message.term = hard_state->term;
    message.vote = hard_state->vote;
    message.commit = hard_state->commit;
  }
  return message;
}

}  // namespace

Recorder::Recorder(std::string path, File file, NodeId node, Logger* logger)
    : path_(std::move(path)),
      node_(node),
      file_(std::move(file)),
      logger_(logger) {}

Result<std::unique_ptr<Recorder>> Recorder::Open(const std::string& path,
                                                 NodeId node, Logger* logger) {
  File file(OpenForOwner(path));
  if (file == nullptr) return std::unexpected(Refusal(path));
  std::fseek(file.get(), 0, SEEK_END);
  const bool is_new = std::ftell(file.get()) == 0;
  // A killed process may have left a part of a line.
  bool cut = false;
  if (!is_new) {
    std::fseek(file.get(), -1, SEEK_END);
    cut = std::fgetc(file.get()) != '\n';
    std::fseek(file.get(), 0, SEEK_END);
  }
  std::unique_ptr<Recorder> recorder(
      new Recorder(path, std::move(file), node, logger));
  if (is_new) recorder->Put(std::string(kRecordingHead));
  if (cut) recorder->Put(fmt::format("{}\n", kCutLine));
  if (recorder->failure_) return std::unexpected(*recorder->failure_);
  return recorder;
}

Recorder::~Recorder() { Write({.what = What::kEnded}); }

void Recorder::Put(const std::string& text) {
  if (failure_) return;
  if (std::fwrite(text.data(), 1, text.size(), file_.get()) != text.size()) {
    Fail();
  }
}

void Recorder::Fail() {
  failure_ = Refusal(path_);
  Log(logger_, LogLevel::kError, "{}", failure_->Text());
}

void Recorder::Write(Moment moment) {
  moment.at = Now();
  moment.node = node_;
  Put(LineOf(moment));
  has_more_ = true;
}

void Recorder::WriteMessage(What what, const Message& message) {
  Moment moment = {.what = what, .message = message};
  moment.message.snapshot = WithoutData(message.snapshot);
  Write(std::move(moment));
}

void Recorder::Began(const Storage& log) {
  const Index last = log.LastIndex();
  const Index first =
      std::max(log.FirstIndex(), last + 1 - std::min(last, kFoundEntries));
  EntryList entries;
  const auto state = log.Load();
  const auto snapshot = log.Snapshot();
  // What cannot be read the node says itself, and does not begin.
  if (first <= last) (void)log.Entries(first, last + 1, kUnlimited, entries);
  WriteMessage(
      What::kBegan,
      WriteOf(snapshot && (*snapshot)->index != 0 ? *snapshot : nullptr,
              entries, state ? &state->hard_state : nullptr));
}

void Recorder::Heard(const Message& message) {
  WriteMessage(What::kHeard, message);
}

void Recorder::Said(const Message& message) {
  WriteMessage(What::kSaid, message);
}

void Recorder::Wrote(const SnapshotPtr& snapshot,
                     std::span<const Entry> entries,
                     const HardState* hard_state) {
  WriteMessage(What::kWrote, WriteOf(snapshot, entries, hard_state));
}

void Recorder::Rested(const Glance& glance, const ConfState& members) {
  Moment moment = {.what = What::kRested,
                   .soft_state = glance.soft_state,
                   .term = glance.term,
                   .commit = glance.commit,
                   .applied = glance.applied,
                   .first = glance.first,
                   .members = members};
  moment.at = rested_.at;
  moment.node = rested_.node;
  const bool same = LineOf(moment) == LineOf(rested_);
  if (same && !has_more_) return;
  rested_ = moment;
  Write(std::move(moment));
  has_more_ = false;
  // From here on a kill takes nothing away.
  if (!failure_ && std::fflush(file_.get()) != 0) Fail();
}

}  // namespace raft
