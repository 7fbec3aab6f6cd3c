// The rules that are the same for all formats.
#include "harness/lin/operations/assemble.h"

#include <gtest/gtest.h>

#include <string>

#include "harness/lin/tests/testing.h"

namespace harness {
namespace {

// `0 :invoke :write 3` and so on, each on a line.
std::string Log(std::initializer_list<const char*> events) {
  std::string log;
  for (const char* event : events) log += std::string(event) + "\n";
  return log;
}

TEST(Rules, NilIsTheInitialValueUnlessThatIsAnother) {
  const std::string log = Log({"0 :invoke :read nil", "0 :ok :read nil",
                               "0 :invoke :read nil", "0 :ok :read 0"});
  EXPECT_EQ(Told(log), "register; read -> nil; read -> 0");
  const auto loaded = ParseHistory("f", log, {.initial = "0"});
  ASSERT_TRUE(loaded.has_value()) << loaded.error().Text();
  EXPECT_NE(loaded->history.operations[0].result, lin::kNil);
  EXPECT_EQ(loaded->history.operations[1].result, lin::kNil);
  EXPECT_EQ(Told(log, {.initial = "0"}), "register; read -> nil; read -> 0");
  EXPECT_EQ(Told(log, {.nil_says_nothing = true}), "register; read -> 0");
}

TEST(Rules, ADeletionDoesNotBringBackAnotherInitialValue) {
  EXPECT_EQ(Told(Log({"0 :invoke :delete nil", "0 :ok :delete nil"}),
                 {.initial = "0"}),
            "register; write nil");
}

TEST(Rules, AnEmptyTextOfATableIsTheInitialValue) {
  const std::string table = "start,end,op,key,value\n1,2,get,a,\n3,4,put,a,0\n";
  EXPECT_EQ(Told(table), "kv; a: read -> nil; a: write \"0\"");
  EXPECT_EQ(Told(table, {.initial = "0"}),
            "kv; a: read -> \"\"; a: write \"0\"");
}

TEST(Rules, AFailedCompareAndSetSaysNothingUnlessAskedTo) {
  const std::string log = Log({"1 :invoke :cas [1 2]", "1 :fail :cas [1 2]"});
  EXPECT_EQ(Told(log), "register");
  EXPECT_EQ(Told(log, {.failed_cas_differs = true}),
            "register; compare-and-set 1 2 !");
}

TEST(Rules, AReadWithoutAValueSaysNothing) {
  EXPECT_EQ(Told("{:process 0 :type :invoke :f :read}"
                 "{:process 0 :type :ok :f :read}"),
            "register");
}

TEST(Rules, PairsHaveKeysIfAllOfThemAreOne) {
  EXPECT_EQ(Told(Log({"0 :invoke :write [8 3]", "0 :ok :write [8 3]",
                      "1 :invoke :cas [8 [3 5]]", "1 :ok :cas [8 [3 5]]",
                      "1 :invoke :cas [8 5 6]", "1 :ok :cas [8 5 6]",
                      "2 :invoke :read [8 nil]", "2 :ok :read [8 3]"})),
            "kv; 8: write 3; 8: compare-and-set 3 5; 8: compare-and-set 5 6; "
            "8: read -> 3");
  const std::string log = Log({"0 :invoke :write [8 3]", "0 :ok :write [8 3]",
                               "2 :invoke :read nil", "2 :ok :read [8 3]"});
  EXPECT_EQ(Told(log), "register; write [8 3]; read -> [8 3]");
  EXPECT_EQ(Told(log, {.independent = true}), "kv; 8: write 3; 8: read -> 3");
  EXPECT_EQ(Told(Log({"0 :invoke :write [8 3]"}), {.independent = false}),
            "register; write [8 3] ?");
  EXPECT_EQ(Told("{:process 0 :type :invoke :f :write :value "
                 "#jepsen.independent.Tuple [8 3]}"
                 "{:process 1 :type :invoke :f :write :value 5}"),
            "kv; 8: write 3 ?; write 5 ?");
}

TEST(Rules, PairsInPairsHaveVersionsIfTheirCallersKnewNone) {
  const std::string log =
      Log({"0 :invoke :write [0 [nil 3]]", "0 :ok :write [0 [1 3]]",
           "0 :invoke :cas [0 [nil [3 4]]]", "0 :ok :cas [0 [2 [3 4]]]",
           "1 :invoke :read [0 [nil nil]]", "1 :ok :read [0 [2 4]]"});
  EXPECT_EQ(Told(log),
            "versioned-register; 0: write 3 -> 1; 0: compare-and-set 3 4 -> 2; "
            "0: read -> [2 4]");
  // Nobody was told one.
  EXPECT_EQ(Told(Log({"0 :invoke :write [nil 3]", "0 :info :write [nil 3]",
                      "1 :invoke :read [nil nil]", "1 :ok :read [nil nil]"}),
                 {.model = "versioned-register"}),
            "versioned-register; write 3 ?; read -> [? nil]");
}

TEST(Rules, TransactionsAreWhatTheyDoAloneOrOneStep) {
  EXPECT_EQ(
      Told(Log({"0 :invoke :txn [[:w :x 1]]", "0 :ok :txn [[:w :x 1]]",
                "0 :invoke :txn [[:r :x nil]]", "0 :ok :txn [[:r :x 1]]"})),
      "kv; :x: write 1; :x: read -> 1");
  EXPECT_EQ(
      Told(Log({"0 :invoke :txn [[:append 1 5]]", "0 :ok :txn [[:append 1 5]]",
                "0 :invoke :txn [[:r 1 nil]]", "0 :ok :txn [[:r 1 [5]]]"})),
      "list; 1: append [5]; 1: read -> [5]");
  const auto loaded = ParseHistory(
      "f", Log({"0 :invoke :txn [[:w :x 1] [:r :y nil]]",
                "0 :ok :txn [[:w :x 1] [:r :y 2]]",
                "1 :invoke :txn [[:r :x nil]]", "1 :info :txn :timeout"}));
  ASSERT_TRUE(loaded.has_value()) << loaded.error().Text();
  EXPECT_EQ(loaded->model, "multi-register");
  EXPECT_EQ(loaded->history.operations.size(), 1u);
  EXPECT_EQ(loaded->left_out.silent, 1u);
}

TEST(Rules, OtherObjectsAreKnownByWhatWasCalled) {
  EXPECT_EQ(Told(Log({"0 :invoke :enqueue 6", "0 :ok :enqueue 6",
                      "1 :invoke :drain nil", "1 :ok :drain [6 7]"})),
            "queue; enqueue 6; dequeue 0 -> 6; dequeue 0 -> 7");
  EXPECT_EQ(Told(Log({"0 :invoke :add 2", "0 :ok :add 2", "1 :invoke :read nil",
                      "1 :ok :read 4"})),
            "counter; add 2; read -> 4");
  EXPECT_EQ(Told(Log({"0 :invoke :add 2", "0 :ok :add 2", "1 :invoke :read nil",
                      "1 :ok :read #{2}"})),
            "set; add 2; read -> [2]");
  EXPECT_EQ(Told(Log({"0 :invoke :inc nil", "0 :ok :inc nil",
                      "1 :invoke :decrement 3", "1 :ok :decrement 3"})),
            "counter; add 1; add -3");
  EXPECT_EQ(Told(Log({"0 :invoke :lock nil", "0 :ok :lock nil",
                      "0 :invoke :unlock nil", "0 :ok :unlock nil"})),
            "mutex; acquire; release");
  EXPECT_EQ(Told(Log({"0 :invoke :push 1", "0 :ok :push 1",
                      "0 :invoke :pop nil", "0 :ok :pop nil"})),
            "stack; enqueue 1; dequeue -> nil");
}

TEST(Rules, WhatHasOneModelOnlySaysWhichItIs) {
  EXPECT_EQ(Told(Log({"0 :invoke :push 2", "0 :ok :push 2",
                      "0 :invoke :delete-min nil", "0 :ok :delete-min 2"})),
            "priority-queue; enqueue 2; dequeue -> 2");
  EXPECT_EQ(Told(Log({"0 :invoke :push 2", "0 :ok :push 2",
                      "0 :invoke :dequeue nil", "0 :ok :dequeue 2"})),
            "queue; enqueue 2; dequeue -> 2");
}

TEST(Rules, NilIsTheSameForAllModels) {
  const auto told = [](const std::string& model, const std::string& line) {
    return Told(R"({"format":"lin-ops-1","model":")" + model +
                R"("}{"p":0,"s":"ok","t0":0,"t1":1,)" + line + "}");
  };
  EXPECT_EQ(told("set", R"("f":"add","a":1,"o":null)"), "set; add 1");
  EXPECT_EQ(told("set", R"("f":"contains","a":1,"o":null)"),
            "set; contains 1 -> 0");
  EXPECT_EQ(told("versioned-register", R"("f":"w","a":1,"o":null)"),
            "versioned-register; write 1");
  EXPECT_EQ(told("versioned-register", R"("f":"r","o":null)"),
            "versioned-register; read -> [? nil]");
  EXPECT_EQ(told("list", R"("f":"r","o":null)"), "list; read -> nil");
  EXPECT_EQ(told("counter", R"("f":"r","o":null)"), "counter; read -> nil");
}

TEST(Rules, ListsAndAnswersOfTablesAreTexts) {
  EXPECT_EQ(Told("start,end,op,value,output\n1,2,append,5,\n3,4,append,6,\n"
                 "5,6,read,,\"[5, 6]\"\n"),
            "list; append [\"5\"]; append [\"6\"]; read -> [\"5\" \"6\"]");
  EXPECT_EQ(Told("start,end,op,value,output\n1,2,has,5,FALSE\n"
                 "3,4,read,,\"['a b', 'c']\"\n5,6,add,x,\n"),
            "set; contains \"5\" -> 0; read -> [\"a b\" c]; add x");
  EXPECT_EQ(Told("process,type,f,value\n0,invoke,inc,\n0,ok,inc,\n"),
            "counter; add 1");
}

TEST(Rules, AnEmptyTextSaysNothingWhereNoValueStands) {
  const auto told = [](const std::string& function, const std::string& value) {
    const std::string rest = R"(","f":")" + function + R"(","value":)";
    return Told(R"({"process":0,"type":"invoke)" + rest + value + "}" +
                R"({"process":0,"type":"ok)" + rest + "\"\"}");
  };
  EXPECT_EQ(told("write", "3"), "register; write 3");
  EXPECT_EQ(told("write", "\"\""), "register; write \"\"");
  EXPECT_EQ(told("delete", "\"\""), "register; delete");
  EXPECT_EQ(told("inc", "\"\""), "counter; add 1");
}

TEST(Rules, TransactionsOfSeveralStoresHaveNoKeyInCommon) {
  EXPECT_EQ(
      Told(Log({"0 :invoke :txn [1 [[:w :x 5]]]", "0 :ok :txn [1 [[:w :x 5]]]",
                "0 :invoke :txn [2 [[:r :x nil]]]",
                "0 :ok :txn [2 [[:r :x nil]]]"})),
      "kv; [1 :x]: write 5; [2 :x]: read -> nil");
}

TEST(Rules, ATagOfAKeyCountsWhereverItStands) {
  EXPECT_EQ(Told("{:process 0 :type :invoke :f :read}"
                 "{:process 0 :type :ok :f :read :value "
                 "#jepsen.independent.Tuple [8 3]}"),
            "kv; 8: read -> 3");
}

TEST(Rules, TextsOfListsAreCutBehindTheirLastCharacter) {
  EXPECT_EQ(
      Told("{:process 0, :type :invoke, :f :append, :key \"k\", :value "
           "\"x 1 y\"}\n"
           "{:process 1, :type :invoke, :f :get, :key \"k\", :value nil}\n"
           "{:process 1, :type :ok, :f :get, :key \"k\", :value \"x 0 yx "
           "1 y\"}\n"),
      "list; k: append [\"x 1 y\"] ?; k: read -> [\"x 0 y\" \"x 1 y\"]");
}

TEST(Rules, ClientsMayHaveNamesIfNoneHasANumber) {
  EXPECT_EQ(Told("{:process \"a\" :type :invoke :f :write :value 1}"),
            "register; write 1 ?");
  EXPECT_EQ(Told("{:process \"a\" :type :invoke :f :kill :value 1}"
                 "{:process 0 :type :invoke :f :write :value 1}"),
            "register; write 1 ?");
}

}  // namespace
}  // namespace harness
