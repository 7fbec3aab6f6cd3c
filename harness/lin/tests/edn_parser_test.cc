#include "harness/lin/formats/edn_parser.h"

#include <gtest/gtest.h>
// After gtest.
#include <rapidcheck/gtest.h>

#include <string>

#include "harness/lin/formats/json_records.h"

namespace harness {
namespace {

// The value as people see it, or what is wrong.
std::string Read(std::string_view text) {
  lin::Values values;
  const auto value = ParseEdn(text, values);
  return value ? values.Notation(*value) : std::string(value.error().Text());
}

bool AreEqual(std::string_view a, std::string_view b) {
  lin::Values values;
  const auto first = ParseEdn(a, values);
  const auto second = ParseEdn(b, values);
  EXPECT_TRUE(first.has_value()) << a;
  EXPECT_TRUE(second.has_value()) << b;
  return first && second && *first == *second;
}

TEST(EdnParser, NumbersAreEqualByValue) {
  EXPECT_TRUE(AreEqual("5", "+5"));
  EXPECT_TRUE(AreEqual("5", "5N"));
  EXPECT_TRUE(AreEqual("0x10", "16"));
  EXPECT_TRUE(AreEqual("2/4", "1/2"));
  EXPECT_TRUE(AreEqual("4/2", "2"));
  EXPECT_TRUE(AreEqual("1e2", "100.0"));
  EXPECT_TRUE(AreEqual("18446744073709551616", "+18446744073709551616N"));
  EXPECT_FALSE(AreEqual("18446744073709551616", "18446744073709551617"));
  EXPECT_FALSE(AreEqual("5", "5.0"));
  EXPECT_FALSE(AreEqual("5", "\"5\""));
  EXPECT_FALSE(AreEqual("nil", "[]"));
}

TEST(EdnParser, TextsAreDecodedAndCharactersAreNoTexts) {
  EXPECT_TRUE(AreEqual(R"("a\u0062\n")", "\"ab\n\""));
  EXPECT_TRUE(AreEqual(R"("\ud83d\ude00")", "\"\xf0\x9f\x98\x80\""));
  EXPECT_FALSE(AreEqual(R"("a\nb")", R"("anb")"));
  EXPECT_TRUE(AreEqual(R"(\u0061)", R"(\a)"));
  EXPECT_FALSE(AreEqual(R"(\a)", R"("a")"));
}

TEST(EdnParser, CollectionsAreEqualIfTheyHoldTheSame) {
  EXPECT_TRUE(AreEqual("#{1 :a \"b\"}", "#{\"b\", 1, :a}"));
  EXPECT_TRUE(AreEqual("{:a 1 :b {2 3}}", "{:b {2 3}, :a 1}"));
  EXPECT_TRUE(AreEqual("(1 2)", "[1 #_ignored 2 ; and so on\n]"));
  EXPECT_FALSE(AreEqual("[1 2]", "#{1 2}"));
  EXPECT_FALSE(AreEqual("#a [1]", "#b [1]"));
}

TEST(EdnParser, MetadataIsNoPartOfAValue) {
  EXPECT_TRUE(AreEqual("^{:line 1} [1 2]", "[1 2]"));
  EXPECT_TRUE(AreEqual("[^:a ^b 5 #^{:c 1} x]", "[5 x]"));
  EXPECT_EQ(Read("^:a"), "expected a value after '^'");
  EXPECT_EQ(Read("@(1 2)"), "unexpected '@'");
}

TEST(EdnParser, SaysWhatIsWrong) {
  EXPECT_EQ(Read("{:a 1 :a 2}"), "duplicate key in a map");
  EXPECT_EQ(Read("{:a}"), "a map key has no value");
  EXPECT_EQ(Read("#{1 1}"), "duplicate element in a set");
  EXPECT_EQ(Read("[1 2"), "unexpected end of input: missing ']'");
  EXPECT_EQ(Read("[1 2}"), "unexpected '}'");
  EXPECT_EQ(Read("\"a"), "unterminated string");
  EXPECT_EQ(Read(R"("\q")"), "unknown escape sequence '\\q'");
  EXPECT_EQ(Read("1x"), "invalid number '1x'");
  EXPECT_EQ(Read("1 2"), "unexpected characters after the value");
  EXPECT_EQ(Read("#_ 1"), "expected a value");
}

// Values in one another, written as EDN or JSON.
std::string AnyValue(int depth, bool json) {
  const int kind = *rc::gen::inRange(0, depth == 0 ? 5 : 7);
  const auto list = [&](const char* begin, const char* end, bool map) {
    std::string text = begin;
    const int count = *rc::gen::inRange(0, 4);
    for (int i = 0; i < count; ++i) {
      if (i > 0) text += json ? ", " : " ";
      if (map) text += "\"k" + std::to_string(i) + (json ? "\": " : "\" ");
      text += AnyValue(depth - 1, json);
    }
    return text + end;
  };
  switch (kind) {
    case 0:
      return json ? "null" : "nil";
    case 1:
      return *rc::gen::element<std::string>("true", "false");
    case 2:
      return std::to_string(*rc::gen::arbitrary<int64_t>());
    case 3:
      return std::to_string(*rc::gen::inRange(-9, 9)) + ".5";
    case 4:
      return *rc::gen::element<std::string>("\"\"", R"("a\"\\\n\u00e9")",
                                            "\"5\"", "\"nil\"");
    case 5:
      return list("[", "]", false);
    default:
      return list("{", "}", true);
  }
}

RC_GTEST_PROP(EdnParser, ReadsWhatItsNotationSays, ()) {
  lin::Values values;
  const std::string text = AnyValue(3, /*json=*/false);
  const auto value = ParseEdn(text, values);
  RC_ASSERT(value.has_value());
  const auto json = ParseJson(AnyValue(3, /*json=*/true), values);
  RC_ASSERT(json.has_value());
  for (const lin::Value one : {*value, *json}) {
    // Texts that look like words have no quotes.
    const std::string notation = values.Notation(one);
    const auto again = ParseEdn(notation, values);
    RC_ASSERT(again.has_value());
    RC_ASSERT(values.Notation(*again) == notation);
  }
}

}  // namespace
}  // namespace harness
