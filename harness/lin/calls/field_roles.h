// What the fields of a record are, by all the names that files have for them.
#pragma once

#include <cstdint>
#include <span>
#include <string_view>

#include "harness/lin/rules.h"

namespace harness {

enum class Role : uint8_t {
  kNone,  // Nobody asks for it.
  kProcess,
  kType,      // invoke, ok, fail or info; of an operation how it ended.
  kFunction,  // What was called.
  kKey,
  kValue,     // What was asked for; of an event also what was told.
  kExpected,  // Of a compare-and-set,
  kNew,       // and what it puts there.
  kSecond,    // The same, where kValue is the expected value.
  kOutput,    // What was told.
  kPrevious,  // The value that an update replaced.
  kExists,    // False: nothing was there.
  kDone,      // False: a compare-and-set found another value.
  kUnknown,   // True: nobody knows how it ended.
  kError,
  kVersion,  // One of the next two, depending on its place.
  kExpectedVersion,
  kNewVersion,
  kTime,
  kCalled,
  kReturned,
  kId,  // The number of an operation, which may pair its events.
};

// What the name of a field suggests.
struct FieldName {
  Role role = Role::kNone;
  // The name often means something else, so another field of the role wins.
  bool is_weak = false;
  bool is_request = false;  // An object in it may hold the fields of a request.
  // It may be a result, an error or a version, whatever its role.
  bool suggests_result = false;
  bool suggests_version = false;
  bool names_result = false;     // The whole name is a result or a condition.
  bool has_result_word = false;  // Even beside a word for metadata.
  bool is_metadata = false;    // Such as a node's name or a latency.
  bool is_exempt = false;      // Its values never put a failure in doubt.
  bool is_code = false;        // A number in it is a status.
  bool is_negative = false;    // True in it is a failure, as in `failed`.
  bool is_success = false;     // True in it is a success, as in `stored`.
  bool is_past = false;        // It states what happened, as `did_swap` does.
  bool may_be_setting = false;  // Such as `fail_fast`, despite its result word.
  bool has_time_word = false;
  bool may_be_key = false;
  bool is_ignored = false;     // By --ignore-fields.
  std::string_view unit = {};  // Of a time: s, ms, us, ns, or empty.
};

// `client_id`, `ClientId` and `client` are the same, and so are `call_ns`,
// `callTime` and `call`.
Role RoleOf(std::string_view name);

// Also applies --fields and --ignore-fields.
FieldName DescribeField(std::string_view name, const Rules& rules);

// The names on the left side of --fields.
std::span<const std::string_view> FieldOptionNames();

}  // namespace harness
