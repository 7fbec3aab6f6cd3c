// The adapter kit for C and C++: the subject protocol, version 1.
//
// Compile raftproof_kit.c with your adapter, as C99 or as C++. It needs only
// the C library and POSIX. An adapter is one loop:
//
//   const KitRequest* request;
//   while ((request = KitNext(hello)) != NULL) {
//     ... pass the request to its node; report events as they happen ...
//     ... report the node's status, except after begin and stop ...
//   }
//
// The kit has one global state and is not thread-safe. Messages and disk
// records are arbitrary bytes, which the kit encodes.
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#ifdef __cplusplus
extern "C" {
#endif

// Node ids are in [1, kKitMaxNodes].
enum { kKitMaxNodes = 64 };

typedef struct KitBytes {
  const char* data;
  size_t size;
} KitBytes;

typedef enum KitKind {
  kKitBegin,
  kKitStart,
  kKitStop,
  kKitTick,
  kKitDeliver,
  kKitCall,
  kKitFlushed,
  kKitRead,
  kKitCompact,
  kKitChange,
  kKitTransfer,
  kKitLink,
  kKitFail,  // The kit handles it: only report the status.
  kKitLost
} KitKind;

typedef enum KitChange { kKitVoter, kKitLearner, kKitRemove } KitChange;

// The settings of the latest begin request.
typedef struct KitCluster {
  uint64_t voters[kKitMaxNodes];
  size_t voter_count;
  uint64_t election_tick;
  uint64_t heartbeat_tick;
  const char* folder;     // Empty scratch space.
  bool wants_state_hash;  // See KitReportStateHash.
} KitCluster;

// A field is 0 unless the request is of a kind named beside it.
typedef struct KitRequest {
  KitKind kind;
  uint64_t node;         // All but begin.
  uint64_t seed;         // start
  const KitBytes* disk;  // start: the surviving records, oldest first.
  size_t disk_count;     // start
  uint64_t from;         // deliver; lost, unless the peer has stopped
  KitBytes data;         // deliver, lost
  uint64_t call;         // call, read
  uint64_t command;      // call
  uint64_t keep;         // compact
  uint64_t peer;         // change, transfer, link, lost
  KitChange how;         // change
  bool up;               // link
} KitRequest;

// Sends the reply to the previous request and returns the next request, which
// is valid until the next call. Returns NULL at the end of the input. Answers
// the hello request with `hello`, a JSON object with "name", "version", "can",
// "network", "applies" and "options". Exits with code 2 on a malformed request.
//
// The first call redirects standard output to standard error, so that the
// subject's own output cannot corrupt the protocol.
const KitRequest* KitNext(const char* hello);

// Valid from a begin request until the next one.
const KitCluster* KitSettings(void);
// Returns the value of an integer or boolean option, or 0 if it is not set.
int64_t KitOption(const char* name);
// Returns the value of a string option, or "" if it is not set.
const char* KitStringOption(const char* name);

// Describes a message in traces and explanations. All fields are optional.
typedef struct KitLabels {
  const char* kind;  // Such as "vote" or "append_reply".
  uint64_t term;
  uint64_t index;
  uint64_t last;  // The last entry carried.
  bool reject;
} KitLabels;

// Events. Call them in the order in which they happen.
void KitSend(uint64_t to, const void* data, size_t size, KitLabels labels);
void KitApply(uint64_t command);
void KitRestore(const uint64_t* commands, size_t count);
void KitAnswer(uint64_t call, uint64_t position);
void KitRefuse(uint64_t call);
void KitPanic(const char* text);
void KitWrite(const void* record, size_t size);
void KitSync(void);
void KitFlush(void);
void KitAbort(void);     // The node stops because of a storage error.
void KitShutdown(void);  // The node stops for good because it was removed.

// With the capability `storage_errors`, call this before each storage call of
// the request's node. If it returns true, give the library an error instead of
// making the call.
bool KitStorageFails(void);

// Without the capability `log`, set only `role` and `term`.
typedef struct KitStatus {
  const char* role;  // "follower", "pre_candidate", "candidate" or "leader".
  uint64_t term;
  uint64_t vote;
  uint64_t leader;
  uint64_t commit;
  uint64_t first;   // The index of the first entry held; at least 1.
  uint64_t before;  // The term of the entry before it, or 0 if unknown.
} KitStatus;

// The `command` of entries that hold no client command.
enum { kKitNoCommand = 0, kKitMembership = -1 };

// The status of the request's node. Report every entry from `first` on, in
// order; the kit sends only what changed since the node's previous reply.
void KitReport(KitStatus status);
void KitReportEntry(uint64_t term, int64_t command);
void KitReportVoter(uint64_t id);
void KitReportPeer(uint64_t id, uint64_t match, uint64_t next);
// Optional, for the model checker: a hash of all that can influence the node's
// later replies. 0 means none.
void KitReportStateHash(uint64_t hash);

#ifdef __cplusplus
}
#endif
