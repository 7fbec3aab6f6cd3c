// Adds libraft's last log message to the report of a shutdown or a crash. The
// harness groups panics by their text, so a frequent bug would otherwise hide
// the rare ones.
#include <raft.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "raftproof_kit.h"

static char last_log_message[256];  // Of the current request.

static void ForgetLogMessage(void) { last_log_message[0] = '\0'; }

static void KeepLogMessage(const char* file, const char* message) {
  // These files log the same messages at every shutdown.
  if (strcmp(file, "src/recv.c") == 0 || strcmp(file, "src/convert.c") == 0) {
    return;
  }
  ForgetLogMessage();
  strncat(last_log_message, message, sizeof(last_log_message) - 1);
  char* pointer = strstr(last_log_message, " 0x");  // Differs in a replay.
  if (pointer != NULL) *pointer = '\0';
}

static void ReportShutdown(void) {
  char text[2 * sizeof(last_log_message)];
  (void)snprintf(text, sizeof(text), "the server shut itself down%s%s",
                 last_log_message[0] == '\0' ? "" : ": ", last_log_message);
  KitPanic(text);
}

// The harness quotes a line of standard error that has this prefix.
static void OnCrash(int number) {
  static const char kPrefix[] = "fatal error: the last log message was: ";
  (void)write(STDERR_FILENO, kPrefix, sizeof(kPrefix) - 1);
  (void)write(STDERR_FILENO, last_log_message, strlen(last_log_message));
  (void)write(STDERR_FILENO, "\n", 1);
  (void)signal(number, SIG_DFL);
  (void)raise(number);
}

static void ExplainCrashes(void) { (void)signal(SIGSEGV, OnCrash); }
