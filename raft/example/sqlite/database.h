// A thin wrapper of SQLite. Every failure throws std::runtime_error.
#pragma once

#include <sqlite3.h>

#include <cstdint>
#include <exception>
#include <memory>
#include <string>
#include <string_view>
#include <type_traits>

#include "raft/base/error.h"

namespace sqlite_example {

struct Location {
  std::string path;
  std::shared_ptr<sqlite3_vfs> vfs = nullptr;  // Null: the real file system.
};

class Statement {
 public:
  Statement(sqlite3* database, const char* sql);

  // These bind the next parameter.
  void Bind(uint64_t number);
  void Bind(std::string_view bytes);
  // Returns false after the last row.
  bool Next();
  // Valid until the next row.
  std::string_view Bytes(int column);

 private:
  std::unique_ptr<sqlite3_stmt, int (*)(sqlite3_stmt*)> statement_;
  int bound_ = 0;
};

// One connection, for one thread at a time.
class Database {
 public:
  // Opens or creates a database in WAL mode with a table `meta`. Its contents
  // are durable, and so is each commit.
  static Database OpenWriter(const Location& location);
  // Opens a further connection. It sees the last commit, and no later one.
  static Database OpenReader(const Location& location);

  template <typename... Values>
  Statement Query(const char* sql, const Values&... values) {
    Statement statement(connection_.get(), sql);
    (statement.Bind(values), ...);
    return statement;
  }
  template <typename... Values>
  void Run(const char* sql, const Values&... values) {
    Statement statement = Query(sql, values...);
    while (statement.Next()) {
    }
  }
  // These do nothing inside and outside a transaction, respectively.
  void Begin();
  void Commit();
  // A row of `meta`; empty if it is missing.
  std::string Get(std::string_view name);
  void Set(std::string_view name, std::string_view value);

 private:
  explicit Database(const Location& location);
  void RewriteWal();

  std::shared_ptr<sqlite3_vfs> vfs_;
  std::unique_ptr<sqlite3, int (*)(sqlite3*)> connection_;
};

// Returns the result of `work`, or its exception as an error.
template <typename Work>
auto Try(const Work& work) -> raft::Result<decltype(work())> {
  try {
    if constexpr (std::is_void_v<decltype(work())>) {
      work();
      return {};
    } else {
      return work();
    }
  } catch (const std::exception& failure) {
    return raft::Fail(raft::ErrorCode::kIo, failure.what());
  }
}

}  // namespace sqlite_example
