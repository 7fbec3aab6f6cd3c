// An adapter for kit_test.py, valid as C and as C++. It shows the parsed
// request in its events, and reports the log that a delivered message lists.
#include <stdio.h>
#include <string.h>

#include "raftproof_kit.h"

// The bytes of `data` are the first index, then a term and a command per entry.
static void ReportLog(KitBytes data) {
  const KitStatus status = {"leader", 7, 1, 2, 3, (uint64_t)data.data[0], 4};
  KitReport(status);
  for (size_t i = 1; i + 1 < data.size; i += 2) {
    KitReportEntry((uint64_t)data.data[i], (signed char)data.data[i + 1]);
  }
}

static void ShowSettings(void) {
  const KitCluster* cluster = KitSettings();
  KitRestore(cluster->voters, cluster->voter_count);
  KitAnswer(cluster->election_tick, cluster->heartbeat_tick);
  KitAnswer((uint64_t)KitOption("a"), (uint64_t)KitOption("b"));
  KitWrite(cluster->folder, strlen(cluster->folder));
  KitPanic(KitStringOption("c"));
}

static void ShowEverything(void) {
  const KitLabels labels = {"append", 1, 2, 3, true};
  const KitStatus status = {"follower", 0, 0, 0, 0, 0, 0};
  puts("the subject's own output");
  fflush(stdout);
  KitSend(2, "", 0, labels);
  KitRefuse(9007199254740991);
  KitSync();
  KitFlush();
  KitPanic("a \"b\"\\\n\xff");
  KitReport(status);
  KitReportVoter(64);
  KitReportVoter(1);
  KitReportPeer(2, 3, 4);
}

int main(void) {
  const KitRequest* request;
  while ((request = KitNext("{\"name\":\n\"probe\"}")) != NULL) {
    const uint64_t fields[] = {request->kind, request->node,    request->seed,
                               request->call, request->command, request->keep,
                               request->peer, request->how,     request->up};
    for (size_t i = 0; i < request->disk_count; ++i) {
      KitWrite(request->disk[i].data, request->disk[i].size);
    }
    if (request->kind == kKitDeliver) {
      ReportLog(request->data);
    } else if (request->kind == kKitLost) {
      KitAnswer(request->peer, request->from);
      if (KitStorageFails()) {
        KitAbort();
      } else {
        KitWrite(request->data.data, request->data.size);
        KitShutdown();
      }
    } else if (request->kind == kKitTick) {
      ShowSettings();
    } else if (request->kind == kKitFlushed) {
      ShowEverything();
    } else if (request->disk_count == 0) {
      KitRestore(fields, sizeof fields / sizeof *fields);
    }
  }
  return 0;
}
