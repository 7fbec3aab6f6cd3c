// Reproduces the bugs of libraft in docs/bugs-found.md with libraft's own
// test fixture, without the harness or the adapter. Each scenario runs in a
// child process and passes if the bug shows. LIBRAFT_TRACE=1 prints libraft's
// log with its source lines.
#define _POSIX_C_SOURCE 200809L
#include <raft.h>
#include <raft/fixture.h>
#include <signal.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

// The fixture's server indexes. A server's id is its index plus 1.
enum { A, B, C, D };

#ifdef RAFT_VERSION_NUMBER  // After 0.15.
#define LOG_OFFSET trail.offset
#define RAFT_IO_APPEND_ENTRIES RAFT_APPEND_ENTRIES
#else
#define LOG_OFFSET log.offset
#endif

static struct raft_fixture cluster;
static struct raft_fsm machines[4];
static char applied[4][32];  // Each command is one letter.
static int acknowledged;     // Commands whose callback reported success.

#define REQUIRE(condition)                                 \
  do {                                                     \
    if (!(condition)) {                                    \
      printf("  line %d: not %s\n", __LINE__, #condition); \
      exit(1);                                             \
    }                                                      \
  } while (0)

static int Apply(struct raft_fsm* fsm, const struct raft_buffer* data,
                 void** result) {
  strncat(fsm->data, data->base, 1);
  *result = NULL;
  return 0;
}

static int Save(struct raft_fsm* fsm, struct raft_buffer** data,
                unsigned* count) {
  *count = 1;
  *data = raft_malloc(sizeof **data);
  (*data)->len = sizeof applied[0];
  (*data)->base = memcpy(raft_malloc((*data)->len), fsm->data, (*data)->len);
  return 0;
}

static int Restore(struct raft_fsm* fsm, struct raft_buffer* data) {
  memcpy(fsm->data, data->base, data->len);
  raft_free(data->base);
  return 0;
}

static struct raft* Server(unsigned i) { return raft_fixture_get(&cluster, i); }

static void Wait(unsigned ms) { raft_fixture_step_until_elapsed(&cluster, ms); }

#define WAIT_UNTIL(condition)                                       \
  for (const raft_time end = cluster.time + 60000; !(condition);) { \
    if (cluster.time > end) REQUIRE(condition);                     \
    raft_fixture_step(&cluster);                                    \
  }

static bool Leads(unsigned i) { return raft_state(Server(i)) == RAFT_LEADER; }

// The servers time out in the order A, B, C, D.
static void Start(unsigned count) {
  struct raft_configuration members;
  REQUIRE(raft_fixture_initialize(&cluster) == 0);
  for (unsigned i = 0; i < count; ++i) {
    machines[i] = (struct raft_fsm){.version = 1,
                                    .data = applied[i],
                                    .apply = Apply,
                                    .snapshot = Save,
                                    .restore = Restore};
    REQUIRE(raft_fixture_grow(&cluster, &machines[i]) == 0);
  }
  REQUIRE(raft_fixture_configuration(&cluster, count, &members) == 0);
  REQUIRE(raft_fixture_bootstrap(&cluster, &members) == 0);
  REQUIRE(raft_fixture_start(&cluster) == 0);
}

static void Drop(unsigned from, unsigned to) {
  raft_fixture_saturate(&cluster, from, to);
}

static void Pass(unsigned from, unsigned to) {
  raft_fixture_desaturate(&cluster, from, to);
}

static void Acknowledge(struct raft_apply*, int status, void*) {
  acknowledged += status == 0;
}

static void Write(unsigned i, char command) {
  const struct raft_buffer data = {raft_calloc(1, 8), 8};
  *(char*)data.base = command;
  struct raft_apply* request = calloc(1, sizeof *request);
  REQUIRE(raft_apply(Server(i), request, &data, 1, Acknowledge) == 0);
}

static struct raft_change* NewChange(void) {
  return calloc(1, sizeof(struct raft_change));
}

static void LostEntry(void) {
  Start(3);
  WAIT_UNTIL(Leads(A));
  Wait(200);
  Drop(A, B), Drop(A, C);
  Write(A, 'x');  // Only A stores x, at index 2.
  WAIT_UNTIL(Leads(B));

  // A answers B's first heartbeat with its last stored index, 2. The response
  // is slow, and meanwhile B stores y at index 2 and can reach nobody.
  raft_fixture_set_network_latency(&cluster, A, 60);
  WAIT_UNTIL(Server(A)->state == RAFT_FOLLOWER &&
             Server(A)->follower_state.current_leader.id == B + 1);
  Pass(A, B), Pass(A, C), Drop(B, A), Drop(B, C);
  Write(B, 'y');
  WAIT_UNTIL(acknowledged == 1);
  REQUIRE(strcmp(applied[B], "y") == 0 && raft_last_index(Server(C)) == 1);

  raft_fixture_kill(&cluster, B);
  WAIT_UNTIL(Leads(A));
  Write(A, 'z');
  WAIT_UNTIL(strlen(applied[C]) == 2);
  printf("  B acknowledged y; A and C applied %s\n", applied[C]);
  REQUIRE(strcmp(applied[A], "xz") == 0 && strcmp(applied[C], "xz") == 0);
}

static void OldTermCommit(void) {
  Start(2);
  WAIT_UNTIL(Leads(A));
  Wait(200);
  raft_fixture_kill(&cluster, B);
  Write(A, 'x');
  const raft_term written_in = Server(A)->current_term;
  WAIT_UNTIL(!Leads(A));
  raft_fixture_revive(&cluster, B);
  WAIT_UNTIL(Server(A)->commit_index == 2);
  printf("  in term %llu, A committed its last entry, which has term %llu\n",
         Server(A)->current_term, written_in);
  REQUIRE(Leads(A) && Server(A)->current_term > written_in);
  REQUIRE(raft_last_index(Server(A)) == 2 && strcmp(applied[A], "x") == 0);
}

static void TwoLeaders(void) {
  Start(2);
  WAIT_UNTIL(Leads(A));
  Wait(200);
  const raft_term term = Server(A)->current_term;
  Drop(B, A);
  REQUIRE(raft_remove(Server(A), NewChange(), A + 1, NULL) == 0);
  WAIT_UNTIL(Server(B)->configuration.n == 1);

  // B is paused until A steps down, because the fixture aborts if it sees both
  // leaders at once.
  raft_fixture_kill(&cluster, B);
  Write(A, 'x');
  WAIT_UNTIL(!Leads(A));
  raft_fixture_revive(&cluster, B);
  WAIT_UNTIL(Leads(B));
  REQUIRE(Server(B)->current_term == term);

  // x and y have the same index and term, so A's log seems to match B's.
  Write(B, 'y');
  WAIT_UNTIL(acknowledged == 1);
  Pass(B, A);
  REQUIRE(raft_add(Server(B), NewChange(), A + 1, "1", NULL) == 0);
  Wait(200);
  REQUIRE(raft_assign(Server(B), NewChange(), A + 1, RAFT_STANDBY, NULL) == 0);
  WAIT_UNTIL(strlen(applied[A]) == 1);
  printf("  A and B both led term %llu; A applied %s and B applied %s\n", term,
         applied[A], applied[B]);
  REQUIRE(strcmp(applied[A], "x") == 0 && strcmp(applied[B], "y") == 0);
}

static void NoLeader(void) {
  Start(2);
  WAIT_UNTIL(Leads(A));
  Wait(200);
  Drop(A, B);
  REQUIRE(raft_remove(Server(A), NewChange(), A + 1, NULL) == 0);
  WAIT_UNTIL(!Leads(A));
  Pass(A, B);
  for (const raft_time end = cluster.time + 600000; cluster.time < end;) {
    raft_fixture_step(&cluster);
    REQUIRE(!Leads(A) && Server(A)->state != RAFT_CANDIDATE && !Leads(B));
  }
  printf("  no leader after 10 minutes without faults, in term %llu\n",
         Server(B)->current_term);
}

static void Cut(unsigned i, unsigned j) { Drop(i, j), Drop(j, i); }

// The single-server membership bug that Diego Ongaro published in 2015.
static void EarlyChange(void) {
  Start(4);
  WAIT_UNTIL(Leads(A));
  Wait(200);
  Cut(A, B), Cut(A, C), Cut(A, D);
  REQUIRE(raft_remove(Server(A), NewChange(), D + 1, NULL) == 0);
  WAIT_UNTIL(Leads(B));

  // B and D are a quorum of B, C and D.
  Cut(C, B), Cut(C, D);
  REQUIRE(raft_remove(Server(B), NewChange(), A + 1, NULL) == 0);
  Write(B, 'y');
  WAIT_UNTIL(acknowledged == 1);

  // A and C are a quorum of A, B and C.
  raft_fixture_kill(&cluster, B);
  Pass(A, C), Pass(C, A);
  WAIT_UNTIL(Leads(A));
  Write(A, 'z');
  WAIT_UNTIL(acknowledged == 2);
  printf("  B acknowledged y; A then applied %s\n", applied[A]);
  REQUIRE(strcmp(applied[B], "y") == 0 && strcmp(applied[A], "z") == 0);
}

static void ExitOnCrash(int) {
  static const char kText[] = "  the server crashed with SIGSEGV\n";
  _exit(write(STDOUT_FILENO, kText, sizeof kText - 1) < 0);
}

static void CompactedAppend(void) {
  Start(3);
  raft_set_snapshot_threshold(Server(C), 2);
  raft_set_snapshot_trailing(Server(C), 1);
  Drop(C, A);  // A keeps probing C after index 1.
  WAIT_UNTIL(Leads(A));
  Write(A, 'x'), Write(A, 'y');
  WAIT_UNTIL(Server(C)->LOG_OFFSET > 0);
  Wait(300);

  // C rejects the probe, having compacted index 1. A then sends the log from
  // index 1, which C appends to the end of its own.
  Pass(C, A);
  const unsigned received =
      raft_fixture_n_recv(&cluster, C, RAFT_IO_APPEND_ENTRIES);
  signal(SIGSEGV, ExitOnCrash);
  WAIT_UNTIL(raft_state(Server(C)) == RAFT_UNAVAILABLE);
  printf("  C shut itself down after %u more appends\n",
         raft_fixture_n_recv(&cluster, C, RAFT_IO_APPEND_ENTRIES) - received);
}

// Uses the default snapshot settings.
static void RollbackCrash(void) {
  Start(3);
  WAIT_UNTIL(Leads(A));
  while (Server(A)->LOG_OFFSET == 0) {  // Until the configuration is compacted.
    for (int i = 0; i < 100; ++i) Write(A, '\0');
    Wait(200);
  }
  Drop(A, B), Drop(A, C);
  REQUIRE(raft_remove(Server(A), NewChange(), C + 1, NULL) == 0);
  WAIT_UNTIL(Leads(B));

  // B's entry replaces A's uncommitted change.
  Write(B, 'y');
  signal(SIGSEGV, ExitOnCrash);
  Wait(10000);
  REQUIRE(!"the server crashed");
}

// Only in version 0.22, so it runs only by its name.
static void SecondSnapshot(void) {
  Start(3);
  for (unsigned i = A; i <= C; ++i) {
    raft_set_snapshot_threshold(Server(i), 3);
    raft_set_snapshot_trailing(Server(i), 1);
  }
  WAIT_UNTIL(Leads(A));
  Wait(200);
  Write(A, 'x'), Write(A, 'y');
  WAIT_UNTIL(Server(C)->last_stored == 3);
  raft_fixture_set_disk_latency(&cluster, C, 5000);
  WAIT_UNTIL(strlen(applied[C]) == 2);  // C begins its own snapshot.

  Cut(A, C), Cut(B, C);
  for (int i = 0; i < 8; ++i) Write(A, 'z'), Wait(50);
  Pass(A, C), Pass(C, A);
  signal(SIGSEGV, ExitOnCrash);
  Wait(10000);
  REQUIRE(!"the server crashed");
}

int main(int argc, char** argv) {
  static const struct {
    const char* name;
    void (*run)(void);
  } kBugs[] = {
      {"lost-entry", LostEntry},         {"old-term-commit", OldTermCommit},
      {"two-leaders", TwoLeaders},       {"no-leader", NoLeader},
      {"early-change", EarlyChange},     {"compacted-append", CompactedAppend},
      {"rollback-crash", RollbackCrash}, {"second-snapshot", SecondSnapshot}};
  int passed = 0, failed = 0;
  setvbuf(stdout, NULL, _IONBF, 0);
  setrlimit(RLIMIT_CORE, &(struct rlimit){0, 0});
  for (size_t i = 0; i < sizeof kBugs / sizeof *kBugs; ++i) {
    if (argc > 1 ? strcmp(argv[1], kBugs[i].name) != 0
                 : kBugs[i].run == SecondSnapshot) {
      continue;
    }
    printf("%s\n", kBugs[i].name);
    const pid_t child = fork();
    if (child == 0) kBugs[i].run(), exit(0);
    int status;
    REQUIRE(child > 0 && waitpid(child, &status, 0) == child);
    if (status != 0) printf("  NOT reproduced (wait status %d)\n", status);
    ++*(status == 0 ? &passed : &failed);
  }
  printf("%d passed, %d failed\n", passed, failed);
  return failed > 0 || passed == 0;
}
