// Sums by key, in LevelDB or, with -DWITH_ROCKSDB, in RocksDB. A command is a
// key and a number. docs/state-on-disk.md explains it.
#pragma once

#ifdef WITH_ROCKSDB
#include <rocksdb/db.h>
#include <rocksdb/write_batch.h>
namespace lsm = rocksdb;
#else
#include <leveldb/db.h>
#include <leveldb/write_batch.h>
namespace lsm = leveldb;
#endif

#include <memory>
#include <optional>
#include <sstream>
#include <stdexcept>
#include <string>

#include "raft/cluster/state_machine.h"

class LsmSums : public raft::StateMachine {
 public:
  explicit LsmSums(const std::string& path) { Open(path); }

  raft::Result<std::string> Apply(const raft::Entry& entry) override {
    std::string key;
    uint64_t sum = 0;
    std::istringstream(std::string(entry.data.view())) >> key >> sum;
    sum += std::stoull(Query(key));
    lsm::WriteBatch batch;
    batch.Put("sum/" + key, std::to_string(sum));
    Commit(batch, entry.index);
    return std::to_string(sum);
  }
  raft::Result<std::string> Changed(
      const raft::Entry& entry,
      const raft::MembershipChange& /*change*/) override {
    Commit(lsm::WriteBatch(), entry.index);
    return {};
  }
  std::string Query(std::string_view key) override {
    return Get("sum/" + std::string(key));
  }

  std::optional<raft::Index> DurableIndex() override {
    return std::stoull(Get("index"));
  }
  raft::Result<void> FlushState() override {
#ifdef WITH_ROCKSDB
    Check(db_->Flush({}));
#else
    lsm::WriteOptions options;
    options.sync = true;
    Check(db_->Put(options, "index", Get("index")));
#endif
    return {};
  }

  Picture TakePicture() override {
    const std::shared_ptr<lsm::Iterator> view(
        db_->NewIterator({}), [db = db_](lsm::Iterator* one) { delete one; });
    return Pieces([view](const Put& put) -> raft::Result<void> {
      for (view->Seek("sum/"); view->Valid(); view->Next()) {
        put(view->key().ToString() + " " + view->value().ToString() + "\n");
      }
      Check(view->status());
      return {};
    });
  }
  raft::Result<void> Restore(const raft::Snapshot& snapshot) override {
    lsm::WriteBatch batch;
    const std::unique_ptr<lsm::Iterator> old(db_->NewIterator({}));
    for (old->Seek("sum/"); old->Valid(); old->Next()) batch.Delete(old->key());
    Check(old->status());
    std::istringstream lines{std::string(snapshot.data.view())};
    for (std::string key, sum; lines >> key >> sum;) batch.Put(key, sum);
    Commit(batch, snapshot.index);
    return {};
  }

 protected:
  virtual void Commit(lsm::WriteBatch batch, raft::Index index) {
    batch.Put("index", std::to_string(index));
    Check(db_->Write({}, &batch));
  }
  void Open(const std::string& path) {
    lsm::Options options;
    options.create_if_missing = true;
#ifdef WITH_ROCKSDB
    // The simulator opens thousands of tiny databases.
    options.allow_fallocate = false;
    options.max_file_opening_threads = 1;
    options.info_log_level = lsm::FATAL_LEVEL;
#endif
    lsm::DB* opened = nullptr;
    Check(lsm::DB::Open(options, path, &opened));
    db_.reset(opened);
  }

 private:
  // An exception stops the node, as an error does.
  static void Check(const lsm::Status& status) {
    if (!status.ok()) throw std::runtime_error(status.ToString());
  }
  std::string Get(const std::string& key) {
    std::string value;
    const lsm::Status status = db_->Get({}, key, &value);
    if (status.IsNotFound()) return "0";
    Check(status);
    return value;
  }

  std::shared_ptr<lsm::DB> db_;
};
