#include "harness/lin/formats/json_records.h"

#include <gtest/gtest.h>
// After gtest.
#include <rapidcheck/gtest.h>

#include <string>
#include <vector>

namespace harness {
namespace {

std::string AnyValue(int depth) {
  const int kind = *rc::gen::inRange(0, depth == 0 ? 5 : 7);
  if (kind < 5) {
    return *rc::gen::element<std::string>(
        "null", "true", "false", "0", "-0", "-17", "5.0", "5e0", "1E2",
        "999999999999999999", "1000000000000000000", "2305843009213693952",
        "18446744073709551616", "\"\"", "\"a b\"", R"("\u0061 b")", "\"5\"",
        "\"caf\xc3\xa9\"", "[]", "{}", "[ 1 , 2 ]");
  }
  std::string text = kind == 5 ? "[" : "{";
  const int count = *rc::gen::inRange(0, 4);
  for (int i = 0; i < count; ++i) {
    if (i > 0) text += ",";
    if (kind == 6)
      text += "\"k" + std::to_string(*rc::gen::inRange(0, 9)) + "\":";
    text += AnyValue(depth - 1);
  }
  return text + (kind == 5 ? "]" : "}");
}

// The only field of the only record; nothing if it is refused.
std::optional<lin::Value> FieldOf(const std::string& text,
                                  lin::Values& values) {
  JsonRecords records(text, values);
  Record record;
  const auto read = records.Next(record);
  if (!read || !*read || record.fields.size() != 1) return std::nullopt;
  return record.fields[0].datum.In(values);
}

RC_GTEST_PROP(JsonRecords, AFieldHasTheValueOfItsText, ()) {
  const std::string value = AnyValue(3);
  lin::Values values;
  const auto field = FieldOf("{\"v\":" + value + "}", values);
  const auto escaped = FieldOf("{\"\\u0076\":" + value + "}", values);
  RC_ASSERT(field == escaped);
  const auto whole = ParseJson(value, values);
  RC_ASSERT(whole.has_value() == field.has_value());
  if (field) RC_ASSERT(*whole == *field);
}

TEST(JsonRecords, ReadsArraysAndObjectsOneAfterTheOther) {
  for (const std::string text :
       {R"([{"a":1},{"a":2}])", "{\"a\":1}\n\n {\"a\":2}",
        R"({"a":1}{"a":2})"}) {
    lin::Values values;
    JsonRecords records(text, values);
    Record record;
    for (lin::Value i = 1; i <= 2; ++i) {
      ASSERT_TRUE(records.Next(record).value_or(false)) << text;
      EXPECT_EQ(record.Find("a")->value, i);
    }
    const auto end = records.Next(record);
    EXPECT_TRUE(end.has_value() && !*end) << text;
  }
}

TEST(JsonRecords, SaysWhatIsWrongAndOnWhichLine) {
  for (const auto& [text, line] : std::vector<std::pair<std::string, size_t>>{
           {"[{\"a\":1}\n{\"a\":2}]", 2},
           {"[{\"a\":1},\n", 1},
           {"{\"a\":\n1,}", 2},
           {"[{}]\n 5", 2}}) {
    lin::Values values;
    JsonRecords records(text, values);
    Record record;
    auto read = records.Next(record);
    while (read && *read) read = records.Next(record);
    EXPECT_FALSE(read.has_value()) << text;
    EXPECT_EQ(records.line(), line) << text;
  }
}

}  // namespace
}  // namespace harness
