#include "harness/lin/calls/modifiers.h"

#include <algorithm>
#include <cctype>
#include <string>
#include <string_view>

#include "harness/lin/calls/field_ledger.h"
#include "harness/lin/calls/field_roles.h"
#include "harness/lin/calls/outcomes.h"

namespace harness {
namespace {

using Evidence = FieldUse::Modifier;

// An option with one of these values is off, or only says how durable or
// consistent the ordinary operation is.
constexpr std::string_view kPlainValues =
    " 0 false no off none default normal plain always upsert overwrite sync "
    "async fsync linearizable serializable strong strict quorum majority all "
    "one local ";
constexpr std::string_view kConditions =
    " nx xx setnx ifabsent ifpresent ifexists ifnotexists ifnotexist ifmissing "
    "notexists mustexist mustnotexist nooverwrite createonly insertonly "
    "updateonly putifabsent keepttl ";
// These change an update even if every record has them.
constexpr std::string_view kEffectNames =
    " nx xx ex px ttl ttlms ttls ttlsec ttlseconds expire expires expiry "
    "expiration expirein expiresin expireat expiresat exptime lease leaseid "
    "ephemeral cond condition precondition ifabsent ifpresent ifexists "
    "ifnotexists onlyif unless nooverwrite mustexist createonly exclusive "
    "conditional ifmatch ifnonematch prevexist append merge dryrun ";
// These do so if they are off.
constexpr std::string_view kPermissionNames =
    " overwrite upsert replace create allowoverwrite createifmissing ";
constexpr std::string_view kOptionNames =
    " mode writemode putmode setmode flag flags opt opts option options policy "
    "writepolicy modifier modifiers semantics onconflict ";
// These hold free text about a record.
constexpr std::string_view kRemarkNames =
    " note notes comment comments label tag tags desc description msg message "
    "info detail details debug log source origin phase stage ";

bool IsWord(std::string_view text) {
  return !text.empty() && std::ranges::all_of(text, [](unsigned char c) {
    return std::isalpha(c) != 0 || c == '_' || c == '-' || c == ':';
  });
}

Evidence EvidenceOf(std::string_view value, const FieldUse& use) {
  const std::string name = Folded(use.name);
  const std::string word = Folded(value);
  if (ListHas(kPermissionNames, name)) {
    return ListHas(" 0 false no off ", word) ? Evidence::kCertain
                                             : Evidence::kNone;
  }
  if (word.empty() || ListHas(kPlainValues, word)) return Evidence::kNone;
  if (ListHas(kEffectNames, name)) {
    return value == "-1" ? Evidence::kNone : Evidence::kCertain;
  }
  if (use.meaning.is_exempt) return Evidence::kNone;
  if (ListHas(kConditions, word)) return Evidence::kCertain;
  if (ListHas(kOptionNames, name)) return Evidence::kOption;
  const bool is_explained =
      use.meaning.is_metadata || use.meaning.has_result_word ||
      use.meaning.is_success || use.meaning.is_code || use.meaning.is_past ||
      ListHas(kRemarkNames, name) || FindOutcome(word).has_value() ||
      ListHas(" true yes on ", word);  // Such as `slow`.
  return !is_explained && IsWord(value) ? Evidence::kWord : Evidence::kNone;
}

}  // namespace

bool NoteModifier(std::string_view value, bool is_update, FieldUse& use) {
  if (use.meaning.role != Role::kNone) return false;
  if (!is_update) {
    use.is_on_reads = true;
    return false;
  }
  const Evidence evidence = EvidenceOf(value, use);
  if (evidence <= use.modifier) return false;
  use.modifier = evidence;
  return true;
}

// What reads have too describes the client or the test.
bool IsModifier(const FieldUse& use, bool has_reads) {
  switch (use.modifier) {
    case Evidence::kNone:
      return false;
    case Evidence::kWord:
      return has_reads && !use.is_on_reads && use.values.size() < kTalliesMax;
    case Evidence::kOption:
      return !use.is_on_reads;
    case Evidence::kCertain:
      return true;
  }
  return false;
}

}  // namespace harness
