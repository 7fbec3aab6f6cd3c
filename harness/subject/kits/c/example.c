// The smallest adapter: a cluster of one node, which is always the leader and
// stores each command before it answers. Build it with
//
//   cc -o example example.c raftproof_kit.c
#include <string.h>

#include "raftproof_kit.h"

static const char kHello[] =
    "{\"name\":\"example 1.0\",\"can\":[\"disk\"],\"network\":\"datagrams\","
    "\"applies\":\"at_most_once\"}";

int main(void) {
  uint64_t length = 0;  // Of the list of applied commands.
  const KitRequest* request;
  while ((request = KitNext(kHello)) != NULL) {
    if (request->kind == kKitBegin || request->kind == kKitStop) continue;
    if (request->kind == kKitStart) {
      for (length = 0; length < request->disk_count; ++length) {
        uint64_t command;
        memcpy(&command, request->disk[length].data, sizeof command);
        KitApply(command);
      }
    } else if (request->kind == kKitCall) {
      KitWrite(&request->command, sizeof request->command);
      KitSync();
      KitApply(request->command);
      KitAnswer(request->call, ++length);
    }
    KitReport((KitStatus){.role = "leader", .term = 1});
  }
  return 0;
}
