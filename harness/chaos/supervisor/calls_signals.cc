// The calls that send signals, and those that wait for them.
#include <sys/signalfd.h>
#include <sys/syscall.h>

#include <algorithm>
#include <cerrno>
#include <csignal>

#include "harness/chaos/supervisor/calls.h"
#include "harness/chaos/supervisor/local_socket.h"

namespace harness::supervisor {
namespace {

Next SendSignal(World& world, Thread& thread, PendingCall& /*call*/) {
  const long number = thread.number();
  const bool has_group =
      number == SYS_tgkill || number == SYS_rt_tgsigqueueinfo;
  const int target = thread.Int(has_group ? 1 : 0);
  const int signal = thread.Int(has_group ? 2 : 1);
  Machine& machine = world.processes.MachineOf(thread);
  const auto found = machine.threads.find(target);
  // A child that has ended exists until its parent waits for it.
  if (target == -1 || world.processes.IsElsewhere(thread.machine(), target)) {
    return Return(thread, -ESRCH);
  }
  if (signal == SIGSTOP || signal == SIGTSTP) {
    NoteUnmodelled(world, thread, "a signal that stops a process");
  }
  if (signal == SIGKILL) {
    const int pid = found == machine.threads.end() ? 0 : found->second.pid();
    if (pid == thread.pid() || (pid == 0 && target > 0)) return Next::kResume;
    // The kernel would end the process at a moment that differs between runs.
    if (pid == 0 || pid == machine.pid) {
      thread.Unsupported("kill with SIGKILL for a process group or its parent");
    }
    world.processes.KillProcess(pid);
    return Return(thread, 0);
  }
  if (thread.Execute() != 0 || signal == 0) return Next::kResume;
  const bool to_thread = has_group || number == SYS_tkill;
  world.processes.NoteSignal(thread.machine(), to_thread ? target : 0);
  return Next::kResume;
}

// The kernel runs these calls once a signal is there to end them.
Next Suspend(World& /*world*/, Thread& thread, PendingCall& /*call*/) {
  std::optional<uint64_t> mask;
  if (thread.number() == SYS_rt_sigsuspend) {
    mask = thread.Read<uint64_t>(thread.Argument(0));
  }
  thread.signalled = true;  // The kernel sends SIGPIPE unseen.
  return IsInterrupted(thread, mask) ? Next::kResume : Next::kBlock;
}

Next WaitForSignal(World& world, Thread& thread, PendingCall& call) {
  const auto wanted = thread.Read<uint64_t>(thread.Argument(0));
  const Nanos deadline = Deadline(world, thread, call, thread.Argument(2));
  NotePoll(world, thread, call);
  thread.signalled = true;
  if ((PendingSignals(thread) & wanted) != 0) return Next::kResume;
  if (IsInterrupted(thread)) return Return(thread, -EINTR);
  if (world.clock.now() >= deadline) return Return(thread, -EAGAIN);
  return BlockUntil(thread, deadline);
}

// A real signalfd shows the signals of the process that polls it, which may be
// the supervisor.
Next CreateSignalFile(World& world, Thread& thread, PendingCall& /*call*/) {
  const auto mask = thread.Read<uint64_t>(thread.Argument(1));
  thread.signalled = true;
  if (const int fd = thread.Int(0); fd != -1) {
    SignalFile* const file =
        FindSignalFile(world, thread, SocketInode(thread.Borrow(fd)));
    if (file == nullptr) return Next::kResume;  // The kernel has the error.
    file->mask = mask;
    return Return(thread, fd);
  }
  const int flags = thread.number() == SYS_signalfd4 ? thread.Int(3) : 0;
  const auto [inode, doorbell] = CreateDoorbell(world, thread, flags);
  if (inode != 0) {
    world.processes.MachineOf(thread).signal_files.push_back(
        {inode, doorbell, static_cast<int>(thread.registers().rax), mask});
  }
  return Next::kResume;
}

signalfd_siginfo ForSignalFile(const siginfo_t& info) {
  signalfd_siginfo result{};
  result.ssi_signo = info.si_signo;
  result.ssi_code = info.si_code;
  if (info.si_code == SI_TIMER) {
    result.ssi_tid = info.si_timerid;
  } else {
    result.ssi_pid = info.si_pid;
    result.ssi_uid = info.si_uid;
  }
  if (info.si_signo == SIGCHLD && info.si_code > 0) {
    result.ssi_status = info.si_status;
  } else {
    result.ssi_int = info.si_int;
    result.ssi_ptr = reinterpret_cast<uint64_t>(info.si_ptr);
  }
  return result;
}

}  // namespace

SignalFile* FindSignalFile(World& world, const Thread& thread, ino_t inode) {
  auto& files = world.processes.MachineOf(thread).signal_files;
  const auto found = std::ranges::find(files, inode, &SignalFile::inode);
  return found == files.end() ? nullptr : &*found;
}

void ShowPendingSignals(World& world, Thread& thread) {
  world.processes.MachineOf(thread).signal_files.remove_if(
      [&](SignalFile& file) {
        const bool readable = (PendingSignals(thread) & file.mask) != 0;
        if (readable == file.readable) return false;
        if (readable) return !(file.readable = Ring(file.doorbell));
        const Fd doorbell = thread.Borrow(file.fd);
        if (SocketInode(doorbell) == file.inode) {
          Silence(doorbell);
          file.readable = false;
        }
        return false;
      });
}

Next ReadSignalFile(World& world, Thread& thread, PendingCall& call,
                    const Fd& doorbell, SignalFile& file) {
  if (BufferSize(thread) < sizeof(signalfd_siginfo)) {
    return Return(thread, -EINVAL);
  }
  file.fd = thread.Int(0);
  file.readable = false;
  Silence(doorbell);
  if ((PendingSignals(thread) & file.mask) == 0) {
    if (const auto next = AwaitFile(world, thread, call, doorbell, POLLIN)) {
      return *next;
    }
    return Return(thread, -EAGAIN);
  }
  // Only the thread can take its signal. Its stack may be small and full.
  const uint64_t scratch = thread.registers().rsp;
  const auto saved = thread.Read<siginfo_t>(scratch);
  thread.Write(scratch, file.mask);
  thread.Execute(SYS_rt_sigtimedwait, {scratch, scratch, 0, sizeof file.mask});
  const signalfd_siginfo info = ForSignalFile(thread.Read<siginfo_t>(scratch));
  thread.Write(scratch, saved);
  Scatter(thread, 0, {reinterpret_cast<const char*>(&info), sizeof info});
  return Return(thread, sizeof info);
}

CallTable SignalCalls() {
  return {{SYS_kill, SendSignal},
          {SYS_tkill, SendSignal},
          {SYS_tgkill, SendSignal},
          {SYS_rt_sigqueueinfo, SendSignal},
          {SYS_rt_tgsigqueueinfo, SendSignal},
          {SYS_pause, Suspend},
          {SYS_rt_sigsuspend, Suspend},
          {SYS_rt_sigtimedwait, WaitForSignal},
          {SYS_signalfd, CreateSignalFile},
          {SYS_signalfd4, CreateSignalFile}};
}

}  // namespace harness::supervisor
