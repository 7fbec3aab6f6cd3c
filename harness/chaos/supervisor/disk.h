// The durable contents of the files below kDataFolder.
#pragma once

#include <sys/stat.h>

#include <map>
#include <string>

#include "harness/chaos/supervisor/base.h"

namespace harness::supervisor {

class Disk {
 public:
  // A file's data at one moment.
  struct Contents {
    ino_t inode = 0;
    uint64_t sequence = 0;  // Later contents have a greater one.
    off_t size = 0;
    std::map<off_t, std::string> extents;  // Without the holes.
    bool operator==(const Contents& other) const {
      return size == other.size && extents == other.extents;
    }
  };

  // REQUIRES: EnterSandbox has returned.
  Disk();

  bool Holds(dev_t device) const { return device == device_; }

  // An fsync reads the contents when it starts, and commits them when it ends.
  // REQUIRES: `file` is a regular file of this disk, and is open for reading.
  Contents Read(const Fd& file);
  void Commit(Contents contents);
  void SyncAll(const std::string& folder);
  // Resets each file to its durable contents. Returns how many have changed.
  int LoseUnsynced(const std::string& folder);
  static void Wipe(const std::string& folder);

  // The kernel's own modification times are real times.
  void NoteWrite(ino_t inode, Nanos now) { written_[inode] = now; }
  Nanos LastWrite(ino_t inode) const;

 private:
  dev_t device_ = 0;
  uint64_t sequence_ = 0;
  std::map<ino_t, Contents> durable_;
  std::map<ino_t, Nanos> written_;
};

}  // namespace harness::supervisor
