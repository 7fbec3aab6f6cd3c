// What is durable of the files below kDiskRoot, and which node wrote them.
// disk_crash.cc has the power cuts and the wipes.
#pragma once

#include <sys/stat.h>

#include <filesystem>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "harness/chaos/supervisor/base.h"
#include "harness/chaos/supervisor/durable_data.h"

namespace harness::supervisor {

struct DiskFile;
using DiskFilePointer = std::shared_ptr<DiskFile>;

// An entry that a node has changed since the last flush of its directory.
struct UnsyncedName {
  int node = 0;
  uint64_t since = 0;  // A flush with a lower sequence number is out of date.
  DiskFilePointer durable;  // Null if the name does not exist.
  DiskFilePointer current;
  // A rename is atomic, so its two entries become durable together. The key has
  // the other directory's inode, and the name there.
  std::map<std::pair<ino_t, std::string>, std::weak_ptr<DiskFile>> renames;
};

// A file of any type. It lives while it has a name, or a durable name.
struct DiskFile {
  ino_t inode = 0;
  mode_t mode = 0;
  std::string link_target;
  std::filesystem::path last_seen_at;
  Nanos written_at = kEpoch;  // The kernel's own times are real times.
  bool in_memory = false;     // It is in a /dev/shm.
  // All clients count as kFirstClient. A machine that has opened the file for
  // writing may have written through a mapping.
  std::set<int> openers;
  std::set<int> writers;
  DurableData data;
  std::map<std::string, UnsyncedName> names;
};

// What a name was before a call, and is after it.
struct NameChange {
  struct stat directory{};
  std::string name;
  std::optional<struct stat> before;
  std::optional<struct stat> after;
  std::string link_target;  // Of `before`.
};

// While a fault is active, half of a node's calls of that kind fail.
struct DiskFaults {
  bool fails_writes = false;
  bool fails_flushes = false;
  bool is_full = false;  // After a short write, the next one fails.
  bool reported =
      false;  // The driver knows of an error since the node's start.
};

// Each `info` is the status of a file of this disk.
class Disk {
 public:
  // A flush takes its data when it begins, and saves that when it ends.
  struct Flush {
    struct Name {
      DiskFilePointer directory;
      std::string name;
      DiskFilePointer file;
    };
    int machine = 0;
    uint64_t sequence = 0;
    std::vector<DiskFilePointer> files;
    std::vector<Name> names;
  };
  struct PowerCut {
    bool loses_names = false;
    std::optional<Random> tearing;
  };
  struct Losses {
    int written_files = 0;  // That the node had, whether synced or not.
    int changed_files = 0;
  };

  // REQUIRES: MountDisk has returned.
  Disk();

  bool Holds(dev_t device) const { return device == device_; }
  const DiskFile* Find(ino_t inode) const;
  // Before a machine starts, inside its MachineMounts.
  void NoteSharedMemory();

  void NoteOpenForWriting(int machine, const Fd& file);
  DurableData& NoteWrite(int machine, const struct stat& info, Nanos now);
  // Takes the names of one call. Two are those of a rename.
  void NoteNames(int machine, const std::vector<NameChange>& changes,
                 Nanos now);

  Flush BeginFlush(int machine);
  // Adds a regular file's data, or the machine's changes to a directory.
  void AddToFlush(Flush& flush, const Fd& file, ByteRange range = {});
  // The same for a mapped file, which may have no descriptor.
  void AddToFlush(Flush& flush, ino_t inode, ByteRange range);
  // Adds all files of a node. A client flushes those of all nodes.
  void AddAllToFlush(Flush& flush);
  static void Commit(const Flush& flush);
  static void Fail(const Flush& flush);

  // REQUIRES for these three: the node does not run.
  Losses CutPower(int node, PowerCut cut);
  // Erases the node's folder, and its files elsewhere. Returns their number.
  int Wipe(int node);
  void EvictFailedPages(int node);

 private:
  struct Listed {
    std::filesystem::path path;
    struct stat info{};
  };

  // A directory precedes its entries.
  static std::vector<Listed> ListBelow(const std::filesystem::path& folder);
  DiskFilePointer FileOf(const struct stat& info);
  Fd OpenByInode(DiskFile& file);
  UnsyncedName& UnsyncedNameOf(const NameChange& change);
  void NoteName(int machine, const NameChange& change, Nanos now);
  static void AddNameToFlush(Flush& flush, const DiskFilePointer& directory,
                             const std::string& name,
                             std::set<const UnsyncedName*>& added);
  void ForgetClosedTemporaries();

  void LoseNames(int node);
  bool DetachNames(int node, const std::filesystem::path& folder,
                   const std::set<ino_t>& wanted);
  void AttachNames(int node, const std::filesystem::path& folder);
  void Attach(int node, const DiskFilePointer& file,
              const std::filesystem::path& path);
  int EraseWritten(int node, const std::filesystem::path& folder);
  void ForgetErased(int node);

  dev_t device_ = 0;
  uint64_t sequence_ = 0;
  std::map<ino_t, DiskFilePointer> files_;
  // Files of O_TMPFILE, which may still get a name. We have them open to read.
  std::map<ino_t, Fd> temporaries_;
};

}  // namespace harness::supervisor
