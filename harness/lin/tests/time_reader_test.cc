#include "harness/lin/calls/time_reader.h"

#include <gtest/gtest.h>

#include <initializer_list>
#include <string>
#include <string_view>

#include "harness/lin/calls/dates.h"

namespace harness {
namespace {

// The last of the times as a number, or the first error.
std::string ReadAll(std::initializer_list<std::string_view> texts) {
  TimeReader reader;
  std::string last;
  for (const std::string_view text : texts) {
    const auto time = reader.Read({Datum::Kind::kText, lin::kNil, text}, {});
    if (!time) return std::string(time.error().Text());
    EXPECT_EQ(reader.Text(*time), text);
    last = std::to_string(*time);
  }
  return last;
}

TEST(TimeReader, AllSpellingsOfAnInstantAreEqual) {
  for (const std::string_view text :
       {"2026-01-31T13:00:05.25Z", "2026-01-31 13:00:05.250000+00:00",
        "2026-01-31 13:00:05,250", "2026-01-31T08:00:05.25-0500",
        "2026-01-31 14:00:05.25 +0100 CET m=+0.001234",
        "2026-01-31 16:00:05.25 +0300 +03", "2026/01/31 13:00:05.25",
        "Sat Jan 31 13:00:05.25 2026", "Sat, 31 Jan 2026 13:00:05.25 GMT",
        "31/Jan/2026:13:00:05.25 +0000", "20260131T130005.25Z",
        "31.01.2026 13:00:05.25", "1/31/2026 1:00:05.25 PM",
        "2026-01-31T14:00:05.25+01:00[Europe/Berlin]", "1769864405.25",
        "1.76986440525e9"}) {
    EXPECT_EQ(ReadAll({text}), "1769864405250000000") << text;
  }
  EXPECT_EQ(FormatInstant(1769864405250000000, true),
            "2026-01-31T13:00:05.25Z");
}

TEST(TimeReader, ReadsTimesSinceTheStartOfARun) {
  for (const std::string_view text :
       {"0:01:02.500000", "1m2.5s", "62500ms", "62.5", "62,5", "6.25e1"}) {
    EXPECT_EQ(ReadAll({text}), "62500000000") << text;
  }
  EXPECT_EQ(ReadAll({"4.2e-05"}), "42000");
}

TEST(TimeReader, RefusesTimesThatItCannotOrder) {
  EXPECT_TRUE(ReadAll({"1.76986E+18"}).contains("spreadsheet"));
  EXPECT_TRUE(ReadAll({"1/31/2026 13:00"}).contains("with seconds"));
  EXPECT_TRUE(ReadAll({"1,500"}).contains("expected a number"));
  EXPECT_TRUE(ReadAll({"23:59:59", "00:00:01"}).contains("midnight"));
  EXPECT_TRUE(ReadAll({"5", "2026-01-31T13:00:05Z"}).contains("another form"));
  EXPECT_TRUE(ReadAll({"02/03/2026 23:59:59", "03/03/2026 00:00:01"})
                  .contains("ambiguous"));
  EXPECT_TRUE(ReadAll({"2026-10-25 02:59:59 CEST", "2026-10-25 02:00:01 CET"})
                  .contains("ambiguous"));
}

}  // namespace
}  // namespace harness
