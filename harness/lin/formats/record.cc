#include "harness/lin/formats/record.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

namespace harness {

std::optional<bool> TruthOf(std::string_view word) {
  for (const std::string_view yes : {"true", "True", "TRUE"}) {
    if (word == yes) return true;
  }
  for (const std::string_view no : {"false", "False", "FALSE"}) {
    if (word == no) return false;
  }
  return std::nullopt;
}

Datum Datum::From(const lin::Values& values, lin::Value value) {
  if (!lin::Values::IsName(value)) return Of(value);
  const std::string_view name = values.NameOf(value);
  if (values.IsText(value)) return {Kind::kText, lin::kNil, name};
  return name.starts_with(':') ? Datum{Kind::kWord, lin::kNil, name}
                               : Of(value);
}

raft::Result<void> NameVectorFields(const lin::Values& values,
                                    lin::Value vector,
                                    std::vector<Field>& fields) {
  constexpr auto kNames = std::to_array<std::string_view>(
      {"process", "type", "f", "value", "error"});
  std::vector<lin::Value> elements;
  if (lin::Values::IsList(vector)) elements = values.Elements(vector);
  for (size_t i = 0; i < std::min(elements.size(), kNames.size()); ++i) {
    fields.push_back({kNames[i], Datum::From(values, elements[i])});
  }
  const std::string_view type = fields.size() > 1 ? fields[1].datum.Word() : "";
  const size_t size_max = type == "fail" || type == "info" ? 5 : 4;
  if (elements.size() >= 3 && elements.size() <= size_max) return {};
  return Bad("expected an event such as [process type function value]");
}

std::string TooDeepText(int depth_max) {
  return fmt::format("more than {} levels of nesting; raise --max-depth",
                     depth_max);
}

bool IsBlank(const Datum& datum) {
  return datum.is_nil() ||
         (datum.kind == Datum::Kind::kText && datum.text.empty());
}

std::string_view NameThatComesTwice(const std::vector<Field>& fields) {
  constexpr size_t kFew = 24;
  if (fields.size() <= kFew) {
    for (size_t i = 1; i < fields.size(); ++i) {
      for (size_t j = 0; j < i; ++j) {
        if (fields[i].name.size() == fields[j].name.size() &&
            fields[i].name == fields[j].name) {
          return fields[i].name;
        }
      }
    }
    return {};
  }
  std::vector<std::string_view> names;
  names.reserve(fields.size());
  for (const Field& field : fields) names.push_back(field.name);
  std::sort(names.begin(), names.end());
  const auto twice = std::adjacent_find(names.begin(), names.end());
  return twice == names.end() ? std::string_view() : *twice;
}

}  // namespace harness
