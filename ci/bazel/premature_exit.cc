// Fails a test that exits with 0 and leaves TEST_PREMATURE_EXIT_FILE behind.
// Bazel 9 checks that itself. Bazel 4 and 7 set the variable but ignore the
// file, so a parent process checks it.
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <csignal>
#include <cstdio>
#include <cstdlib>

namespace {

// NOLINTBEGIN(concurrency-mt-unsafe): it precedes the program's initializers.
[[gnu::constructor(101)]] void RunInChildProcess() {
  const char* const file = std::getenv("TEST_PREMATURE_EXIT_FILE");
  // An existing file belongs to a test that has started this program.
  if (file == nullptr || access(file, F_OK) == 0) return;
  const pid_t child = fork();
  if (child == 0) return;
  int status = 0;
  while (child < 0 || waitpid(child, &status, 0) < 0) {
    if (errno == EINTR) continue;
    std::perror("cannot run the test in a child process");
    _exit(1);
  }
  if (WIFSIGNALED(status)) {
    std::signal(WTERMSIG(status), SIG_DFL);
    std::raise(WTERMSIG(status));
    _exit(1);
  }
  if (WEXITSTATUS(status) == 0 && access(file, F_OK) == 0) {
    std::fputs("the test exited prematurely; --isolate finds the run\n",
               stderr);
    _exit(1);
  }
  _exit(WEXITSTATUS(status));
}
// NOLINTEND(concurrency-mt-unsafe)

}  // namespace
