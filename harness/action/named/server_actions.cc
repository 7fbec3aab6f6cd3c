#include "harness/action/named/server_actions.h"

#include <vector>

#include "harness/action/named/file_sites.h"

namespace harness::server_sim {
namespace parameter {
namespace {

constexpr Parameter kNode = kNodeParameter;

NamedAction FaultRow(Fault fault, std::string_view name,
                     std::vector<Parameter> parameters,
                     std::string_view sentence) {
  return {name, Verb::kFail, std::to_underlying(fault), std::move(parameters),
          sentence};
}

// Returns these rows after those of the requests that fit any run.
std::vector<NamedAction> WithCommonRows(std::vector<NamedAction> rows) {
  using enum Verb;
  rows.insert(
      rows.begin(),
      {{"list_members",
        kRead,
        kListMembers,
        {kNode},
        "A client lists the members with their addresses."},
       {"read_status",
        kRead,
        kReadStatus,
        {kNode},
        "A client reads the status."},
       {"read_metrics",
        kRead,
        kReadMetrics,
        {kNode},
        "A client reads the metrics."},
       {"use_own_keys",
        kRead,
        kUseOwnKeys,
        {kNode, kRequests, kScript},
        "A client begins a [script](server-simulation.md#scripts) on keys of "
        "its own. `script` is the seed."},
       {"send_fixed_requests",
        kRead,
        kSendFixed,
        {kNode, kRequests, kScript},
        "A client begins to send the [fixed "
        "requests](server-simulation.md#scripts), from number `script` on."}});
  return rows;
}

// NOLINTNEXTLINE(readability-function-size): one row for each action.
std::vector<NamedAction> FaultPhaseRows() {
  using enum Verb;
  return {
      {"wait", kTick, {}, {kWaitMs}, "Time passes, by default 100 ms."},
      FaultRow(Fault::kRevive, "revive", {kLastsMs},
               "Time passes until the leader commits a write. After `ms` "
               "without one, all faults end and all members restart."),
      FaultRow(Fault::kRequestBurst, "request_burst", {kRequests, kLastsMs},
               "Clients begin to send so many random reads and writes, within "
               "about `ms`."),
      {"list_keys",
       kRead,
       kListKeys,
       {kNode, kRange, kKey, kLimit},
       "A client lists all pairs, or those with the prefix `key`, or those "
       "after it. `limit` is the page size."},
      {"get",
       kRead,
       {},
       {kNode, kKey, kRepeats, kHeadBytes},
       "A client reads a key. `head_bytes` adds a header of that length."},
      {"put",
       kPropose,
       0,
       {kNode, kKey, kValueBytes, kRepeats},
       "A client writes a key."},
      {"put_in_session",
       kPropose,
       1,
       {kNode, kKey, kValueBytes, kRepeats},
       "A client writes a key in a session. It retries at another member if "
       "the outcome is unknown."},
      {"delete",
       kPropose,
       2,
       {kNode, kRepeats},
       "A client deletes the key of the conditional writes."},
      {"conditional_put",
       kPropose,
       3,
       {kNode, kValueBytes, kRepeats},
       "A client writes that key if it has the value last seen."},
      {"conditional_delete",
       kPropose,
       4,
       {kNode, kRepeats},
       "A client deletes that key if it has the value last seen."},
      {"put_many",
       kPropose,
       kPutMany,
       {kNode, kRepeats},
       "Clients write short values to `repeats` + 1 other keys at once."},
      {"add_spare", kChange, 0, {kNode}, "The spare is added as a voter."},
      {"remove_spare", kChange, 1, {kNode}, "The spare is removed."},
      {"add_spare_as_learner",
       kChange,
       2,
       {kNode},
       "The spare is added as a learner."},
      {"promote_spare",
       kChange,
       3,
       {kNode, kForce},
       "The spare becomes a voter."},
      {"remove_member",
       kChange,
       kRemoveMember,
       {kNode, kMember},
       "A member is removed, by default the one that gets the request."},
      {"change_address",
       kChange,
       kChangeAddress,
       {kNode, kMember, kForce},
       "A member, by default the last one, gets the other of its machine's 2 "
       "addresses."},
      FaultRow(Fault::kReset, "reset_connection",
               {kNode, kPeer, kStream, kAfterBytes, kEnd, kConnection},
               "One end of a connection is reset, once `after_bytes` more "
               "bytes have "
               "reached it."),
      FaultRow(Fault::kSilence, "silence_connection",
               {kNode, kPeer, kStream, kAfterBytes, kEnd, kConnection,
                kResetAfterMs},
               "A connection goes silent: for good, or until a reset."),
      FaultRow(Fault::kResetNext, "reset_next_request",
               {kStream, kAfterBytes, kEnd},
               "The next request of that kind, such as a reconnection or a "
               "snapshot, is reset."),
      FaultRow(Fault::kSilenceNext, "silence_next_request",
               {kStream, kAfterBytes, kEnd, kResetAfterMs},
               "The next request of that kind goes silent: for good, or until "
               "a reset."),
      FaultRow(Fault::kDelay, "delay_connection",
               {kNode, kPeer, kStream, kEnd, kConnection, kLastsMs},
               "Nothing reaches one end of a connection for `ms`, and nothing "
               "is lost."),
      FaultRow(Fault::kDelayNext, "delay_next_request",
               {kStream, kEnd, kLastsMs},
               "The same for the next request of that kind."),
      FaultRow(Fault::kEndStream, "end_stream",
               {kNode, kPeer, kStream, kConnection},
               "A stream ends in good order, as etcd and proxies end it."),
      FaultRow(Fault::kFlipBit, "flip_bit",
               {kStream, kAfterBytes, kBit, kBitConnection},
               "A bit flips in a stream, or in the body of the next post."),
      FaultRow(Fault::kHangLargeFrames, "hang_large_frames",
               {kNode, kFirstPasses},
               "The member's connections hang on more than 1,400 bytes at "
               "once."),
      FaultRow(
          Fault::kSlowWorker, "slow_worker", {kNode, kWorker, kRoundMs},
          "Each round of that worker takes up to `round_ms` milliseconds."),
      FaultRow(
          Fault::kSlowClient, "slow_client", {kNode, kHabit},
          "A client misbehaves. One that trickles sends a byte per "
          "second, and so does one that ignores the refusal of its long body."),
      FaultRow(
          Fault::kFileFault, "file_fault",
          {kNode, file_site::kCall, file_site::kFile, kNthCall, kFileEffect},
          "The effect strikes call number `nth` from here on such a file, "
          "even after a restart. Several such faults can wait."),
      {"fill_disk",
       kFill,
       {},
       {kNode, kFreeBytes},
       "The disk has only so much free space, until the process ends."},
      FaultRow(Fault::kStop, "stop", {kNode},
               "The member shuts down in good order."),
  };
}

std::vector<NamedAction> LoadPhaseRows() {
  using enum Verb;
  return {
      {"kill_follower",
       kKill,
       {},
       {kFollower, kDownMs, kOutage},
       "A follower is killed, and returns. With `outage`, its links are silent "
       "for 2.5 election timeouts halfway through its catch-up."},
      {"crash_follower",
       kCrash,
       {},
       {kFollower, kDownMs, kOutage},
       "As `kill_follower`, but with a power cut."},
      {"transfer_to_follower",
       kTransfer,
       {},
       {kFollower},
       "The leader transfers the leadership."},
      {"change_spare",
       kChange,
       {},
       {},
       "The spare joins as a learner. The second time it is promoted, and the "
       "third time removed."},
      FaultRow(Fault::kLeaderDies, "leader_dies", {kEnding},
               "The leader dies, and returns after the failover."),
      FaultRow(Fault::kHangLargeFrames, "hang_large_frames", {kFirstPasses},
               "The leader's connections hang on more than 1,400 bytes at "
               "once."),
      FaultRow(Fault::kLongValue, "long_value",
               {kPutAt, kFollowerDies, kStreamsReset},
               "A client writes a value that takes up to 5 election timeouts "
               "to cross a link."),
  };
}

}  // namespace
}  // namespace parameter

const ActionTable& FaultPhaseActions() {
  static const ActionTable table = {
      "Servers with faults",
      parameter::WithCommonRows(parameter::FaultPhaseRows())};
  return table;
}

const ActionTable& LoadPhaseActions() {
  static const ActionTable table = {
      "Servers under load",
      parameter::WithCommonRows(parameter::LoadPhaseRows())};
  return table;
}

const ActionTable& SoakPhaseActions() {
  static const ActionTable table = {
      "Servers in a soak test",
      {parameter::FaultRow(
          Fault::kSoak, "soak", {},
          "The whole [soak test](server-simulation.md#soak-tests). "
          "Options select its disturbances.")}};
  return table;
}

}  // namespace harness::server_sim
