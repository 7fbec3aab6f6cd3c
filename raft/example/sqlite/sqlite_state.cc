#include "raft/example/sqlite/sqlite_state.h"

#include <cstdint>
#include <sstream>
#include <stdexcept>

namespace sqlite_example {

raft::Result<std::unique_ptr<raft::StateMachine>> SqliteState::Open(
    const Location& location) {
  return Try([&] {
    return std::unique_ptr<raft::StateMachine>(new SqliteState(location));
  });
}

SqliteState::SqliteState(const Location& location)
    : location_(location), database_(Database::OpenWriter(location)) {
  database_.Run(
      "create table if not exists sums(key primary key, sum) without rowid");
  index_ = std::stoull("0" + database_.Get("index"));
}

raft::Result<std::string> SqliteState::Advance(
    raft::Index index, const std::function<std::string()>& change) {
  return Try([&] {
    database_.Begin();
    database_.Set("index", std::to_string(index));
    index_ = index;
    return change();
  });
}

raft::Result<std::string> SqliteState::Apply(const raft::Entry& entry) {
  return Advance(entry.index, [&]() -> std::string {
    std::istringstream in{std::string(entry.data.view())};
    std::string key;
    int32_t amount = 0;
    if (!(in >> key >> amount)) return "invalid command";
    const uint64_t sum = std::stoll(Query(key)) + static_cast<uint64_t>(amount);
    database_.Run("replace into sums values(?, ?)", key, sum);
    return std::to_string(static_cast<int64_t>(sum));
  });
}

raft::Result<std::string> SqliteState::Changed(
    const raft::Entry& entry, const raft::MembershipChange& /*change*/) {
  return Advance(entry.index, [] { return ""; });
}

std::string SqliteState::Query(std::string_view key) {
  Statement row = database_.Query("select sum from sums where key = ?", key);
  return std::string(row.Next() ? row.Bytes(0) : "0");
}

// A read transaction keeps this state visible while Apply continues.
raft::StateMachine::Picture SqliteState::TakePicture() {
  database_.Commit();
  auto reader = std::make_shared<Database>(Database::OpenReader(location_));
  return [reader](const Put& put) {
    return Try([&] {
      Statement rows = reader->Query("select key, sum from sums order by key");
      while (rows.Next()) {
        put(std::string(rows.Bytes(0)) + " ");
        put(std::string(rows.Bytes(1)) + "\n");
      }
    });
  };
}

raft::Result<void> SqliteState::Restore(const raft::Snapshot& snapshot) {
  const auto restored = Advance(snapshot.index, [&] {
    database_.Run("delete from sums");
    std::istringstream in{std::string(snapshot.data.view())};
    int64_t sum = 0;
    for (std::string key; in >> key;) {
      if (!(in >> sum)) throw std::runtime_error("the snapshot is damaged");
      database_.Run("replace into sums values(?, ?)", key, sum);
    }
    return "";
  });
  if (!restored) return std::unexpected(restored.error());
  return {};
}

raft::Result<void> SqliteState::FlushState() {
  return Try([this] { database_.Commit(); });
}

}  // namespace sqlite_example
