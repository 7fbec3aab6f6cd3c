// Measures a bare round trip between two processes over pipes, with a request
// and a reply of typical size. Prints the CPU seconds of both for one trip.
#include <stdio.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

enum { kTrips = 100000, kRequestBytes = 64, kReplyBytes = 256 };

static double CpuSeconds(int who) {
  struct rusage usage;
  getrusage(who, &usage);
  return (double)(usage.ru_utime.tv_sec + usage.ru_stime.tv_sec) +
         (double)(usage.ru_utime.tv_usec + usage.ru_stime.tv_usec) / 1e6;
}

int main(void) {
  int requests[2], replies[2];
  char bytes[kReplyBytes] = {0};
  if (pipe(requests) != 0 || pipe(replies) != 0) return 1;
  const pid_t child = fork();
  if (child < 0) return 1;
  if (child == 0) {
    close(requests[1]);
    while (read(requests[0], bytes, sizeof bytes) > 0) {
      if (write(replies[1], bytes, kReplyBytes) != kReplyBytes) return 1;
    }
    return 0;
  }
  close(replies[1]);
  for (int trip = 0; trip < kTrips; ++trip) {
    if (write(requests[1], bytes, kRequestBytes) != kRequestBytes) return 1;
    if (read(replies[0], bytes, sizeof bytes) != kReplyBytes) return 1;
  }
  close(requests[1]);
  waitpid(child, NULL, 0);
  printf("%g\n",
         (CpuSeconds(RUSAGE_SELF) + CpuSeconds(RUSAGE_CHILDREN)) / kTrips);
  return 0;
}
