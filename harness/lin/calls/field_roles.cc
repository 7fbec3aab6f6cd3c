#include "harness/lin/calls/field_roles.h"

#include <algorithm>
#include <array>
#include <string>
#include <vector>

#include "harness/lin/calls/outcomes.h"

namespace harness {
namespace {

// Lists of words, between spaces.
struct RoleNames {
  Role role;
  std::string_view option;  // Its name in --fields.
  std::string_view names;
  std::string_view weak_names = {};
};

constexpr auto kRoleNames = std::to_array<RoleNames>({
    {Role::kProcess, "process", " process proc client thread worker ",
     " p pid tid cid session actor goroutine "},
    {Role::kType, "type", " type status outcome event phase ",
     " kind eventtype "},
    {Role::kFunction, "f", " f op operation function method action ",
     " fn func cmd command verb optype opname operationtype "},
    {Role::kKey, "key", " key k "},
    {Role::kValue, "value", " value val v input request args arg argument ",
     " data req params arg1 inputvalue delta amount element item "},
    {Role::kExpected, "expected", " expected old oldvalue from ",
     " expect expectedvalue "},
    {Role::kNew, "new", " new newvalue to "},
    {Role::kSecond, "second", " arg2 "},
    {Role::kOutput, "output",
     " output out result ret retval returnvalue response reply ",
     " res resp outputvalue resultvalue readvalue returnedvalue acquired "},
    {Role::kPrevious, "previous", " previous prev previousvalue prevvalue "},
    {Role::kExists, "exists", " exists found "},
    {Role::kDone, "ok", " ok success swapped ", " succeeded "},
    {Role::kUnknown, "unknown", " unknown timeout timedout "},
    {Role::kError, "error", " error err errormessage errmsg errormsg ",
     " exception "},
    {Role::kVersion, "version", " version ver "},
    {Role::kExpectedVersion, "expected-version", " expectedversion ifversion "},
    {Role::kNewVersion, "new-version", ""},
    {Role::kTime, "time", "", " t "},
    {Role::kCalled, "call", " call called invoke start begin ",
     " invoked invocation inv started begun sent issued t0 "},
    {Role::kReturned, "return", " return returned complete end finish ",
     " completed completion ended finished stop received recv t1 "},
    {Role::kId, "id", " id opid requestid reqid callid operationid "},
});

// With a word for time, as in `response_time`.
constexpr std::string_view kCallWords = " request req send issue submit ";
constexpr std::string_view kReturnWords =
    " response resp reply ret res done ack receive ok ";

constexpr std::string_view kTimeWords =
    " ns us ms s nanos nano micros millis sec secs seconds nanoseconds "
    "microseconds milliseconds at time ts timestamp unix ";

constexpr std::string_view kVersionWords = " version ver revision rev etag ";
constexpr std::string_view kResultWords =
    " result results res ret retval rv rc return returned returns response "
    "resp reply answer output out outcome status state code http ok success "
    "succeeded "
    "successful applied ack acked acknowledged committed failed failure fail "
    "error errors err errno exception exc timeout timed timedout aborted "
    "rejected refused reason prev previous deleted existed exists found "
    "inserted added removed created swapped granted acquired locked expected "
    "unknown ";
// As a part of a name, these often mean something else.
constexpr std::string_view kResultNames =
    " actual observed seen got before after valuebefore valueafter prior was "
    "replaced current hit present won written done affected rowsaffected nx xx "
    "ifmatch ifnonematch ifabsent existed deleted removed inserted added "
    "rev revision modrevision expectedrevision etag ";
constexpr std::string_view kMetadataWords =
    " node host server replica shard peer endpoint addr address port region "
    "index idx id uuid seq sequence latency duration elapsed took rtt attempt "
    "attempts retry retries term leader run seed trace span line row column "
    "client process thread worker size bytes len length test workload api "
    "schema format protocol app tag label note comment debug level lvl "
    "severity "
    "cached redirected forwarded retried fault faults nemesis ";

// Participles that describe a test's conditions, and no operation's result.
constexpr std::string_view kScenarioWords =
    " partitioned isolated crashed restarted paused delayed degraded skewed "
    "injected batched pipelined compressed encrypted sharded sampled traced ";

// These never put a failure in doubt. A name matches whole, apart from a unit,
// `id` and kAffixes.
constexpr std::string_view kExemptNames =
    " node host server replica member shard partition peer endpoint target "
    "addr address ip port region zone dc index idx uuid seq sequence latency "
    "duration elapsed took rtt attempt attempts try tries retry retries "
    "retried term raftterm epoch leader role run seed trace span line row "
    "column conn connection size bytes len length test scenario workload "
    "cached redirected forwarded fault faults nemesis final hops experiment "
    "coordinator servedby currentterm logindex commitindex appliedindex "
    "name count num hostname lat retrycount attemptcount leadernode leaderterm "
    "targetnode instance pod url session tid ballot round view redirects ";
constexpr std::string_view kAffixes =
    " n no num number name addr address ip port index idx ";

// In small letters; `clientId`, `client_id` and `client-id` are two words.
std::vector<std::string> WordsOf(std::string_view name) {
  std::vector<std::string> words;
  bool begins = true;
  bool was_capital = false;
  for (const char c : name) {
    const bool is_capital = c >= 'A' && c <= 'Z';
    begins |= is_capital && !was_capital;
    was_capital = is_capital;
    if (std::string_view("_- .()[]?@").contains(c)) {
      begins = true;
      continue;
    }
    if (begins) words.emplace_back();
    begins = false;
    words.back() += is_capital ? static_cast<char>(c - 'A' + 'a') : c;
  }
  return words;
}

void FindRole(std::string_view word, FieldName& field) {
  for (const RoleNames& known : kRoleNames) {
    field.is_weak = ListHas(known.weak_names, word);
    if (!field.is_weak && !ListHas(known.names, word)) continue;
    field.role = known.role;
    return;
  }
}

std::string_view UnitOf(std::string_view word) {
  if (word == "ns" || word.starts_with("nano")) return "ns";
  if (word == "us" || word.starts_with("micro")) return "us";
  if (word == "ms" || word.starts_with("milli")) return "ms";
  return word == "s" || word.starts_with("sec") ? "s" : "";
}

FieldName DescribeName(std::string_view name) {
  FieldName field;
  std::string whole;
  std::string telling;  // Without words for time,
  bool has_time = false;
  bool has_id = false;  // and without `id`.
  std::string previous;
  std::string stem;  // Also without kAffixes.
  for (const std::string& word : WordsOf(name)) {
    // The last word says what the field is, unless that is just some code.
    field.may_be_setting =
        !whole.empty() && (previous == "on" || !ListHas(kResultWords, word) ||
                           (word == "code" && !field.suggests_result));
    previous = word;
    whole += word;
    if (ListHas(kTimeWords, word)) {
      has_time = true;
      if (field.unit.empty()) field.unit = UnitOf(word);
    } else if (word == "id") {
      has_id = true;
    } else {
      telling += word;
      if (!ListHas(kAffixes, word)) stem += word;
    }
    field.suggests_version |= ListHas(kVersionWords, word);
    field.suggests_result |= ListHas(kResultWords, word);
    field.is_metadata |= ListHas(kMetadataWords, word);
    field.is_code |=
        ListHas(" code status statuscode http grpc rc errno ", word);
    field.is_past |= ListHas(" did was got held had ", word) ||
                     (word.ends_with("ed") && !word.ends_with("abled") &&
                      !word.ends_with("eed") && !ListHas(kScenarioWords, word));
    field.is_negative |= SuggestsFailure(word) || ListHas(" timed exc ", word);
  }
  field.is_metadata = (field.is_metadata || has_time) &&
                      !name.contains("err") && !name.contains("Err");
  field.is_exempt = telling.empty() || ListHas(kExemptNames, telling) ||
                    ListHas(kExemptNames, stem);
  const std::string verb = whole.substr(whole.starts_with("is") ? 2 : 0);
  field.is_success = FindOutcome(verb) == OutcomeWord::kOk ||
                     ListHas(" written saved persisted ", verb);
  field.has_time_word = has_time;
  field.names_result = ListHas(kResultNames, whole);
  field.has_result_word = field.suggests_result;
  field.suggests_version &= !field.is_metadata;
  field.suggests_result =
      field.suggests_version || (field.suggests_result && !field.is_metadata);
  field.is_request =
      ListHas(" input request req args arg argument params data ", whole);
  FindRole(whole, field);
  field.may_be_key =
      (field.role == Role::kNone && !field.is_exempt && !has_time) ||
      ListHas(
          " addr address shard partition row column index idx id uuid "
          "name target ",
          whole);
  if (field.role != Role::kNone) return field;
  if (telling.empty() && has_time && !has_id) {
    field.role = Role::kTime;
  } else if (has_time && !has_id) {
    FindRole(telling, field);
    if (field.role == Role::kCalled || field.role == Role::kReturned) {
      return field;
    }
    field.is_weak = true;
    field.role = ListHas(kCallWords, telling)     ? Role::kCalled
                 : ListHas(kReturnWords, telling) ? Role::kReturned
                                                  : Role::kNone;
  } else if (has_id && !has_time) {
    // `client_id` is a client, `start_id` no time.
    FindRole(telling, field);
    if (field.role != Role::kProcess) field.role = Role::kNone;
  }
  return field;
}

Role RoleOfOption(std::string_view option) {
  const auto known = std::ranges::find(kRoleNames, option, &RoleNames::option);
  return known != kRoleNames.end() ? known->role : RoleOf(option);
}

}  // namespace

Role RoleOf(std::string_view name) { return DescribeName(name).role; }

FieldName DescribeField(std::string_view name, const Rules& rules) {
  if (rules.Ignores(name)) return {.is_ignored = true};
  if (rules.ok_if.contains(name)) return {.is_code = true};
  FieldName field = DescribeName(name);
  const Role guessed = field.role;
  for (const auto& [option, given] : rules.fields) {
    const Role role = RoleOfOption(option);
    if (given == name) {
      field.role = role;
      field.is_weak = false;
      return field;
    }
    if (role != guessed) continue;
    // The given field wins. The others of an outcome still count, and so do the
    // objects that may contain it.
    field.is_weak = true;
    const bool stays = role == Role::kOutput || role == Role::kError ||
                       role == Role::kType || field.is_request;
    if (!stays) field.role = Role::kNone;
  }
  return field;
}

std::span<const std::string_view> FieldOptionNames() {
  static constexpr auto kOptionNames = [] {
    std::array<std::string_view, kRoleNames.size()> names;
    std::ranges::transform(kRoleNames, names.begin(), &RoleNames::option);
    return names;
  }();
  return kOptionNames;
}

}  // namespace harness
