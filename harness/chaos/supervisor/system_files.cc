#include "harness/chaos/supervisor/system_files.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <sys/utsname.h>

#include <array>
#include <cstdio>
#include <filesystem>
#include <map>
#include <sstream>
#include <string_view>
#include <vector>

#include "harness/chaos/supervisor/calls.h"
#include "harness/chaos/supervisor/sandbox.h"
#include "harness/chaos/supervisor/wire.h"

namespace harness::supervisor {
namespace {

namespace fs = std::filesystem;

struct FixedFile {
  const char* path;
  const char* text;
};

constexpr FixedFile kFixedFiles[] = {
    {"/proc/meminfo",
     "MemTotal:        8388608 kB\nMemFree:         8388608 kB\n"
     "MemAvailable:    8388608 kB\nBuffers:               0 kB\n"
     "Cached:                0 kB\nSwapCached:            0 kB\n"
     "Active:                0 kB\nInactive:              0 kB\n"
     "SwapTotal:             0 kB\nSwapFree:              0 kB\n"
     "Dirty:                 0 kB\nShmem:                 0 kB\n"
     "HugePages_Total:       0\nHugePages_Free:        0\n"
     "Hugepagesize:       2048 kB"},
    {"/proc/loadavg", "0.00 0.00 0.00 1/1 1"},
    {"/proc/vmstat", "pgpgin 0\npgpgout 0\npswpin 0\npswpout 0\npgfault 0"},
    {"/proc/diskstats", "   8       0 sda 0 0 0 0 0 0 0 0 0 0 0"},
    {"/proc/swaps", "Filename\tType\tSize\tUsed\tPriority"},
    {"/proc/filesystems", "nodev\tsysfs\nnodev\ttmpfs\nnodev\tproc"},
    {"/proc/self/cgroup", "0::/"},
    {"/proc/self/io",
     "rchar: 0\nwchar: 0\nsyscr: 0\nsyscw: 0\nread_bytes: 0\nwrite_bytes: 0\n"
     "cancelled_write_bytes: 0"},
    {"/proc/self/mounts",
     "/dev/root / rootfs ro 0 0\nproc /proc proc rw 0 0\n"
     "sysfs /sys sysfs ro 0 0\ntmpfs /run tmpfs rw 0 0\n"
     "tmpfs /tmp tmpfs rw 0 0\ntmpfs /var/tmp tmpfs rw 0 0\n"
     "tmpfs /dev/shm tmpfs rw 0 0"},
    {"/proc/self/mountinfo",
     "1 1 8:0 / / ro - rootfs /dev/root ro\n"
     "2 1 0:2 / /proc rw - proc proc rw\n3 1 0:2 / /sys ro - sysfs sysfs ro\n"
     "4 1 0:1 / /run rw - tmpfs tmpfs rw\n5 1 0:1 / /tmp rw - tmpfs tmpfs rw\n"
     "6 1 0:1 / /var/tmp rw - tmpfs tmpfs rw\n"
     "7 1 0:1 / /dev/shm rw - tmpfs tmpfs rw"},
    {"/proc/self/oom_score_adj", "0"},
    {"/proc/self/statm", "262144 16384 0 1 0 16384 0"},
    {"/proc/sys/fs/aio-max-nr", "1048576"},
    {"/proc/sys/fs/aio-nr", "0"},
    {"/proc/sys/fs/file-max", "1048576"},
    {"/proc/sys/fs/file-nr", "0\t0\t1048576"},
    {"/proc/sys/fs/nr_open", "1048576"},
    {"/proc/sys/kernel/hostname", "localhost"},
    {"/proc/sys/kernel/ostype", "Linux"},
    {"/proc/sys/kernel/pid_max", "4194304"},
    {"/proc/sys/kernel/threads-max", "65536"},
    {"/proc/sys/net/core/somaxconn", "4096"},
    {"/proc/sys/net/ipv4/ip_local_port_range", "32768\t60999"},
    {"/proc/sys/vm/max_map_count", "1048576"},
    {"/proc/sys/vm/overcommit_memory", "1"},
    {"/proc/sys/vm/swappiness", "0"},
    {"/sys/devices/system/cpu/cpu0/topology/core_id", "0"},
    {"/sys/devices/system/cpu/cpu0/topology/core_siblings_list", "0"},
    {"/sys/devices/system/cpu/cpu0/topology/physical_package_id", "0"},
    {"/sys/devices/system/cpu/cpu0/topology/thread_siblings", "1"},
    {"/sys/devices/system/cpu/cpu0/topology/thread_siblings_list", "0"},
    {"/sys/devices/system/cpu/kernel_max", "63"},
    {"/sys/devices/system/cpu/online", "0"},
    {"/sys/devices/system/cpu/possible", "0"},
    {"/sys/devices/system/cpu/present", "0"},
    {"/sys/devices/system/node/node0/cpulist", "0"},
    {"/sys/devices/system/node/node0/cpumap", "1"},
    {"/sys/devices/system/node/online", "0"},
    {"/sys/devices/system/node/possible", "0"},
    {"/sys/kernel/mm/transparent_hugepage/defrag", "always madvise [never]"},
    {"/sys/kernel/mm/transparent_hugepage/enabled", "always madvise [never]"}};

void CreateSystemFolder(const fs::path& folder) {
  if (fs::exists(folder)) return;
  CreateSystemFolder(folder.parent_path());
  mkdir(folder.c_str(), 0555);
}

// A program that has the old file open keeps its text.
void PutSystemFile(const fs::path& path, const std::string& text,
                   mode_t mode = 0444) {
  CreateSystemFolder(path.parent_path());
  unlink(path.c_str());
  const Fd file(open(path.c_str(), O_WRONLY | O_CREAT | O_CLOEXEC, mode));
  if (!WriteAll(file.get(), text + "\n")) {
    Abort("cannot write " + path.string());
  }
}

// The features are the real processor's, since programs can ask it directly.
std::string ProcessorText() {
  std::string text =
      "processor\t: 0\nphysical id\t: 0\ncore id\t\t: 0\nsiblings\t: 1\n"
      "cpu cores\t: 1\ncpu MHz\t\t: 1000.000\nbogomips\t: 2000.00\n";
  std::istringstream real(ReadInProc("cpuinfo"));
  for (std::string line; std::getline(real, line) && !line.empty();) {
    for (const char* name : {"vendor_id", "cpu family", "model", "stepping",
                             "cache size", "flags", "cache_alignment"}) {
      if (line.starts_with(name)) text += line + "\n";
    }
  }
  return text;
}

std::string UuidFrom(Random& random) {
  std::string text = "xxxxxxxx-xxxx-4xxx-8xxx-xxxxxxxxxxxx";
  for (char& digit : text) {
    if (digit == 'x') digit = "0123456789abcdef"[random.Below(16)];
  }
  return text;
}

std::string ReadOwn(const Thread& thread, const std::string& name) {
  std::string text = ReadInProc(std::to_string(thread.tid()) + "/" + name);
  if (text.ends_with('\n')) text.pop_back();
  return text;
}

// Device and inode numbers differ between runs.
std::string MapsText(World& /*world*/, const Thread& thread) {
  std::istringstream real(ReadOwn(thread, "maps"));
  std::string text;
  for (std::string line; std::getline(real, line);) {
    std::istringstream fields(line);
    std::array<std::string, 5> word;
    std::string name;
    for (std::string& next : word) fields >> next;
    std::getline(fields >> std::ws, name);
    text += (text.empty() ? "" : "\n") + word[0] + " " + word[1] + " " +
            word[2] + (word[4] == "0" ? " 00:00 0 " : " 00:01 1 ") + name;
  }
  return text;
}

// Keeps the fields that repeat, by their numbers in proc(5).
std::string StatText(World& /*world*/, const Thread& thread) {
  const std::string real = ReadOwn(thread, "stat");
  const size_t name_end = real.rfind(')') + 1;
  std::string text = std::to_string(thread.pid()) +
                     real.substr(0, name_end).substr(real.find(' ')) + " R";
  std::istringstream fields(real.substr(name_end + 2));
  int number = 4;
  for (std::string field; fields >> field; ++number) {
    const bool repeats = number <= 6 || number == 20 ||
                         (number >= 25 && number <= 28) || number >= 45;
    if (!repeats) field = "0";
    if (number == 23) field = "1073741824";  // These two are as in statm.
    if (number == 24) field = "16384";
    text += " " + field;
  }
  return text;
}

std::string StatusText(World& /*world*/, const Thread& thread) {
  std::string text;
  std::istringstream real(ReadOwn(thread, "status"));
  for (std::string line; std::getline(real, line);) {
    for (const char* name :
         {"Name:", "Umask:", "Tgid:", "Pid:", "PPid:", "Uid:", "Gid:",
          "Threads:", "SigBlk:", "SigIgn:", "SigCgt:", "CapPrm:", "CapEff:"}) {
      if (line.starts_with(name)) text += line + "\n";
    }
  }
  return text +
         "State:\tR (running)\nTracerPid:\t0\nVmPeak:\t 1048576 kB\n"
         "VmSize:\t 1048576 kB\nVmHWM:\t   65536 kB\nVmRSS:\t   65536 kB\n"
         "VmSwap:\t       0 kB\nCpus_allowed:\t1\nCpus_allowed_list:\t0\n"
         "Mems_allowed:\t1\nMems_allowed_list:\t0";
}

Nanos UptimeOf(World& world, const Thread& thread) {
  return world.clock.Read(thread.machine(), ClockKind::kMonotonic);
}

std::string UptimeText(World& world, const Thread& thread) {
  const uint64_t ticks = UptimeOf(world, thread) / (10 * kMillisecond);
  const std::string seconds = std::to_string(ticks / 100) + "." +
                              std::to_string(100 + ticks % 100).substr(1);
  return seconds + " " + seconds;
}

std::string LoadText(World& world, const Thread& thread) {
  const Nanos uptime = UptimeOf(world, thread);
  const std::string times = " 0 0 0 " +
                            std::to_string(uptime / (10 * kMillisecond)) +
                            " 0 0 0 0 0 0\n";
  return "cpu " + times + "cpu0" + times + "intr 0\nctxt 0\nbtime " +
         std::to_string((RealTime(world, thread) - uptime) / kSecond) +
         "\nprocesses 1\nprocs_running 1\nprocs_blocked 0";
}

using TextMaker = std::string (*)(World&, const Thread&);

const std::map<std::string, TextMaker>& ChangingFiles() {
  static const std::map<std::string, TextMaker> files = {
      {"/proc/self/maps", MapsText},
      {"/proc/self/stat", StatText},
      {"/proc/self/status", StatusText},
      {"/proc/stat", LoadText},
      {"/proc/uptime", UptimeText},
      {"/proc/sys/kernel/random/boot_id",
       [](World& world, const Thread& thread) {
         Random random{world.seed, kBoot,
                       UptimeOf(world, thread) - world.clock.now()};
         return UuidFrom(random);
       }},
      {"/proc/sys/kernel/random/uuid", [](World& world, const Thread& thread) {
         return UuidFrom(world.processes.MachineOf(thread).entropy);
       }}};
  return files;
}

// pthread_setname_np writes to `comm`.
void RefreshTasks(World& world, const Thread& thread) {
  const fs::path tasks = "/proc/self/task";
  fs::remove_all(tasks);
  for (const auto& [tid, other] : world.processes.MachineOf(thread).threads) {
    if (other.pid() != thread.pid()) continue;
    PutSystemFile(tasks / std::to_string(tid) / "comm", ReadOwn(other, "comm"),
                  0644);
  }
}

// Only the process that runs has a /proc/PID.
void LinkOwnNumber(const std::string& own) {
  static std::string linked;
  if (linked == own) return;
  unlink(linked.c_str());
  linked = own;
  fs::create_symlink("self", own);
}

}  // namespace

void CreateSystemFiles() {
  for (const auto& [path, text] : kFixedFiles) {
    if (fs::exists("/sys") || std::string_view(path).starts_with("/proc")) {
      PutSystemFile(path, text);
    }
  }
  for (const auto& [path, maker] : ChangingFiles()) PutSystemFile(path, "");
  utsname system{};
  uname(&system);
  PutSystemFile("/proc/sys/kernel/osrelease", system.release);
  PutSystemFile("/proc/version", std::string("Linux version ") +
                                     system.release + " " + system.version);
  PutSystemFile("/proc/cpuinfo", ProcessorText());
  for (const std::string name :
       {"auxv", "cmdline", "comm", "environ", "fd", "limits", "root"}) {
    fs::create_symlink(kRealProc + ("/self/" + name), "/proc/self/" + name);
  }
  fs::create_symlink("self/mounts", "/proc/mounts");
  fs::create_symlink("self", "/proc/thread-self");
}

bool HoldsSystemFiles(dev_t device) {
  static const auto device_of = [](const char* folder) {
    struct stat info{};
    stat(folder, &info);
    return info.st_dev;
  };
  static const std::array devices = {device_of("/proc"), device_of("/sys")};
  return device == devices[0] || device == devices[1];
}

void RefreshSystemFile(World& world, const Thread& thread,
                       const std::string& path) {
  if (!path.starts_with("/proc/")) return;
  const std::string own = "/proc/" + std::to_string(thread.pid());
  std::string name = path;
  for (const std::string& alias : {own, std::string("/proc/thread-self")}) {
    if (!(path + "/").starts_with(alias + "/")) continue;
    LinkOwnNumber(own);
    name = "/proc/self" + path.substr(alias.size());
  }
  if (name.starts_with("/proc/self/task")) RefreshTasks(world, thread);
  if (name.starts_with("/proc/self/cwd")) {
    unlink("/proc/self/cwd");
    fs::create_symlink(ReadLinkInProc(std::to_string(thread.tid()) + "/cwd"),
                       "/proc/self/cwd");
  }
  const auto found = ChangingFiles().find(name);
  if (found != ChangingFiles().end()) {
    PutSystemFile(name, found->second(world, thread));
  }
}

}  // namespace harness::supervisor
