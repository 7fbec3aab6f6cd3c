// OperationMaker: makes operations of a model of what clients did. The rules
// for nil, for what failed and for what says nothing are here, and the same for
// all formats.
#pragma once

#include <optional>
#include <string_view>
#include <utility>
#include <vector>

#include "harness/lin/calls/calls.h"
#include "harness/lin/operations/initial.h"
#include "harness/lin/operations/text_lists.h"
#include "harness/lin/rules.h"
#include "invariants/linearizability/model.h"

namespace harness {

class OperationMaker {
 public:
  // All must outlive it.
  // `versions`: values are pairs of a version and a value. `appends`: what
  // transactions are about are lists.
  OperationMaker(CallLog& log, const lin::Model& model, const Rules& rules,
                 const Initial& initial, const TextLists& texts, bool versions,
                 bool appends)
      : log_(log),
        model_(model),
        rules_(rules),
        initial_(initial),
        texts_(texts),
        versions_(versions),
        appends_(appends),
        empty_(log.format == kLinOps ? lin::kUnseen : log.values.Name("")),
        blank_(log.empty_text_is_initial ? log.values.Name("") : lin::kUnseen),
        counts_(model.name == "counter" ||
                (model.name == "extended-kv" && HasAdds(log)) ||
                model.kind == lin::Kind::kPriorityQueue),
        is_versioned_(model.name.starts_with("versioned-")),
        joins_(model.Knows(lin::Verb::kTransaction)) {}

  // What a call is: nothing, one operation, or, for a drain, many. Its key is
  // left to the caller. What is left out is counted in the log. An error's text
  // is one line without a place.
  raft::Result<void> Make(Function function, const Call& call,
                          std::vector<lin::Operation>& made);
  // Whether a read gave nil, and it was taken for a value.
  bool saw_nil() const { return saw_nil_; }
  // Whether there were reads, but no operation observed the state. A nil that
  // --nil-says-nothing drops counts as observed, because the user chose that.
  bool dropped_all_reads() const { return has_reads_ && !observes_; }

 private:
  enum class Fate : unsigned char { kKept, kFailed, kSilent };

  static bool HasAdds(const CallLog& log);
  Call WithoutBlanks(lin::Verb verb, Call call) const;
  raft::Result<Fate> MakeOne(Function function, const Call& call,
                             lin::Operation& operation);
  raft::Result<Fate> MakeRead(const Call& call, lin::Operation& operation);
  raft::Result<Fate> MakeSwap(const Call& call, lin::Operation& operation);
  raft::Result<Fate> MakeVersionedPut(const Call& call,
                                      lin::Operation& operation);
  raft::Result<Fate> MakeContains(const Call& call, lin::Operation& operation);
  raft::Result<Fate> MakeDequeue(const Call& call, lin::Operation& operation);
  raft::Result<Fate> MakeMutation(Function function, const Call& call,
                                  lin::Operation& operation);
  raft::Result<Fate> MakeTransaction(Function function, const Call& call,
                                     lin::Operation& operation);
  raft::Result<void> MakeDrain(const Call& call,
                               std::vector<lin::Operation>& made);
  // Of events, whose return repeats what was asked for, or says it first.
  raft::Result<lin::Value> Repeated(lin::Value asked, lin::Value told) const;
  // What was there before a mutation that is ok.
  lin::Value Before(lin::Value told);
  // What a model holds, for what stands in the file.
  lin::Value Held(lin::Value value);
  lin::Value Elements(lin::Value value);
  lin::Value Number(lin::Value value);
  std::optional<std::pair<lin::Value, lin::Value>> Versioned(lin::Value value);
  lin::Value Bit(lin::Value value) const;

  CallLog& log_;
  const lin::Model& model_;
  const Rules& rules_;
  const Initial& initial_;
  const TextLists& texts_;
  const bool versions_;
  const bool appends_;
  const lin::Value empty_;  // A text that says nothing where no value stands,
  const lin::Value blank_;  // and the same if it stands for nil elsewhere.
  // The model: whether its values are numbers, have versions,
  const bool counts_;
  const bool is_versioned_;
  const bool joins_;  // and whether it is one of transactions.
  bool saw_nil_ = false;
  bool has_reads_ = false;
  bool observes_ = false;
  lin::Value drains_ = 0;
};

}  // namespace harness
