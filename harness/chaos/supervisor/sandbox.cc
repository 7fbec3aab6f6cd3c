#include "harness/chaos/supervisor/sandbox.h"

#include <elf.h>
#include <fcntl.h>
#include <sched.h>
#include <sys/mount.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/wait.h>

#include <array>
#include <cerrno>
#include <climits>
#include <csignal>
#include <cstddef>
#include <cstring>
#include <string_view>

#include "harness/chaos/supervisor/wire.h"

namespace harness::supervisor {
namespace {

constexpr const char* kPreloaded = "/proc/random_device.so";
// OPEN_TREE_CLONE and MOVE_MOUNT_F_EMPTY_PATH, which older C libraries lack.
constexpr int kCloneTree = 1;
constexpr int kMoveFromDescriptor = 4;
int real_proc = -1;

// A shared library with one function: libstdc++'s std::random_device, which
// otherwise executes rdseed. That instruction cannot be trapped.
struct RandomDeviceLibrary {
  using Self = RandomDeviceLibrary;
  Elf64_Ehdr header = {
      .e_ident = {0x7f, 'E', 'L', 'F', ELFCLASS64, ELFDATA2LSB, EV_CURRENT},
      .e_type = ET_DYN,
      .e_machine = EM_X86_64,
      .e_version = EV_CURRENT,
      .e_entry = 0,
      .e_phoff = sizeof header,
      .e_shoff = 0,
      .e_flags = 0,
      .e_ehsize = sizeof header,
      .e_phentsize = sizeof(Elf64_Phdr),
      .e_phnum = 3,
      .e_shentsize = 0,
      .e_shnum = 0,
      .e_shstrndx = 0};
  std::array<Elf64_Phdr, 3> segments = {
      {{PT_LOAD, PF_R | PF_W | PF_X, 0, 0, 0, sizeof(Self), sizeof(Self), 4096},
       {PT_DYNAMIC, PF_R | PF_W, offsetof(Self, dynamic),
        offsetof(Self, dynamic), 0, sizeof dynamic, sizeof dynamic, 8},
       {PT_GNU_STACK, PF_R | PF_W, 0, 0, 0, 0, 0, 16}}};
  std::array<Elf64_Dyn, 6> dynamic = {{{DT_HASH, {offsetof(Self, hash)}},
                                       {DT_SYMTAB, {offsetof(Self, symbols)}},
                                       {DT_SYMENT, {sizeof(Elf64_Sym)}},
                                       {DT_STRTAB, {offsetof(Self, names)}},
                                       {DT_STRSZ, {sizeof names}}}};
  std::array<Elf64_Sym, 2> symbols = {{{},
                                       {1, ELF64_ST_INFO(STB_GLOBAL, STT_FUNC),
                                        0, 1, offsetof(Self, code), 0}}};
  std::array<uint32_t, 5> hash = {1, 2, 1, 0, 0};  // 1 bucket, with symbol 1.
  std::array<char, 36> names = {"\0_ZNSt13random_device9_M_getvalEv"};
  // push %rax; getrandom(%rsp, 4, 0); pop %rax; ret
  std::array<uint8_t, 24> code = {0x50, 0xb8, 0x3e, 0x01, 0x00, 0x00, 0x48,
                                  0x89, 0xe7, 0xbe, 0x04, 0x00, 0x00, 0x00,
                                  0x31, 0xd2, 0x0f, 0x05, 0x58, 0xc3};
};

void WriteFile(const std::string& path, std::string_view bytes) {
  const Fd file(open(path.c_str(), O_WRONLY | O_CREAT | O_CLOEXEC, 0500));
  Require(write(file.get(), bytes.data(), bytes.size()) >= 0, "write " + path);
}

void EnterNamespaces() {
  const std::string user = std::to_string(geteuid());
  const std::string group = std::to_string(getegid());
  Require(unshare(CLONE_NEWUSER | CLONE_NEWPID | CLONE_NEWNET | CLONE_NEWNS |
                  CLONE_NEWIPC | CLONE_NEWUTS) == 0,
          "create namespaces");
  // As `nobody`, the programs have no capabilities to undo the sandbox.
  WriteFile("/proc/self/setgroups", "deny");
  WriteFile("/proc/self/uid_map", "65534 " + user + " 1");
  WriteFile("/proc/self/gid_map", "65534 " + group + " 1");
  prctl(PR_SET_PDEATHSIG, SIGKILL);
  const pid_t child = fork();
  Require(child >= 0, "start a process");
  if (child > 0) {
    int status = 0;
    waitpid(child, &status, 0);
    _exit(status == 0 ? 0 : 1);
  }
  prctl(PR_SET_PDEATHSIG, SIGKILL);
}

void Mount(const char* type, const std::string& folder, const char* options) {
  Require(mount("none", folder.c_str(), type, 0, options) == 0,
          "mount " + folder);
}

// /proc and /sys show real time and load, and /run has the host's sockets.
void MountFileSystems() {
  Mount("proc", "/proc", nullptr);
  // No file may carry state from one trial to the next. This is a mount_attr.
  const std::array<uint64_t, 4> read_only = {MS_RDONLY, 0, MS_PRIVATE, 0};
  Require(syscall(SYS_mount_setattr, AT_FDCWD, "/", AT_RECURSIVE, &read_only,
                  sizeof read_only) == 0,
          "make the file system read-only");
  real_proc = open("/proc", O_PATH | O_CLOEXEC);
  const Fd copy(
      syscall(SYS_open_tree, AT_FDCWD, "/proc", kCloneTree | O_CLOEXEC));
  Mount("tmpfs", "/proc", "size=64m,mode=555");
  mkdir(kRealProc, 0555);
  Require(syscall(SYS_move_mount, copy.get(), "", AT_FDCWD, kRealProc,
                  kMoveFromDescriptor) == 0,
          "mount /proc");
  if (access("/sys", F_OK) == 0) Mount("tmpfs", "/sys", "size=1m,mode=555");
  mkfifo(kStandardOutput, 0600);
  mkfifo(kStandardError, 0600);
  const RandomDeviceLibrary library;
  WriteFile(kPreloaded,
            {reinterpret_cast<const char*>(&library), sizeof library});
}

}  // namespace

void Require(bool succeeded, const std::string& step) {
  if (succeeded) return;
  Forbid("this system does not let the supervisor " + step + " (" +
         std::strerror(errno) +
         "). It needs Linux 5.12 and user namespaces: set the sysctl "
         "user.max_user_namespaces above 0, on Ubuntu set "
         "kernel.apparmor_restrict_unprivileged_userns=0, and give Docker "
         "--privileged");
}

void EnterSandbox() {
  EnterNamespaces();
  umask(022);
  MountFileSystems();
  const std::string_view host = "localhost";
  Require(sethostname(host.data(), host.size()) == 0, "set its host name");
  rlimit files{};
  getrlimit(RLIMIT_NOFILE, &files);
  files.rlim_cur = files.rlim_max;
  setrlimit(RLIMIT_NOFILE, &files);
}

std::vector<std::string> SandboxEnvironment() {
  return {std::string("LD_PRELOAD=") + kPreloaded,
          "OPENSSL_ia32cap=~0x4000000000000000:~0x40000"};
}

Fd OpenInProc(const std::string& path) {
  return Fd(openat(real_proc, path.c_str(), O_RDONLY | O_CLOEXEC));
}

std::string ReadInProc(const std::string& path) {
  const Fd file = OpenInProc(path);
  std::string text;
  std::array<char, 4096> buffer{};
  ssize_t size = 0;
  while ((size = read(file.get(), buffer.data(), buffer.size())) > 0) {
    text.append(buffer.data(), size);
  }
  return text;
}

std::string ReadLinkInProc(const std::string& link) {
  std::array<char, PATH_MAX + 1> path{};
  if (readlinkat(real_proc, link.c_str(), path.data(), PATH_MAX) < 0) return {};
  return path.data();
}

std::string ProgramOf(int pid) {
  return ReadLinkInProc(std::to_string(pid) + "/exe");
}

void ShowAsOwnProgram(const std::string& program) {
  static std::string shown;
  if (program.empty() || program == shown) return;
  shown = program;
  unlink("/proc/self/exe");
  Require(symlink(program.c_str(), "/proc/self/exe") == 0, "create a link");
}

}  // namespace harness::supervisor
