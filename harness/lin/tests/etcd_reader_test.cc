#include "harness/lin/calls/etcd_reader.h"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <string>

#include "harness/lin/calls/etcd_order.h"
#include "harness/lin/tests/testing.h"
#include "invariants/linearizability/check.h"

namespace harness {
namespace {

// One operation of `client-1/operations.json`.
std::string Line(int call, const std::string& input,
                 const std::string& output) {
  return fmt::format(
      R"({{"ClientId":1,"Input":{{{}}},"Call":{},"Output":{{{}}},"Return":{}}})"
      "\n",
      input, call, output, call + 5);
}

std::string Put(int call, const std::string& key, const std::string& value,
                const std::string& output) {
  return Line(call,
              fmt::format(R"("Type":"txn","Txn":{{"Conditions":null,)"
                          R"("OperationsOnSuccess":[{{"Type":"put-operation",)"
                          R"("Put":{{"Key":"{}","Value":{{"Value":"{}"}}}}}}],)"
                          R"("OperationsOnFailure":null}})",
                          key, value),
              output);
}

std::string Done(int revision) {
  return fmt::format(R"("Txn":{{"Failure":false,"Results":[{{"KVs":null}}]}},)"
                     R"("Revision":{},"Error":"")",
                     revision);
}

std::string Get(int call, const std::string& range, const std::string& found,
                int revision) {
  return Line(call, R"("Type":"range","Range":{)" + range + "}",
              fmt::format(R"("Range":{{{}}},"Revision":{},"Error":"")", found,
                          revision));
}

lin::Verdict Verdict(const std::string& text) {
  auto loaded = ParseHistory("f", text);
  EXPECT_TRUE(loaded.has_value()) << loaded.error().Text();
  const lin::Model& model = *lin::FindModel(loaded->model);
  return lin::Check(loaded->history, model, {}).verdict;
}

TEST(EtcdReader, OneStoreHasOneRevision) {
  const std::string puts =
      Put(0, "a", "x", Done(2)) + Put(10, "b", "y", Done(3));
  const std::string seen =
      R"("KVs":[{"Key":"a","Value":{"Value":"x"},"ModRevision":2}],"Count":2)";
  const std::string range = R"("Start":"a","End":"c","Limit":1)";
  EXPECT_EQ(Verdict(puts + Get(20, range, seen, 3)),
            lin::Verdict::kLinearizable);
  EXPECT_EQ(Verdict(puts + Get(20, range, seen, 4)), lin::Verdict::kNot);
  EXPECT_EQ(Verdict(puts + Get(20, R"("Start":"a","End":"c")", seen, 3)),
            lin::Verdict::kNot);
}

TEST(EtcdReader, OfAnOlderRevisionOnlyThatOfTheHeaderCounts) {
  EXPECT_EQ(Verdict(Put(0, "a", "x", Done(2)) + Put(10, "a", "y", Done(3)) +
                    Get(20, R"("Start":"a","End":"","Revision":2)",
                        R"("KVs":null,"Count":7)", 3)),
            lin::Verdict::kLinearizable);
}

TEST(EtcdReader, AnErrorLeavesAWriteOpenForEver) {
  const std::string lost = Put(0, "a", "x", R"("Error":"timeout")");
  const auto seen = [](int revision) {
    return fmt::format(
        R"("KVs":[{{"Key":"a","Value":{{"Value":"x"}},"ModRevision":{}}}],)"
        R"("Count":1)",
        revision);
  };
  const std::string range = R"("Start":"a","End":"")";
  auto loaded = ParseHistory(
      "f", lost + Put(10, "a", "y", Done(2)) + Get(20, range, seen(3), 3) +
               Line(30, R"("Type":"range","Range":{"Start":"a"})",
                    R"("Error":"no")"));
  ASSERT_TRUE(loaded.has_value()) << loaded.error().Text();
  lin::History& history = loaded->history;
  EXPECT_EQ(history.operations[0].returned_at, lin::kNever);
  const lin::Model& model = *lin::FindModel("etcd");
  const auto order = OrderByRevision(history, model);
  EXPECT_EQ(lin::Check(history, model, {}, order).parts[0].engine, "hint");
  EXPECT_EQ(order[1], 0u);  // After the other write.
}

TEST(EtcdReader, NamesWhatItDoesNotKnow) {
  EXPECT_EQ(Told(Line(0, R"("Type":"snapshot","Txn":null,"Compact":{})",
                      R"("Revision":1)")),
            "f:1: unsupported request type 'snapshot'");
  const std::string old =
      Told(Line(0,
                R"("Type":"txn","Txn":{"OperationsOnSuccess":[{"Type":"put",)"
                R"("Key":"a"}]})",
                Done(2)));
  EXPECT_NE(old.find("unsupported etcd report format"), std::string::npos)
      << old;
}

TEST(EtcdReader, KeysGoWithLeasesOfAnyNumber) {
  for (const std::string id : {"77", "7587869000000000001", "-5"}) {
    const std::string lease = R"("LeaseID":)" + id;
    const auto revoke = [&](int call, const std::string& revision) {
      return Line(call, R"("Type":"leaseRevoke","LeaseRevoke":{)" + lease + "}",
                  R"("Revision":)" + revision);
    };
    std::string leased = Put(10, "a", "x", Done(2));
    leased.insert(leased.find(R"("Key")"), lease + ",");
    leased += Line(0, R"("Type":"leaseGrant","LeaseGrant":{)" + lease + "}",
                   R"("Revision":1)");
    EXPECT_EQ(Verdict(revoke(20, "3") + leased), lin::Verdict::kLinearizable);
    EXPECT_EQ(Verdict(revoke(20, "2") + leased), lin::Verdict::kNot) << id;
  }
}

}  // namespace
}  // namespace harness
