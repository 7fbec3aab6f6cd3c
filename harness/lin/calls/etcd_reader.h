// EtcdReader: makes calls of the operations that etcd's robustness tests keep,
// `client-*/operations.json`.
#pragma once

#include <optional>
#include <set>
#include <string_view>

#include "harness/lin/calls/calls.h"
#include "harness/lin/formats/record.h"
#include "harness/lin/rules.h"
#include "invariants/linearizability/etcd_request.h"

namespace harness {

// The `Value` in a map of etcd's: a text, or the hash of a long one.
lin::Value EtcdValueIn(lin::Values& values, lin::Value map);

class EtcdReader {
 public:
  // Whether a record is one of these.
  static bool Knows(const Record& record, const lin::Values& values);

  EtcdReader(CallLog& log, const Rules& rules) : log_(log), rules_(rules) {
    log.model = "etcd";
  }

  // An error's text is one line without a place, and names what it does not
  // know: other layouts, and unread fields of a write.
  raft::Result<void> Add(const Record& record);

 private:
  using Request = lin::etcd::Request;

  raft::Result<Request> ReadRequest(lin::Value input);
  raft::Result<void> ReadTxn(lin::Value txn, Request& request);
  raft::Result<lin::etcd::Deed> ReadDeed(lin::Value operation);
  raft::Result<lin::etcd::Range> ReadRange(lin::Value range);
  raft::Result<lin::etcd::Response> ReadResponse(lin::Value input,
                                                 lin::Value output,
                                                 const Request& request);
  raft::Result<lin::etcd::Found> ReadFound(lin::Value result, bool keys_only);
  // Every member is read through this, which remembers its name.
  std::optional<lin::Value> Member(lin::Value map, std::string_view name) const;
  bool IsTrue(lin::Value map, std::string_view name) const;
  // Lists the members that are set and were never read. Fails on the first if
  // `refuses`.
  raft::Result<void> CheckUnread(std::string_view name, lin::Value value,
                                 bool refuses);
  // Of a field that may be left out, which is 0.
  lin::Value NumberIn(lin::Value map, std::string_view name) const;
  // The same of one that is only compared, and may have all 64 bits.
  lin::Value IdIn(lin::Value map, std::string_view name) const;
  // The text of one that must be there.
  raft::Result<lin::Value> TextIn(lin::Value map, std::string_view name) const;
  std::vector<lin::Value> ListIn(lin::Value map, std::string_view name) const;
  // A text, or the hash of a long one.
  lin::Value ValueIn(lin::Value map) const;

  CallLog& log_;
  const Rules& rules_;
  // `Hash` is read by EtcdValueIn, and the others from the record.
  mutable std::set<std::string_view> read_names_ = {
      "Hash", "Input", "Output", "Call", "Return", "ClientId"};
};

}  // namespace harness
