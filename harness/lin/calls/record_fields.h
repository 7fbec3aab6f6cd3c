// RecordFields: the fields of one record, with a mark on each that was read.
//
// A reader takes the fields that it understands and then calls Close, which
// enters all others in the ledger. So no reader can drop a field silently.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "harness/lin/calls/calls.h"
#include "harness/lin/calls/field_ledger.h"
#include "harness/lin/formats/record.h"
#include "harness/lin/rules.h"

namespace harness {

// Where a field stands: in the record, or in its request or response object.
enum class FieldSide : uint8_t { kTop, kRequest, kResponse };

struct FieldSlot {
  FieldUse* use = nullptr;
  Datum datum;
  Role role = Role::kNone;
  FieldSide side = FieldSide::kTop;
  bool is_read = false;
  bool is_harmless = false;  // It is listed as unused, but never refused.
};

class RecordFields {
 public:
  // Both must outlive it.
  RecordFields(CallLog& log, const Rules& rules) : log_(log), rules_(rules) {}

  // The record must live until Close.
  raft::Result<void> Load(const Record& record);
  // Adds the members of request and response objects. `value_side` is the side
  // of an object named `data` or `value`; kTop if that is a plain value.
  raft::Result<void> Expand(FieldSide value_side);

  std::vector<FieldSlot>& slots() { return slots_; }
  // The best unread slot of the role that `accepts`: one that is not blank, and
  // then one without a weak name. Null if there is none.
  template <typename Accepts>
  FieldSlot* Peek(Role role, const Accepts& accepts) {
    if ((roles_ & RoleBit(role)) == 0) return nullptr;
    FieldSlot* best = nullptr;
    for (FieldSlot& slot : slots_) {
      if (slot.role != role || slot.is_read || !accepts(slot)) continue;
      if (best == nullptr || Rank(slot) < Rank(*best)) best = &slot;
    }
    return best;
  }
  // The same outside of the response.
  FieldSlot* Peek(Role role) {
    return Peek(role, [](const FieldSlot& slot) {
      return slot.side != FieldSide::kResponse;
    });
  }
  // Marks a slot as read, and those of its role with the same value. Returns
  // the value, or kUnseen if `slot` is null.
  lin::Value Take(FieldSlot* slot);
  lin::Value Take(Role role) { return Take(Peek(role)); }
  // Takes the `delta` or `amount` of an increment that also has a `value`,
  // which may be its result. Returns kUnseen for any other record.
  lin::Value TakeAmount(Function function);
  // Returns the value without marking the slot.
  lin::Value ValueOf(const FieldSlot& slot);
  // Whether it is blank, or the 0 or false that Go prints for an unset member.
  bool IsUnset(const FieldSlot& slot) const;

  // Enters the unread fields in the ledger. `call` is what the record was read
  // into, or null if it is no client's. `is_response`: it has the outcome.
  void Close(Call* call, bool is_response);
  // Refuses the file for this status, unless it turns out to be a constant.
  void RefuseStatus(const FieldSlot& slot);
  // Records that the call has this success flag, for ResolveFlags.
  void MarkFlag(const FieldSlot& slot, bool is_set, Call& call);

 private:
  static uint32_t RoleBit(Role role) { return 1U << static_cast<int>(role); }
  static int Rank(const FieldSlot& slot) {
    return (slot.use->meaning.is_weak ? 1 : 0) + (IsBlank(slot.datum) ? 2 : 0);
  }
  raft::Result<void> Add(std::string_view name, const Datum& datum,
                         FieldSide side);
  // Whether a record so far has a number or a text as its value, or counts.
  bool WritesPlainValues();
  bool HoldsFields(const FieldSlot& slot,
                   const std::vector<lin::Value>& members);
  void ApplyOkValues(Call* call);
  bool HasFailureMember(lin::Value value) const;
  bool HasResultMember(lin::Value value) const;
  bool MayBeResult(const FieldSlot& slot, Function function,
                   const Call& call) const;
  bool MayBeFlagResult(const FieldSlot& slot, Function function,
                       const Call& call) const;
  bool ReportsSuccess(const FieldSlot& slot, Function function) const;
  bool MayBeValueRead(const FieldSlot& slot, const Call& call);
  std::string Refusal(const FieldSlot& slot, const Call& call) const;

  CallLog& log_;
  const Rules& rules_;
  std::vector<FieldSlot> slots_;
  uint32_t roles_ = 0;  // Of the slots.
  size_t line_ = 0;
  std::vector<lin::Value> written_names_;  // Of the last map that was written.
  bool writes_plain_ = false;
};

}  // namespace harness
