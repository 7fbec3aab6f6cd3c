// ForgetfulNames: directories of which the machine has the names that were
// synced, and the process the rest.
#pragma once

#include <cstddef>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "raft/base/error.h"
#include "raft/durable/file_system/file_system.h"
#include "raft/durable/forgetful/forgetful_file.h"

namespace raft::durable {

// A file or a directory, and where the machine has it.
struct ForgetfulNode {
  bool directory = false;
  ForgetfulNode* parent = nullptr;  // On the machine; none: the root.
  std::string name;                 // There.

  // Of a directory: as it is seen, and what of that the machine has not heard
  // yet. In one step `erased` goes, and `set` comes to name `node`; "": neither.
  struct Change {
    std::string erased;
    std::string set;
    ForgetfulNode* node = nullptr;
  };
  bool listed = false;  // `names` are those of the machine, with the changes.
  std::map<std::string, ForgetfulNode*, std::less<>> names;
  std::vector<Change> changes;

  // Of a file that is open, or of which the machine has not heard all.
  std::unique_ptr<ForgetfulFile> file;
  FileHandle handle = -1;  // The machine's.
  int users = 0;
  bool locked = false;
};

// For one thread at a time. Its nodes live as long as it does.
class ForgetfulNames {
 public:
  // Where a name is, or would be.
  struct Place {
    ForgetfulNode* directory = nullptr;  // None: there is no such directory.
    std::string name;
    ForgetfulNode* node = nullptr;  // None: there is nothing of that name.
    bool below_file = false;        // A directory of the path is a file.
  };

  // `root` is a directory of the machine, and all paths begin with it. What has
  // no synced name is in the directory `nameless`, which Begin empties.
  ForgetfulNames(FileSystem& machine, std::string root, std::string nameless)
      : machine_(machine),
        root_(std::move(root)),
        nameless_(std::move(nameless)) {}

  Result<void> Begin();
  Result<Place> Find(std::string_view path);
  // Makes a file or a directory at a place where there is nothing.
  Result<ForgetfulNode*> Create(const Place& place, bool directory);
  void Make(ForgetfulNode& directory, ForgetfulNode::Change change);
  // True if a change does not follow from one before it, so that the machine
  // may hear of it first.
  static bool MayGoFirst(const ForgetfulNode& directory, size_t change);
  // Lets a change through. REQUIRES: it may go first.
  Result<void> LetThrough(ForgetfulNode& directory, size_t change);
  // Where the machine has it.
  std::string PathOf(const ForgetfulNode& node) const;
  // Before `names` of a directory that was found is looked at.
  Result<void> ReadNames(ForgetfulNode& directory);

 private:
  ForgetfulNode* Add(bool directory, ForgetfulNode* parent, std::string name);
  Result<void> RemoveAll(const std::string& path);

  FileSystem& machine_;
  const std::string root_;
  const std::string nameless_;
  size_t made_ = 0;
  std::vector<std::unique_ptr<ForgetfulNode>> nodes_;
  ForgetfulNode* top_ = nullptr;
  ForgetfulNode* limbo_ = nullptr;  // The directory of those without a name.
};

}  // namespace raft::durable
