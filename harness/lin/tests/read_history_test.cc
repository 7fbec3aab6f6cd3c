#include "harness/lin/read_history.h"

#include <gtest/gtest.h>

#include <string>

#include "harness/lin/tests/testing.h"

namespace harness {
namespace {

constexpr char kHeader[] = R"({"format":"lin-ops-1","model":"register"})";

std::string Lines(const std::string& lines) {
  return Told(std::string(kHeader) + "\n" + lines);
}

constexpr char kWriteAndRead[] = "register; write 3; read -> 4";

TEST(ReadHistory, KnowsEveryFormatByWhatIsInIt) {
  EXPECT_EQ(Told("{:process 0, :type :invoke, :f :write, :value 3}\n"
                 "{:process 0, :type :ok, :f :write, :value 3}\n"
                 "{:process 1, :type :invoke, :f :read, :value nil}\n"
                 "{:process 1, :type :ok, :f :read, :value 4}\n"),
            kWriteAndRead);
  EXPECT_EQ(Told("; a comment\n"
                 "[#jepsen.history.Op{:process 0 :type :invoke\n"
                 "  :f :write #_:read :value +3N :index 0 :time 17}\n"
                 " {:type :ok, :f :write, :process 0, :value 3}\n"
                 " {:process 1, :type :invoke, :f :read}\n"
                 " {:process 1, :type :ok, :f :read, :value 4}]"),
            kWriteAndRead);
  EXPECT_EQ(Told("0\t:invoke\t:write\t3\n0\t:ok\t:write\t3\n"
                 ":nemesis\t:info\t:start\tnil\n"
                 "1\t:invoke\t:read\tnil\n1\t:ok\t:read\t4\n"),
            kWriteAndRead);
  EXPECT_EQ(Told("2026-01-02 10:00:00,100{GMT}\tINFO\t[main] jepsen.core: Go\n"
                 "2026-01-02 10:00:00,100{GMT}\tINFO\t[jepsen worker 0] "
                 "jepsen.util: 0\t:invoke\t:write\t3\n"
                 "INFO  jepsen.util - 0 :ok :write 3\n"
                 "INFO  jepsen.util - 1 :invoke :read nil\n"
                 "INFO  jepsen.util - 1 :ok :read 4\n"),
            kWriteAndRead);
  EXPECT_EQ(Told(R"([{"type":"invoke","f":"write","process":0,"value":3},
                     {"type":"ok","f":"write","process":0,"value":3},
                     {"type":"invoke","op":"read","client":1,"val":null},
                     {"type":"ok","op":"read","client":1,"val":4}])"),
            kWriteAndRead);
  EXPECT_EQ(
      Told("{\"process\" 0, \"type\" :invoke, \"f\" \"write\", \"value\" 3}"
           "{\"process\" 0, \"type\" :ok, \"f\" \"write\", \"value\" 3}"
           "{\"type\":invoke \"f\":read \"process\" 1}"
           "{\"type\":ok \"f\":read \"process\" 1 \"value\" 4}"),
      kWriteAndRead);
  EXPECT_EQ(
      Lines("{\"p\":1,\"f\":\"r\",\"o\":4,\"s\":\"ok\",\"t0\":21,\"t1\":30}\n"
            "{\"p\":0,\"f\":\"w\",\"a\":3,\"s\":\"ok\",\"t0\":10,\"t1\":20}"),
      kWriteAndRead);
}

TEST(ReadHistory, TakesOperationsWithTheirTimesFromJsonAndTables) {
  constexpr char kTexts[] = "kv; a: write \"1\"; a: read -> \"0\"";
  EXPECT_EQ(Told(R"({"ClientId":0,"Input":{"Op":"put","Key":"a","Value":"1"},
                     "Call":1,"Output":{},"Return":3}
                    {"ClientId":1,"Input":{"Op":"get","Key":"a"},"Call":4,
                     "Output":{"Value":"0"},"Return":5})"),
            kTexts);
  EXPECT_EQ(Told("call_ns,return_ns,client_id,op,key,value,output\n"
                 "10,20,0,PUT,a,1,\n30,40,1,GET,a,,0\n"),
            kTexts);
  EXPECT_EQ(Told("start;end;who;action;key;\"value\"\n"
                 "30;40;1;read;a;0\n10;20;0;write;a;\"1\"\n",
                 {.fields = {{"process", "who"}}}),
            kTexts);
  EXPECT_EQ(Told("start,end,op,key,expected,new\n1,2,cas,a,x,y\n"),
            "kv; a: compare-and-set x y");
  EXPECT_EQ(Told("start,end,op,key,value,ok\n1,2,cas,a,\"[x, y]\",false\n"),
            "kv; a: compare-and-set x y !");
  EXPECT_EQ(Told("start,end,op,value,status\n"
                 "1,2,write,x,timeout\n3,,write,y,\n4,5,write,z,failed\n"),
            "register; write x ?; write y ?");
}

TEST(ReadHistory, ReadsTimesOfAllSpellingsAsTimes) {
  const auto loaded =
      ParseHistory("f",
                   "start,end,op,value\n"
                   "2026-01-31T10:00:00.5Z,2026-01-31T10:00:01Z,write,1\n"
                   "2026-01-31 11:00:00.75+01:00,2026-01-31 10:00:02,read,1\n");
  ASSERT_TRUE(loaded.has_value()) << loaded.error().Text();
  const auto& operations = loaded->history.operations;
  EXPECT_EQ(operations[1].called_at - operations[0].called_at, 250'000'000);
  EXPECT_EQ(operations[1].returned_at - operations[0].returned_at,
            1'000'000'000);
  const auto fractions = ParseHistory("f",
                                      "start,end,op,value\n5,7,write,1\n"
                                      "1700000000.25,1700000000.5,read,1\n");
  ASSERT_TRUE(fractions.has_value()) << fractions.error().Text();
  EXPECT_EQ(fractions->history.operations[0].called_at, 5'000'000'000);
  EXPECT_EQ(fractions->history.operations[1].called_at,
            1'700'000'000'250'000'000);
}

TEST(ReadHistory, SaysWhatNobodyKnowsAndWhere) {
  EXPECT_EQ(Told("hello"),
            "f:1: unrecognized format: expected JSON, EDN, a Jepsen log or CSV "
            "with a header (use --fields for other column names)");
  EXPECT_EQ(Told("{:process 0, :type :invoke, :f :fly}"),
            "f:1: unknown function 'fly'; map it with --functions fly=NAME, "
            "where NAME is read, write, delete, cas or another known function");
  EXPECT_EQ(Lines(R"({"p":0,"f":"w","k":0,"a":1,"s":"ok","t0":5,"t1":3})"),
            "f:2: the return time 3 is earlier than the call time 5");
  EXPECT_EQ(Told("INFO  jepsen.util - 3 :invoke :read nil\n"
                 "INFO  jepsen.util - 3 :invoke :read nil\n"),
            "f:2: process 3 already has a pending operation");
  EXPECT_EQ(
      Lines("{\"p\":0,\"f\":\"w\",\"a\":1,\"s\":\"ok\",\"t0\":0,\"t1\":3}\n"
            "{\"p\":0,\"f\":\"w\",\"a\":2,\"s\":\"ok\",\"t0\":1,\"t1\":4}"),
      "f:3: process 0 already has a pending operation");
  EXPECT_EQ(Told("{:process 0, :type :invoke, :f :write, :value 1, :value 2}"),
            "f:1: duplicate field :value");
  EXPECT_EQ(Lines(R"({"p":0,"f":"w","a":1,"s":"ok","t0":0,"t1":1,"t1":null})"),
            "f:2: duplicate field 't1'");
  EXPECT_EQ(Told("start,end,op,value\n1,2,write,1,1\n"),
            "f:2: the header has 4 columns, but this row has 5");
}

TEST(ReadHistory, AnEventMaySayMoreThanItsType) {
  const auto told = [](const std::string& function, const std::string& value,
                       const std::string& more) {
    const std::string event = R"({"process":0,"f":")" + function +
                              R"(","value":)" + value + R"(,"type":)";
    return Told(event + "\"invoke\"}" + event + more + "}");
  };
  EXPECT_EQ(told("cas", "[1,2]", R"("ok","ok":false)"),
            "register; compare-and-set 1 2 !");
  EXPECT_EQ(told("cas", "[1,2]", R"("ok","output":false)"),
            "register; compare-and-set 1 2 !");
  EXPECT_EQ(told("write", "1", R"("ok","error":"timeout")"),
            "register; write 1 ?");
  EXPECT_EQ(told("write", "1", R"("ok","error":null,"output":"done")"),
            "register; write 1");
  EXPECT_EQ(told("read", "null", R"("ok","output":3)"), "register; read -> 3");
  EXPECT_EQ(told("contains", "5", R"("ok","exists":false)"),
            "set; contains 5 -> 0");
}

TEST(ReadHistory, AFunctionMayReturnByAnotherOfItsNames) {
  EXPECT_EQ(Told("0 :invoke :del nil\n0 :ok :delete nil\n"),
            "register; delete");
}

TEST(ReadHistory, NamesElleWhereThereIsNoOrderInTime) {
  for (const char* text :
       {"{:type :ok, :f :txn, :value [[:append 1 2]]}",
        "{:type :ok, :process 0, :f :txn, :value [[:append 1 2]]}"}) {
    const std::string told = Told(text);
    EXPECT_TRUE(told.starts_with("f:1: ")) << told;
    EXPECT_NE(told.find("Elle"), std::string::npos) << told;
  }
}

TEST(ReadHistory, NoticesALastLineThatIsCutShort) {
  EXPECT_TRUE(Lines(R"({"p":0,"f":"w","a":1,"s)").starts_with("f:2: "));
  EXPECT_EQ(Told("0 :invoke :read nil\n0 :ok :re"),
            "f:2: the response is for re, but the pending operation is read");
  EXPECT_EQ(Told("{:process 0, :type :invoke, :f :get, :key"),
            "f:1: unterminated map");
  EXPECT_EQ(Told("[{:process 0, :type :invoke, :f :get}\n"),
            "f:1: unexpected end of input: missing ']'");
  EXPECT_EQ(Told("{:process 0, :type :invoke, :f :get}\n#jepsen.history.Op"),
            "f:2: expected a value after #jepsen.history.Op");
  EXPECT_EQ(Told(R"({"format":"lin-ops-1","n":3})"),
            "f:1: the header declares 3 operations, but the file has 0");
}

TEST(ReadHistory, ARecordThatIsCutOffIsWrongWhereItStands) {
  const std::string edn = "{:process 0 :type :invoke :f :get}\n";
  EXPECT_EQ(Told(edn + "{:process 0 :type :ok :f :get\n" + edn + edn),
            "f:2: unterminated map");
  EXPECT_EQ(Told("[" + edn + " {:process 0 :type :ok\n  :f :get\n " + edn),
            "f:3: unterminated map");
  const std::string json = R"({"p":0,"f":"r","s":"ok","t0":1,"t1":2})"
                           "\n";
  for (const std::string cut : {"{\"p\":0,\"f\"\n", "{\"p\":0,\"f\":\"r\n",
                                "{\"p\":0,\n", "{\"p\":0\n"}) {
    EXPECT_TRUE(Told(json + cut + json).starts_with("f:2: ")) << cut;
    EXPECT_TRUE(Told(json + cut).starts_with("f:2: ")) << cut;
  }
}

TEST(ReadHistory, DeepNestingIsAnErrorAndNoCrash) {
  const std::string deep(100'000, '[');
  for (const std::string& text :
       {Lines(R"({"p":0,"f":"w","a":)" + deep + "}"),
        Told("{:process 0 :type :invoke :f :write :value " + deep + "}"),
        Told("#_" + deep), Told(deep + "{:a 1}")}) {
    EXPECT_NE(text.find("more than 100 levels"), std::string::npos) << text;
  }
}

TEST(ReadHistory, AKnownFieldWithoutAMeaningIsAnErrorInLinOps) {
  const auto wrong = [](const std::string& model, const std::string& line) {
    return Told(R"({"format":"lin-ops-1","model":")" + model + "\"}\n" + line);
  };
  EXPECT_EQ(
      wrong("queue", R"({"p":0,"f":"enq","a":1,"o":2,"s":"ok","t0":0,"t1":1})"),
      "f:2: this operation cannot have a result");
  EXPECT_EQ(
      wrong("queue", R"({"p":0,"f":"enq","a":null,"s":"ok","t0":0,"t1":1})"),
      "f:2: nil cannot be enqueued");
  EXPECT_EQ(wrong("register",
                  R"({"p":0,"f":"r","a":1,"o":2,"s":"ok","t0":0,"t1":1})"),
            "f:2: field 'a' is not allowed for this function");
  EXPECT_EQ(wrong("register",
                  R"({"p":0,"f":"w","a":1,"b":2,"s":"ok","t0":0,"t1":1})"),
            "f:2: field 'b' is not allowed for this function");
  EXPECT_EQ(
      wrong("register", R"({"p":0,"f":"r","o":2,"s":"unknown","t0":0,"t1":1})"),
      "f:2: field 'o' is not allowed when the outcome is unknown");
  for (const std::string fields :
       {R"("f":"dequeue","b":1)", R"("f":"pop","b":1)", R"("f":"drain","b":1)",
        R"("f":"drain","a":1)", R"("f":"contains","a":1,"b":1)",
        R"("f":"txn","a":[["r",1]],"b":1)", R"("f":"txn","a":[["r",1]],"k":1)",
        R"("f":"acquire","a":1)"}) {
    const std::string told = Told("{\"format\":\"lin-ops-1\"}\n{" + fields +
                                  R"(,"p":0,"s":"ok","t0":0,"t1":1})");
    EXPECT_TRUE(told.ends_with("is not allowed for this function"))
        << fields << told;
  }
  EXPECT_EQ(wrong("list", R"({"p":0,"f":"w","a":5,"s":"ok","t0":0,"t1":1})"),
            "f:2: the argument is not a list");
  EXPECT_EQ(wrong("set", R"({"p":0,"f":"r","o":5,"s":"ok","t0":0,"t1":1})"),
            "f:2: the result is not a list");
  EXPECT_EQ(wrong("tree", R"({"p":0,"f":"r","o":5,"s":"ok","t0":0,"t1":1})"),
            "f:1: unknown model 'tree'");
}

TEST(ReadHistory, CountsWhatIsLeftOut) {
  const auto loaded =
      ParseHistory("f",
                   "INFO  jepsen.os.debian - :n3 setting up debian\n"
                   "INFO  jepsen.util - :nemesis :info :start nil\n"
                   "INFO  jepsen.util - 0 :invoke :write 1\n"
                   "INFO  jepsen.util - 1 :invoke :read nil\n"
                   "INFO  jepsen.util - 0 :fail :write 1 :refused\n"
                   "INFO  jepsen.util - 1 :ok :read\n");
  ASSERT_TRUE(loaded.has_value()) << loaded.error().Text();
  const LeftOut expected{.lines = 1, .of_others = 1, .failed = 1, .silent = 1};
  EXPECT_EQ(loaded->left_out, expected);
  EXPECT_TRUE(loaded->history.operations.empty());
}

TEST(ReadHistory, FieldsWithoutAMeaningAreNamed) {
  const auto loaded = ParseHistory(
      "f", "{:process 0, :type :invoke, :f :write, :value 1, :node \"n1\"}");
  ASSERT_TRUE(loaded.has_value()) << loaded.error().Text();
  EXPECT_EQ(loaded->unused_fields, std::vector<std::string>{"node"});
  EXPECT_EQ(Told("{:process 0, :type :invoke, :f :write, :value 1}",
                 {.fields = {{"process", "who"}}}),
            "f:1: no record has the field 'who'");
  EXPECT_EQ(Told("start,end,op,value\n1,2,write,1\n",
                 {.fields = {{"call", "begun"}}}),
            "f:1: no record has the field 'begun'");
  EXPECT_EQ(Told(R"({"p":0,"f":"r","s":"ok","t0":1,"t1":2})",
                 {.fields = {{"process", "who"}}}),
            "f:1: the field names of lin-ops-1 are fixed, so --fields 'who' "
            "does not apply");
  EXPECT_EQ(
      Told("start,end,op,value\n1,2,write,1\n", {.fields = {{"key", "id"}}}),
      "f:1: no record has the field 'id'");
}

TEST(ReadHistory, TheLinesOrderEventsUnlessTheirTimesAreAskedFor) {
  const std::string text =
      "{:process 0 :type :invoke :f :write :value 1 :time 50}\n"
      "{:process 0 :type :ok :f :write :value 1 :time 60}\n"
      "{:process 1 :type :invoke :f :read :time 10}\n"
      "{:process 1 :type :ok :f :read :value 1 :time 20}\n";
  const auto by_line = ParseHistory("f", text);
  ASSERT_TRUE(by_line.has_value()) << by_line.error().Text();
  EXPECT_EQ(by_line->history.operations[0].verb, lin::Verb::kWrite);
  ASSERT_EQ(by_line->notes.size(), 1u);
  EXPECT_TRUE(by_line->notes[0].starts_with("2 of 4 times are earlier"));
  EXPECT_EQ(Told(text, {.by_time = true}), "register; read -> 1; write 1");
}

TEST(ReadHistory, TimesOfAllSpellingsCanContradictTheLines) {
  for (const std::string times :
       {"9,8", "5.5,1.5", "1.5,1",
        "2026-01-31T10:00:01Z,2026-01-31T10:00:00Z"}) {
    const size_t comma = times.find(',');
    const auto loaded =
        ParseHistory("f", "time,process,type,f,value\n" +
                              times.substr(0, comma) + ",0,invoke,write,3\n" +
                              times.substr(comma + 1) + ",0,ok,write,3\n");
    ASSERT_TRUE(loaded.has_value()) << loaded.error().Text();
    ASSERT_EQ(loaded->notes.size(), 1u) << times;
    EXPECT_TRUE(loaded->notes[0].starts_with("1 of 2 times is earlier"));
  }
}

TEST(ReadHistory, EventsByTimeMayStandInAnyOrder) {
  EXPECT_EQ(Told("time,process,type,f,value\n"
                 "7,0,invoke,read,\n7,0,ok,write,1\n5,0,invoke,write,1\n"
                 "7.5,0,ok,read,1\n",
                 {.by_time = true}),
            "register; write \"1\"; read -> \"1\"");
}

TEST(ReadHistory, EqualTimesAreConcurrent) {
  const auto loaded = ParseHistory(
      "f", std::string(kHeader) +
               "\n{\"p\":0,\"f\":\"w\",\"a\":1,\"s\":\"ok\",\"t0\":5,"
               "\"t1\":5}\n{\"p\":0,\"f\":\"r\",\"o\":null,\"s\":\"ok\","
               "\"t0\":5,\"t1\":9}\n");
  ASSERT_TRUE(loaded.has_value()) << loaded.error().Text();
  const auto& operations = loaded->history.operations;
  EXPECT_GT(operations[0].returned_at, operations[1].called_at);
  EXPECT_EQ(loaded->history.ToldOf(operations[1].called_at), 5);
  EXPECT_EQ(loaded->history.ToldOf(operations[1].returned_at), 9);
}

}  // namespace
}  // namespace harness
