#include "raft/example/sqlite/sqlite_log.h"

#include <stdexcept>
#include <utility>
#include <vector>

#include "raft/driver.h"
#include "raft/wire/codec.h"

namespace sqlite_example {
namespace {

namespace wire = raft::wire;

template <typename T>
T Intact(raft::Result<T> decoded) {
  if (decoded) return *std::move(decoded);
  throw std::runtime_error("damaged log: " + decoded.error().detail);
}

}  // namespace

raft::Result<std::unique_ptr<raft::LogStore>> SqliteLog::Open(
    const Location& location, raft::Executor& executor) {
  return Try([&] {
    return std::unique_ptr<raft::LogStore>(new SqliteLog(location, executor));
  });
}

SqliteLog::SqliteLog(const Location& location, raft::Executor& executor)
    : database_(Database::OpenWriter(location)),
      writer_(executor, raft::kAppendWorker, [this] { EndRound(); }, nullptr) {
  database_.Run("create table if not exists log(i integer primary key, entry)");
  // Empty bytes decode to the values of a new log.
  const auto snapshot = std::make_shared<const raft::Snapshot>(
      Intact(wire::DecodeSnapshot(database_.Get("snapshot"))));
  if (snapshot->index > 0) view_.ApplySnapshot(snapshot).value();
  Statement rows = database_.Query("select entry from log order by i");
  while (rows.Next()) {
    const raft::Entry entry = Intact(wire::DecodeEntry(rows.Bytes(0)));
    view_.Append({&entry, 1});
  }
  const auto state = Intact(wire::DecodeHardState(database_.Get("hard_state")));
  view_.SetHardState(raft::RepairedHardState(state, view_));
  identity_ = database_.Get("identity");
}

void SqliteLog::Start(raft::Worker& loop, Written written) {
  loop_ = &loop;
  written_ = std::move(written);
}

raft::Result<void> SqliteLog::Write(const raft::SnapshotPtr& snapshot,
                                    std::span<const raft::Entry> entries,
                                    const raft::HardState* hard_state,
                                    bool waits) {
  if (snapshot) {
    if (auto shown = view_.ApplySnapshot(snapshot); !shown) return shown;
  }
  view_.Append(entries);
  if (hard_state != nullptr) view_.SetHardState(*hard_state);
  // A commit index alone is not worth an fsync. The next write includes it.
  if (!waits) return {};
  Enqueue([this, snapshot, state = view_.hard_state(),
           list = std::vector(entries.begin(), entries.end())] {
    if (snapshot) {
      database_.Set("snapshot", wire::Encode(*snapshot));
      database_.Run("delete from log");
    }
    if (!list.empty()) {
      database_.Run("delete from log where i >= ?", list[0].index);
    }
    for (const raft::Entry& entry : list) {
      database_.Run("insert into log values(?, ?)", entry.index,
                    wire::Encode(entry));
    }
    database_.Set("hard_state", wire::Encode(state));
    ++waiting_;
  });
  return {};
}

// Compact stores the snapshot, in the transaction that deletes its entries.
raft::Result<raft::SnapshotPtr> SqliteLog::Save(
    raft::Snapshot head, const raft::StateMachine::Pieces& data) {
  std::string bytes;
  const auto read = data([&](std::string_view piece) { bytes += piece; });
  if (!read) return std::unexpected(read.error());
  head.data = raft::Payload(bytes);
  return std::make_shared<const raft::Snapshot>(std::move(head));
}

void SqliteLog::Compact(const raft::SnapshotPtr& snapshot, uint64_t keep) {
  const raft::Index index = snapshot->index;
  if (index <= view_.snapshot_index()) return;
  view_.CreateSnapshot(index, snapshot->conf_state, snapshot->data).value();
  if (index - view_.FirstIndex() >= keep) view_.Compact(index - keep).value();
  Enqueue([this, snapshot] {
    database_.Set("snapshot", wire::Encode(*snapshot));
    database_.Run("delete from log where i <= ?", snapshot->index);
  });
}

raft::Result<void> SqliteLog::SaveIdentity(std::string bytes) {
  const auto save = [this, bytes] { database_.Set("identity", bytes); };
  if (loop_ == nullptr) return Try(save);
  Enqueue(save);
  return {};
}

raft::Result<void> SqliteLog::Stop(
    std::chrono::steady_clock::time_point deadline) {
  writer_.Close();
  if (writer_.EndsBefore(deadline)) return status_;
  return raft::Fail(raft::ErrorCode::kIo, "timed out waiting for SQLite");
}

void SqliteLog::Enqueue(std::function<void()> change) {
  writer_.Post([this, change = std::move(change)] {
    if (status_) status_ = Try([this] { database_.Begin(); });
    if (status_) status_ = Try(change);
  });
}

void SqliteLog::EndRound() {
  if (status_) status_ = Try([this] { database_.Commit(); });
  raft::Result<size_t> result = std::exchange(waiting_, 0);
  if (!status_) result = std::unexpected(status_.error());
  if (result != 0U) loop_->Post([this, result] { written_(result); });
}

}  // namespace sqlite_example
