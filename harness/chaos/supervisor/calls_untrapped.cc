#include "harness/chaos/supervisor/calls_untrapped.h"

#include <sys/syscall.h>

#include <map>

namespace harness::supervisor {

// clang-format off
std::vector<long> HarmlessCalls() {
  return {
      // Memory.
      SYS_brk, SYS_mmap, SYS_munmap, SYS_mremap, SYS_mprotect, SYS_madvise,
      SYS_mincore, SYS_mlock, SYS_mlock2, SYS_munlock, SYS_mlockall,
      SYS_munlockall, SYS_membarrier, SYS_memfd_create, SYS_get_mempolicy,
      SYS_set_mempolicy, SYS_mbind, SYS_pkey_alloc, SYS_pkey_free,
      SYS_pkey_mprotect, SYS_shmget, SYS_shmat, SYS_shmdt, SYS_shmctl,
      // Descriptors. The watchdog reports a lock or a FIFO that blocks.
      SYS_open, SYS_openat, SYS_openat2, SYS_creat, SYS_close, SYS_close_range,
      SYS_dup, SYS_dup2, SYS_dup3, SYS_fcntl, SYS_ioctl, SYS_flock, SYS_pipe,
      SYS_pipe2, SYS_socketpair, SYS_shutdown, SYS_eventfd, SYS_eventfd2,
      SYS_epoll_create, SYS_epoll_create1, SYS_epoll_ctl, SYS_inotify_init,
      SYS_inotify_init1, SYS_inotify_add_watch, SYS_inotify_rm_watch,
      // Files. None of these makes data durable.
      SYS_lseek, SYS_readahead, SYS_fadvise64, SYS_sync_file_range, SYS_truncate, SYS_ftruncate,
      SYS_access, SYS_faccessat, SYS_faccessat2, SYS_getdents, SYS_getdents64,
      SYS_getcwd, SYS_chdir, SYS_fchdir, SYS_readlink, SYS_readlinkat,
      SYS_statfs, SYS_fstatfs, SYS_mkdir, SYS_mkdirat, SYS_rmdir, SYS_mknod,
      SYS_mknodat, SYS_link, SYS_linkat, SYS_symlink, SYS_symlinkat, SYS_unlink,
      SYS_unlinkat, SYS_rename, SYS_renameat, SYS_renameat2, SYS_umask,
      SYS_chmod, SYS_fchmod, SYS_fchmodat, SYS_chown, SYS_fchown, SYS_lchown,
      SYS_fchownat, SYS_getxattr, SYS_lgetxattr, SYS_fgetxattr, SYS_listxattr,
      SYS_llistxattr, SYS_flistxattr,
      // Processes. The supervisor sees a new one through ptrace.
      SYS_clone, SYS_clone3, SYS_fork, SYS_vfork, SYS_exit_group,
      SYS_arch_prctl, SYS_prctl, SYS_set_tid_address, SYS_set_robust_list,
      SYS_get_robust_list, SYS_getpid, SYS_getppid, SYS_gettid, SYS_getpgid,
      SYS_getpgrp, SYS_setpgid, SYS_getsid, SYS_setsid, SYS_uname,
      SYS_getrlimit, SYS_setrlimit, SYS_prlimit64, SYS_clock_getres,
      // Signal handlers and masks.
      SYS_rt_sigaction, SYS_rt_sigprocmask, SYS_rt_sigpending, SYS_rt_sigreturn,
      SYS_sigaltstack, SYS_restart_syscall,
      // Users and priorities.
      SYS_getuid, SYS_geteuid, SYS_getresuid, SYS_getgid, SYS_getegid,
      SYS_getresgid, SYS_getgroups, SYS_setuid, SYS_setreuid, SYS_setresuid,
      SYS_setfsuid, SYS_setgid, SYS_setregid, SYS_setresgid, SYS_setfsgid,
      SYS_setgroups, SYS_capget, SYS_capset, SYS_getpriority, SYS_setpriority,
      SYS_ioprio_get, SYS_ioprio_set, SYS_sched_getparam, SYS_sched_setparam,
      SYS_sched_getscheduler, SYS_sched_setscheduler,
      SYS_sched_get_priority_min, SYS_sched_get_priority_max,
  };
}

std::string CallName(long number) {
#define NAME(call) {SYS_##call, #call}
  static const std::map<long, std::string> names = {
      NAME(open), NAME(openat), NAME(flock), NAME(fcntl), NAME(connect),
      NAME(recvfrom), NAME(recvmsg), NAME(recvmmsg), NAME(sendmsg),
      NAME(sendmmsg), NAME(sendfile), NAME(splice), NAME(tee), NAME(vmsplice),
      NAME(copy_file_range), NAME(preadv2), NAME(semget), NAME(semctl),
      NAME(semop), NAME(semtimedop), NAME(msgget), NAME(msgctl), NAME(msgsnd),
      NAME(msgrcv), NAME(mq_open), NAME(mq_notify), NAME(mq_timedsend),
      NAME(mq_timedreceive), NAME(adjtimex), NAME(clock_adjtime),
      NAME(clock_settime), NAME(settimeofday), NAME(utime), NAME(utimes),
      NAME(utimensat), NAME(futimesat), NAME(setxattr), NAME(lsetxattr),
      NAME(fsetxattr), NAME(removexattr), NAME(lremovexattr),
      NAME(fremovexattr), NAME(ptrace), NAME(process_vm_readv),
      NAME(process_vm_writev), NAME(seccomp), NAME(unshare), NAME(setns),
      NAME(mount), NAME(chroot), NAME(personality), NAME(userfaultfd),
      NAME(bpf), NAME(syslog), NAME(sched_getattr), NAME(sched_setattr),
      NAME(name_to_handle_at), NAME(fanotify_init), NAME(keyctl),
  };
#undef NAME
  const auto found = names.find(number);
  return found != names.end() ? found->second
                              : "system call " + std::to_string(number);
}
// clang-format on

}  // namespace harness::supervisor
