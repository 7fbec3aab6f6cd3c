#include "harness/lin/record.h"

#include <algorithm>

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

bool IsNo(const Datum& datum, const lin::Values& values) {
  if (datum.kind != Datum::Kind::kValue) {
    return datum.text.empty() || datum.text == "0" || datum.text == "nil" ||
           !TruthOf(datum.text).value_or(true);
  }
  return datum.value == lin::kNil || datum.value == 0 ||
         (lin::Values::IsName(datum.value) &&
          values.NameOf(datum.value) == "false");
}

bool IsAnError(const Datum& datum, const lin::Values& values) {
  return !IsNo(datum, values) && datum.text != "OK" && datum.text != "Ok" &&
         datum.text != "ok";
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
