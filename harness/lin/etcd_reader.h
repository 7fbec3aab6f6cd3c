// EtcdReader: makes calls of the operations that etcd's robustness tests keep,
// `client-*/operations.json`.
#pragma once

#include <optional>
#include <string_view>

#include "harness/lin/calls.h"
#include "harness/lin/record.h"
#include "invariants/linearizability/etcd_request.h"

namespace harness {

class EtcdReader {
 public:
  // Whether a record is one of these.
  static bool Knows(const Record& record, const lin::Values& values);

  explicit EtcdReader(CallLog& log) : log_(log) { log.model = "etcd"; }

  // An error's text is one line without a place, and names what it does not
  // know: other layouts, and compactions.
  raft::Result<void> Add(const Record& record);

 private:
  using Request = lin::etcd::Request;

  raft::Result<Request> ReadRequest(lin::Value input);
  raft::Result<void> ReadTxn(lin::Value txn, Request& request);
  raft::Result<lin::etcd::Deed> ReadDeed(lin::Value operation);
  raft::Result<lin::etcd::Range> ReadRange(lin::Value range);
  raft::Result<lin::etcd::Response> ReadResponse(lin::Value output,
                                                 const Request& request);
  raft::Result<lin::etcd::Found> ReadFound(lin::Value result);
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
};

}  // namespace harness
