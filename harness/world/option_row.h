// OptionRow: all that the harness knows about one option of a simulated
// cluster. docs/contributing/README.md has the recipe for a new one.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "harness/world/random.h"

namespace harness {

// The kinds of runs, as bits. Whole servers have three.
namespace runs {
inline constexpr unsigned kCore = 1;
inline constexpr unsigned kNode = 2;
inline constexpr unsigned kSubject = 4;
inline constexpr unsigned kFaults = 8;
inline constexpr unsigned kLoad = 16;
inline constexpr unsigned kSoak = 32;
inline constexpr unsigned kServers = kFaults | kLoad | kSoak;
inline constexpr unsigned kAll = kCore | kNode | kSubject | kServers;
}  // namespace runs

// The value of a per-node option that is on everywhere. Bit n - 1 is node n.
inline constexpr uint64_t kAllNodes = (1U << 9U) - 1;

// The draws under one name in the run with `seed`. Other names do not move
// them.
Random KeyedRandom(uint64_t seed, std::string_view name);

struct OptionValue {
  // NOLINTNEXTLINE(google-explicit-constructor): tables list plain numbers.
  OptionValue(uint64_t number, uint64_t weight = 1, std::string_view name = {})
      : number(number), weight(weight), name(name) {}
  // Stands for each number of a range, which is shorter than 2^32 or has all.
  static OptionValue Range(uint64_t first, uint64_t last, uint64_t weight = 1);
  std::string Text() const;

  uint64_t number;
  uint64_t weight;        // With 0, no run draws it.
  std::string_view name;  // Empty: the number is its name.
  uint64_t last = number;
};

// Some runs, in which several options have values that work only together.
struct Combination {
  std::string_view name;
  uint64_t one_in = 1;
  unsigned among = runs::kAll;

  bool IsDrawn(uint64_t seed) const {
    return KeyedRandom(seed, name).Below(one_in) == 0;
  }
};

// In these runs, each option has the default of the code under test.
inline constexpr Combination kDefaults = {"defaults", 16};

// The size of a user's workload with which a small limit grows.
enum class Scale : uint8_t {
  kNone,
  kCommands,
  kResults,
  kSnapshots,
  kSnapshotCost,
};

// The part of a row that is the same in all tables.
struct OptionSpec {
  std::string_view name;
  // What runs draw. Outside a Setup, a trace that omits the option has the
  // first, and the minimizer moves towards it.
  std::vector<OptionValue> values;
  std::string_view help;
  // Unless `most` is 0, --set also takes any number of this range.
  uint64_t least = 0;
  uint64_t most = 0;
  bool is_per_node = false;
  unsigned backends = runs::kAll;
  std::string_view library_field = {};    // Such as `Config::pre_vote`.
  std::optional<uint64_t> standard = {};  // Its value under kDefaults.
  Scale scale = Scale::kNone;
  // The first combination that is drawn replaces `values`.
  std::vector<std::pair<Combination, std::vector<OptionValue>>> combined = {};

  // Its value in the run with `seed`, which is of this kind.
  uint64_t Draw(uint64_t seed, unsigned kind) const;
  // A value's name, or else its digits.
  std::string TextOf(uint64_t number) const;
  uint64_t NumberOf(std::string_view text) const;
};

// An option that is a member of `Settings`, and may set a field of `Library`.
template <typename Settings, typename Library = std::nullptr_t>
struct OptionRow : OptionSpec {
  using Member = uint64_t Settings::*;
  using Setter = void (*)(Library&, uint64_t);
  struct Field {  // See LIBRARY_FIELD.
    std::string_view name;
    Setter set = nullptr;
    uint64_t standard = 0;
  };

  OptionRow(std::string_view name, Member member,
            std::vector<OptionValue> values, std::string_view help)
      : OptionSpec{name, std::move(values), help}, member(member) {}

  OptionRow&& Takes(uint64_t first, uint64_t last) && {
    least = first;
    most = last;
    return std::move(*this);
  }
  OptionRow&& PerNode() && {
    is_per_node = true;
    return std::move(*this).Takes(0, kAllNodes);
  }
  OptionRow&& For(unsigned kinds) && {
    backends = kinds;
    return std::move(*this);
  }
  OptionRow&& With(Combination runs, std::vector<OptionValue> others) && {
    combined.emplace_back(runs, std::move(others));
    return std::move(*this);
  }
  OptionRow&& Default(uint64_t value) && {
    standard = value;
    return std::move(*this);
  }
  // For a field of another type or unit. It gets no default.
  OptionRow&& Sets(std::string_view field, Setter setter) && {
    library_field = field;
    set = setter;
    return std::move(*this);
  }
  OptionRow&& Sets(const Field& field) && {
    standard = is_per_node ? kAllNodes * field.standard : field.standard;
    return std::move(*this).Sets(field.name, field.set);
  }
  OptionRow&& ScalesWith(Scale size) && {
    scale = size;
    return std::move(*this);
  }
  // A variation of a cluster takes both options from the same draw.
  OptionRow&& Follows(Member other) && {
    leader = other;
    return std::move(*this);
  }
  // Without `condition`, it has no effect, and runs leave it at 0.
  OptionRow&& Needs(std::string_view text,
                    bool (*condition)(const Settings&)) && {
    needs = text;
    has_effect = condition;
    return std::move(*this);
  }

  Member member;
  Setter set = nullptr;
  Member leader = nullptr;
  std::string_view needs;
  bool (*has_effect)(const Settings&) = [](const Settings&) { return true; };
};

// The argument of OptionRow::Sets for a number, a flag or an enumeration, with
// the library's own default. The table's type `LibraryOptions` has the field.
#define LIBRARY_FIELD(field)                                      \
  {#field,                                                        \
   [](LibraryOptions& options, uint64_t value) {                  \
     options.field = static_cast<decltype(options.field)>(value); \
   },                                                             \
   static_cast<uint64_t>(LibraryOptions().field)}

// Gives each row its value in `named`, or else its first.
template <typename Row, typename Settings>
void ReadOptions(const std::vector<Row>& rows,
                 std::span<const std::pair<std::string, std::string>> named,
                 Settings& settings) {
  for (const Row& row : rows) settings.*row.member = row.values.front().number;
  for (const auto& [name, text] : named) {
    const auto row = std::ranges::find(rows, name, &Row::name);
    if (row != rows.end()) settings.*row->member = row->NumberOf(text);
  }
}

}  // namespace harness
