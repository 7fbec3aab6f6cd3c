#include "raft/example/sqlite/database.h"

#include <algorithm>
#include <array>
#include <stdexcept>

namespace sqlite_example {
namespace {

constexpr int kWalPagesMax = 256;

void Check(int code) {
  if (code == SQLITE_OK) return;
  throw std::runtime_error(std::string("SQLite: ") + sqlite3_errstr(code));
}

// Replaces the automatic checkpoint, which does not report a failing disk.
int AfterCommit(void* /*context*/, sqlite3* connection, const char* name,
                int pages) {
  if (pages < kWalPagesMax) return SQLITE_OK;
  return sqlite3_wal_checkpoint(connection, name);
}

}  // namespace

Statement::Statement(sqlite3* database, const char* sql)
    : statement_(nullptr, sqlite3_finalize) {
  sqlite3_stmt* prepared = nullptr;
  Check(sqlite3_prepare_v2(database, sql, -1, &prepared, nullptr));
  statement_.reset(prepared);
}

void Statement::Bind(uint64_t number) {
  Check(sqlite3_bind_int64(statement_.get(), ++bound_,
                           static_cast<sqlite3_int64>(number)));
}

void Statement::Bind(std::string_view bytes) {
  // A null pointer would bind NULL.
  Check(sqlite3_bind_blob64(statement_.get(), ++bound_,
                            bytes.empty() ? "" : bytes.data(), bytes.size(),
                            SQLITE_TRANSIENT));
}

bool Statement::Next() {
  const int code = sqlite3_step(statement_.get());
  if (code != SQLITE_ROW && code != SQLITE_DONE) Check(code);
  return code == SQLITE_ROW;
}

std::string_view Statement::Bytes(int column) {
  const void* const data = sqlite3_column_blob(statement_.get(), column);
  const size_t size = sqlite3_column_bytes(statement_.get(), column);
  return {static_cast<const char*>(data), size};
}

Database::Database(const Location& location)
    : vfs_(location.vfs), connection_(nullptr, sqlite3_close) {
  sqlite3* opened = nullptr;
  const int code = sqlite3_open_v2(location.path.c_str(), &opened,
                                   SQLITE_OPEN_READWRITE | SQLITE_OPEN_CREATE,
                                   vfs_ ? vfs_->zName : nullptr);
  connection_.reset(opened);
  Check(code);
  // A backup or checkpoint tool may hold a lock for a while.
  Check(sqlite3_busy_timeout(opened, /*ms=*/30'000));
  // Nothing may be written after a failure, and closing reports none.
  Check(
      sqlite3_db_config(opened, SQLITE_DBCONFIG_NO_CKPT_ON_CLOSE, 1, nullptr));
  sqlite3_wal_hook(opened, AfterCommit, nullptr);
  Run("pragma temp_store = memory");
}

Database Database::OpenWriter(const Location& location) {
  Database database(location);
  // As `full`, and it also covers the rollback journal of the switch to WAL.
  database.Run("pragma synchronous = extra");
  database.Run("pragma journal_mode = wal");
  database.RewriteWal();
  database.Run("create table if not exists meta(name primary key, value)");
  return database;
}

Database Database::OpenReader(const Location& location) {
  Database database(location);
  database.Run("begin");
  database.Get("");  // The first read starts the transaction.
  return database;
}

// The previous process may have ended before its fsync, or because that failed.
// SQLite then finds a commit that a power cut would still undo. Another fsync
// is not enough, because a failed one leaves the pages marked as clean.
void Database::RewriteWal() {
  Run("pragma schema_version");  // A read opens the WAL.
  sqlite3_file* wal = nullptr;
  Check(sqlite3_file_control(connection_.get(), "main",
                             SQLITE_FCNTL_JOURNAL_POINTER,
                             static_cast<void*>(&wal)));
  if (wal->pMethods == nullptr) throw std::runtime_error("SQLite: no WAL mode");
  sqlite3_int64 size = 0;
  Check(wal->pMethods->xFileSize(wal, &size));
  std::array<char, 1 << 16> buffer = {};
  for (sqlite3_int64 at = 0; at < size; at += buffer.size()) {
    const auto bytes =
        static_cast<int>(std::min<sqlite3_int64>(size - at, buffer.size()));
    Check(wal->pMethods->xRead(wal, buffer.data(), bytes, at));
    Check(wal->pMethods->xWrite(wal, buffer.data(), bytes, at));
  }
  Check(wal->pMethods->xSync(wal, SQLITE_SYNC_NORMAL));
}

// SQLite does not wait for a lock when a transaction that has read begins to
// write.
void Database::Begin() {
  if (sqlite3_get_autocommit(connection_.get()) != 0) Run("begin immediate");
}

void Database::Commit() {
  if (sqlite3_get_autocommit(connection_.get()) == 0) Run("commit");
}

std::string Database::Get(std::string_view name) {
  Statement row = Query("select value from meta where name = ?", name);
  return std::string(row.Next() ? row.Bytes(0) : "");
}

void Database::Set(std::string_view name, std::string_view value) {
  Run("replace into meta values(?, ?)", name, value);
}

}  // namespace sqlite_example
