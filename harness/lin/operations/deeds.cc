#include "harness/lin/operations/deeds.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <string>

#include "harness/lin/formats/record.h"
#include "harness/lin/operations/shape.h"

namespace harness {
namespace {

using What = lin::Deed::What;

std::optional<What> WhatIs(const lin::Values& values, lin::Value name) {
  if (!lin::Values::IsName(name)) return std::nullopt;
  const auto function = FindFunction(values.NameOf(name));
  if (function == Function::kRead) return What::kRead;
  if (function == Function::kWrite) return What::kWrite;
  if (function == Function::kAppend) return What::kAppend;
  return std::nullopt;
}

// Whether it says what its reads saw.
bool Tells(const Call& call) {
  return call.ended == Ended::kOk && call.result != lin::kUnseen &&
         call.result != lin::kNil;
}

// A transaction of one store of several: those have keys of their own.
lin::Value KeyIn(CallLog& log, const Call& transaction, lin::Value key) {
  if (transaction.key == lin::kUnseen || transaction.key == lin::kNil) {
    return key;
  }
  const lin::Value store = log.values.Append(lin::kNil, transaction.key);
  return log.values.Append(store, key);
}

// Whether it ends with `[:r key value]`.
bool EndsWithARead(const lin::Values& values, lin::Value list) {
  if (!lin::Values::IsList(list)) return false;
  const lin::Value last = values.Parts(list).second;
  if (!lin::Values::IsList(last)) return false;
  const std::vector<lin::Value> parts = values.Elements(last);
  return parts.size() == 3 && WhatIs(values, parts[0]) == What::kRead;
}

constexpr std::string_view kExpected =
    "a transaction must be a list of [:r key value], [:w key value] and "
    "[:append key value]";

}  // namespace

raft::Result<void> ReadDeeds(CallLog& log, Function function, const Call& call,
                             std::vector<lin::Deed>& deeds) {
  if (function != Function::kTransaction) {
    lin::Deed deed;
    deed.key = call.key == lin::kUnseen ? lin::kNil : call.key;
    if (function == Function::kRead) {
      const bool ok = call.ended == Ended::kOk;
      deed.value = ok ? call.result : lin::kUnseen;
    } else if (function == Function::kWrite || function == Function::kAppend) {
      deed.what = function == Function::kWrite ? What::kWrite : What::kAppend;
      deed.value = call.argument;
      if (deed.value == lin::kUnseen) return Bad("the operation has no value");
    } else {
      return Bad(fmt::format("'{}' cannot be part of a transaction",
                             log.functions[call.function]));
    }
    deeds.push_back(deed);
    return {};
  }
  const bool tells = Tells(call);
  const lin::Value list = tells ? call.result : call.argument;
  if (list == log.values.EmptyList()) return {};
  if (!lin::Values::IsList(list)) return Bad(std::string(kExpected));
  for (const lin::Value element : log.values.Elements(list)) {
    if (!lin::Values::IsList(element)) return Bad(std::string(kExpected));
    const std::vector<lin::Value> parts = log.values.Elements(element);
    const auto what = WhatIs(log.values, parts[0]);
    if (!what || parts.size() < 2 || parts.size() > 3 ||
        (parts.size() == 2 && *what != What::kRead)) {
      return Bad(std::string(kExpected));
    }
    lin::Deed deed{*what, KeyIn(log, call, parts[1]),
                   parts.size() == 3 ? parts[2] : lin::kUnseen};
    if (*what == What::kRead && !tells) deed.value = lin::kUnseen;
    deeds.push_back(deed);
  }
  return {};
}

bool HaveAppends(CallLog& log) {
  std::vector<lin::Deed> deeds;
  for (const Call& call : log.calls) {
    const Function function = log.MeaningOf(call);
    if (function == Function::kAppend) return true;
    deeds.clear();
    if (function != Function::kTransaction ||
        !ReadDeeds(log, function, call, deeds)) {
      continue;
    }
    for (const lin::Deed& deed : deeds) {
      if (deed.what == What::kAppend) return true;
    }
  }
  return false;
}

bool MakeTransactions(CallLog& log) {
  if (!log.echoes) return false;
  const auto reads = [&](const Call& call) {
    return log.meanings[call.function] == Function::kRead;
  };
  const auto read = std::find_if(log.calls.begin(), log.calls.end(), reads);
  if (read == log.calls.end()) return false;
  const auto keyed = PairOf(log.values, read->argument);
  if (!EndsWithARead(log.values, read->argument) &&
      !(keyed && EndsWithARead(log.values, keyed->second))) {
    return false;
  }
  const uint16_t transaction = log.FunctionOf("txn");
  for (Call& call : log.calls) {
    if (reads(call) || log.meanings[call.function] == Function::kWrite) {
      call.function = transaction;
    }
  }
  return true;
}

bool MakePlain(CallLog& log) {
  std::vector<lin::Deed> deeds;
  bool has_one = false;
  for (const Call& call : log.calls) {
    const Function function = log.MeaningOf(call);
    if (function != Function::kTransaction) continue;
    has_one = true;
    deeds.clear();
    if (!ReadDeeds(log, function, call, deeds) || deeds.size() != 1) {
      return false;
    }
  }
  if (!has_one) return false;
  const auto number_of = [&](What what) {
    return log.FunctionOf(what == What::kRead    ? "read"
                          : what == What::kWrite ? "write"
                                                 : "append");
  };
  for (Call& call : log.calls) {
    if (log.MeaningOf(call) != Function::kTransaction) continue;
    deeds.clear();
    if (!ReadDeeds(log, Function::kTransaction, call, deeds)) return false;
    const lin::Deed deed = deeds[0];
    const bool reads = deed.what == What::kRead;
    call.key = deed.key;
    call.function = number_of(deed.what);
    call.argument = reads ? lin::kUnseen : deed.value;
    // One element, even if it is a list.
    if (deed.what == What::kAppend) {
      call.argument = log.values.Append(lin::kNil, deed.value);
    }
    call.result = reads ? deed.value : lin::kUnseen;
  }
  return true;
}

}  // namespace harness
