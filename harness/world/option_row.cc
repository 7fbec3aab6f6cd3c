#include "harness/world/option_row.h"

#include <charconv>
#include <memory>

namespace harness {

Random KeyedRandom(uint64_t seed, std::string_view name) {
  for (const char letter : name)
    seed = (seed ^ static_cast<uint8_t>(letter)) * 0x100000001b3;  // FNV-1a.
  return Random(Random(seed).Next());
}

OptionValue OptionValue::Range(uint64_t first, uint64_t last, uint64_t weight) {
  OptionValue value(first, weight);
  value.last = last;
  return value;
}

std::string OptionValue::Text() const {
  return name.empty() ? std::to_string(number) : std::string(name);
}

uint64_t OptionSpec::Draw(uint64_t seed, unsigned kind) const {
  if (standard && kDefaults.IsDrawn(seed)) return *standard;
  const auto drawn = std::ranges::find_if(combined, [&](const auto& one) {
    return (one.first.among & kind) != 0 && one.first.IsDrawn(seed);
  });
  const auto& choices = drawn == combined.end() ? values : drawn->second;
  uint64_t total = 0;
  for (const OptionValue& value : choices) total += value.weight;
  Random random = KeyedRandom(seed, name);
  auto value = choices.begin();
  for (uint64_t draw = random.Below(total); draw >= value->weight; ++value)
    draw -= value->weight;
  const uint64_t count = value->last - value->number + 1;
  return count == 0 ? random.Next() : value->number + random.Below(count);
}

std::string OptionSpec::TextOf(uint64_t number) const {
  const auto value = std::ranges::find(values, number, &OptionValue::number);
  return value == values.end() ? std::to_string(number) : value->Text();
}

uint64_t OptionSpec::NumberOf(std::string_view text) const {
  const auto value = std::ranges::find(values, text, &OptionValue::name);
  uint64_t number = value == values.end() ? 0 : value->number;
  std::from_chars(std::to_address(text.begin()), std::to_address(text.end()),
                  number);
  return number;
}

}  // namespace harness
