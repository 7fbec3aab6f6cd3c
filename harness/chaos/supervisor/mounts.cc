#include "harness/chaos/supervisor/mounts.h"

#include <fcntl.h>
#include <sched.h>
#include <sys/mount.h>
#include <sys/stat.h>

#include <algorithm>
#include <filesystem>
#include <map>

#include "harness/chaos/supervisor/sandbox.h"

namespace harness::supervisor {
namespace {

namespace fs = std::filesystem;

// The mount points of a machine use up a multiple of this many inode numbers,
// so that those of its files do not vary with the host's temporary files.
constexpr int kInodeBlock = 1024;

std::string PrivateFolderOf(int machine) {
  return kDiskRoot + ("/" + std::to_string(std::min(machine, kFirstClient)));
}

bool BindFolder(const fs::path& source, const fs::path& target) {
  return mount(source.c_str(), target.c_str(), nullptr, MS_BIND | MS_REC,
               nullptr) == 0;
}

// Returns the number of inodes that it has created. Entries can vanish
// meanwhile. Sockets stay hidden, since they lead to the host's programs.
int ShowHostEntries(const fs::path& host, const fs::path& own) {
  int created = 0;
  std::error_code error;
  for (const auto& entry : fs::directory_iterator(host, error)) {
    const fs::path target = own / entry.path().filename();
    const fs::file_type type = entry.symlink_status(error).type();
    if (type == fs::file_type::symlink) {
      fs::copy_symlink(entry, target, error);
      created += error ? 0 : 1;
    } else if ((type == fs::file_type::directory &&
                mkdir(target.c_str(), 0) == 0) ||
               (type == fs::file_type::regular &&
                mknod(target.c_str(), S_IFREG, 0) == 0)) {
      ++created;
      if (!BindFolder(entry, target)) fs::remove(target);
    }
  }
  return created;
}

void CreateMountNamespace(int machine) {
  Require(unshare(CLONE_NEWNS) == 0, "create a mount namespace");
  int inodes = 0;
  for (const char* folder : {"/tmp", "/var/tmp", "/dev/shm"}) {
    if (!fs::is_directory(fs::symlink_status(folder))) continue;
    const fs::path own = PrivateFolderOf(machine) + folder;
    fs::create_directories(own);
    chmod(own.c_str(), 01777);
    inodes += ShowHostEntries(folder, own);
    Require(BindFolder(own, folder), std::string("mount ") + folder);
  }
  do {
    const Fd unused(open(kDiskRoot, O_TMPFILE | O_WRONLY | O_CLOEXEC, 0));
  } while (++inodes % kInodeBlock != 0);
  Require(umount2(kDiskRoot, MNT_DETACH) == 0, "unmount a folder");
}

}  // namespace

void MountDisk() {
  const std::string shared = kDiskRoot + std::string("/run");
  mkdir(kDiskRoot, 0555);
  Require(mount("none", kDiskRoot, "tmpfs", 0, "size=4g,nr_inodes=1m") == 0 &&
              mkdir(shared.c_str(), 0755) == 0 && BindFolder(shared, "/run") &&
              mkdir(kDataFolder, 0755) == 0,
          "mount /run");
}

std::string FolderOf(int machine) {
  return machine < kFirstClient ? kDataFolder + ("/" + std::to_string(machine))
                                : kDataFolder;
}

std::string SharedMemoryOf(int machine) {
  return PrivateFolderOf(machine) + "/dev/shm";
}

MachineMounts::MachineMounts(int machine) : own_(OpenInProc("self/ns/mnt")) {
  static std::map<int, Fd> namespaces;
  Fd& known = namespaces[std::min(machine, kFirstClient)];
  if (known.valid()) {
    Require(setns(known.get(), CLONE_NEWNS) == 0, "enter a mount namespace");
    return;
  }
  CreateMountNamespace(machine);
  known = OpenInProc("self/ns/mnt");
}

MachineMounts::~MachineMounts() {
  Require(setns(own_.get(), CLONE_NEWNS) == 0, "leave a mount namespace");
}

}  // namespace harness::supervisor
