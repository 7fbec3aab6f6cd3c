#include "harness/chaos/supervisor/disk.h"

#include <fcntl.h>

#include <algorithm>

#include "harness/chaos/supervisor/mounts.h"
#include "harness/chaos/supervisor/sandbox.h"

namespace harness::supervisor {
namespace {

namespace fs = std::filesystem;

int NodeOrClient(int machine) { return std::min(machine, kFirstClient); }

// `file` may be open for writing only, and its offset must not move.
Fd OpenAgain(const Fd& file) {
  return OpenInProc("self/fd/" + std::to_string(file.get()));
}

bool IsSameInode(const std::optional<struct stat>& one,
                 const std::optional<struct stat>& other) {
  return one && other ? one->st_ino == other->st_ino : !one && !other;
}

}  // namespace

Disk::Disk() {
  struct stat info{};
  stat(kDiskRoot, &info);
  device_ = info.st_dev;
}

const DiskFile* Disk::Find(ino_t inode) const {
  const auto found = files_.find(inode);
  return found == files_.end() ? nullptr : found->second.get();
}

// A file without a name is not kept, since it cannot survive its node.
DiskFilePointer Disk::FileOf(const struct stat& info) {
  if (const auto found = files_.find(info.st_ino); found != files_.end()) {
    return found->second;
  }
  auto file = std::make_shared<DiskFile>();
  file->inode = info.st_ino;
  file->mode = info.st_mode;
  if (info.st_nlink > 0) files_[info.st_ino] = file;
  return file;
}

std::vector<Disk::Listed> Disk::ListBelow(const fs::path& folder) {
  std::vector<Listed> all;
  if (!fs::is_directory(folder)) return all;
  for (const auto& entry : fs::recursive_directory_iterator(folder)) {
    Listed& listed = all.emplace_back(Listed{entry.path()});
    lstat(listed.path.c_str(), &listed.info);
  }
  return all;
}

Fd Disk::OpenByInode(DiskFile& file) {
  struct stat info{};
  if (lstat(file.last_seen_at.c_str(), &info) != 0 ||
      info.st_ino != file.inode) {
    file.last_seen_at.clear();
    for (const auto& [path, other] : ListBelow(kDiskRoot)) {
      if (Find(other.st_ino) != nullptr) FileOf(other)->last_seen_at = path;
    }
  }
  return Fd(open(file.last_seen_at.c_str(), O_RDWR | O_CLOEXEC));
}

void Disk::NoteSharedMemory() {
  struct stat info{};
  if (lstat("/dev/shm", &info) == 0 && Holds(info.st_dev)) {
    FileOf(info)->in_memory = true;
  }
}

// A lease is granted only if nobody else has the file open.
void Disk::ForgetClosedTemporaries() {
  std::erase_if(temporaries_, [this](const auto& entry) {
    const auto& [inode, file] = entry;
    struct stat info{};
    if (fstat(file.get(), &info) == 0 && info.st_nlink > 0) return true;
    if (fcntl(file.get(), F_SETLEASE, F_WRLCK) != 0) return false;
    files_.erase(inode);
    return true;
  });
}

void Disk::NoteOpenForWriting(int machine, const Fd& file) {
  struct stat info{};
  fstat(file.get(), &info);
  const DiskFilePointer opened = FileOf(info);
  opened->openers.insert(NodeOrClient(machine));
  if ((fcntl(file.get(), F_GETFL) & O_TMPFILE) != O_TMPFILE) return;
  ForgetClosedTemporaries();
  files_[info.st_ino] = opened;
  temporaries_[info.st_ino] = OpenAgain(file);
}

DurableData& Disk::NoteWrite(int machine, const struct stat& info, Nanos now) {
  static DurableData of_a_file_without_name;
  if (info.st_nlink == 0 && Find(info.st_ino) == nullptr) {
    return of_a_file_without_name;
  }
  DiskFile& file = *FileOf(info);
  file.openers.insert(NodeOrClient(machine));
  file.writers.insert(NodeOrClient(machine));
  file.written_at = now;
  return file.data;
}

UnsyncedName& Disk::UnsyncedNameOf(const NameChange& change) {
  const auto [entry, is_first] =
      FileOf(change.directory)->names.try_emplace(change.name);
  if (is_first) {
    entry->second.since = ++sequence_;
    if (change.before) entry->second.durable = FileOf(*change.before);
  }
  return entry->second;
}

// Clients never lose power, so their changes are durable at once.
void Disk::NoteName(int machine, const NameChange& change, Nanos now) {
  DiskFile& directory = *FileOf(change.directory);
  directory.written_at = now;
  if (change.before) {
    const DiskFilePointer before = FileOf(*change.before);
    before->mode = change.before->st_mode;
    before->link_target = change.link_target;
  }
  const bool is_new = change.after && Find(change.after->st_ino) == nullptr;
  const auto after = change.after ? FileOf(*change.after) : nullptr;
  if (is_new) {
    after->in_memory = directory.in_memory;
    after->written_at = now;
    after->writers.insert(NodeOrClient(machine));
  }
  if (machine >= kFirstClient) {
    directory.names.erase(change.name);
    return;
  }
  UnsyncedName& name = UnsyncedNameOf(change);
  name.node = machine;
  name.current = after;
  if (name.durable == after && name.renames.empty()) {
    directory.names.erase(change.name);
  }
}

void Disk::NoteNames(int machine, const std::vector<NameChange>& changes,
                     Nanos now) {
  if (IsSameInode(changes[0].before, changes[0].after)) return;
  if (changes.size() == 2 && machine < kFirstClient) {
    for (size_t i = 0; i < 2; ++i) {
      const NameChange& other = changes[1 - i];
      UnsyncedNameOf(changes[i]).renames[{other.directory.st_ino, other.name}] =
          FileOf(other.directory);
    }
  }
  for (const NameChange& change : changes) NoteName(machine, change, now);
  for (const NameChange& change : changes) {
    const auto stays = [&](const NameChange& other) {
      return IsSameInode(change.before, other.after);
    };
    if (change.before && std::ranges::none_of(changes, stays) &&
        (S_ISDIR(change.before->st_mode) || change.before->st_nlink == 1)) {
      files_.erase(change.before->st_ino);
    }
  }
}

Disk::Flush Disk::BeginFlush(int machine) {
  return {NodeOrClient(machine), ++sequence_, {}, {}};
}

void Disk::AddNameToFlush(Flush& flush, const DiskFilePointer& directory,
                          const std::string& name,
                          std::set<const UnsyncedName*>& added) {
  if (!directory) return;
  const auto found = directory->names.find(name);
  if (found == directory->names.end()) return;
  if (!added.insert(&found->second).second) return;
  flush.names.push_back({directory, name, found->second.current});
  for (const auto& [place, other] : found->second.renames) {
    AddNameToFlush(flush, other.lock(), place.second, added);
  }
}

void Disk::AddToFlush(Flush& flush, const Fd& file, ByteRange range) {
  struct stat info{};
  fstat(file.get(), &info);
  if (Find(info.st_ino) == nullptr) return;
  const DiskFilePointer flushed = FileOf(info);
  if (S_ISREG(info.st_mode)) {
    if (flushed->openers.contains(flush.machine)) {
      flushed->writers.insert(flush.machine);
    }
    flushed->data.BeginFlush(OpenAgain(file), range, flush.sequence);
    flush.files.push_back(flushed);
  }
  std::set<const UnsyncedName*> added;
  for (const auto& [name, entry] : flushed->names) {
    if (flush.machine == kFirstClient || flush.machine == entry.node) {
      AddNameToFlush(flush, flushed, name, added);
    }
  }
}

void Disk::AddToFlush(Flush& flush, ino_t inode, ByteRange range) {
  const auto found = files_.find(inode);
  if (found == files_.end()) return;
  if (const auto open = temporaries_.find(inode); open != temporaries_.end()) {
    AddToFlush(flush, open->second, range);
  } else if (const Fd file = OpenByInode(*found->second); file.valid()) {
    AddToFlush(flush, file, range);
  }
}

void Disk::AddAllToFlush(Flush& flush) {
  for (const auto& [path, info] : ListBelow(kDiskRoot)) {
    const DiskFile* const file = Find(info.st_ino);
    if (file == nullptr) continue;
    const bool is_own = flush.machine == kFirstClient ||
                        file->openers.contains(flush.machine) ||
                        file->openers.contains(kFirstClient);
    if (S_ISDIR(info.st_mode) || (S_ISREG(info.st_mode) && is_own)) {
      AddToFlush(flush, Fd(open(path.c_str(), O_RDONLY | O_CLOEXEC)));
    }
  }
}

void Disk::Commit(const Flush& flush) {
  for (const DiskFilePointer& file : flush.files) {
    file->data.CommitFlush(flush.sequence);
  }
  for (const auto& [directory, name, file] : flush.names) {
    const auto found = directory->names.find(name);
    if (found == directory->names.end()) continue;
    UnsyncedName& entry = found->second;
    if (flush.sequence < entry.since) continue;
    entry.since = flush.sequence;
    entry.durable = file;
    if (entry.current == file) directory->names.erase(found);
  }
}

void Disk::Fail(const Flush& flush) {
  for (const DiskFilePointer& file : flush.files) {
    file->data.FailFlush(flush.sequence);
  }
}

}  // namespace harness::supervisor
