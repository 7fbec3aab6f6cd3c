#include "invariants/linearizability/explain/words.h"

#include <gtest/gtest.h>

#include <string>

#include "invariants/linearizability/etcd_request.h"

namespace lin {
namespace {

constexpr Value kNothing = kUnseen;

struct Case {
  const char* model;
  Verb verb;
  Value argument;
  Value result;
  const char* words;
};

TEST(Words, SayWhatTheModelDoes) {
  for (const Case& one : {
           Case{"versioned-register", Verb::kWrite, 3, 1,
                "write 3, new version 1"},
           {"register", Verb::kWrite, 3, 1, "write 3, previous value 1"},
           {"set", Verb::kAdd, 3, 1, "add 3, which was new"},
           {"set", Verb::kAdd, 3, 0, "add 3, which was already present"},
           {"set", Verb::kRemove, 3, 1, "remove 3, which was present"},
           {"set", Verb::kRead, kNil, kNil, "read the empty set"},
           {"list", Verb::kRead, kNil, kNil, "read the empty list"},
           {"register", Verb::kRead, kNil, kNil, "read nil"},
           {"queue", Verb::kEnqueue, 3, kNothing, "enqueue 3"},
           {"stack", Verb::kEnqueue, 3, kNothing, "push 3"},
           {"stack", Verb::kDequeue, kNil, 3, "popped 3"},
           {"stack", Verb::kDequeue, kNil, kNil, "pop returned empty"},
           {"priority-queue", Verb::kEnqueue, 3, kNothing, "insert 3"},
           {"priority-queue", Verb::kDequeue, kNil, 3, "removed the minimum 3"},
       }) {
    History history;
    Operation operation;
    operation.verb = one.verb;
    operation.argument = one.argument;
    operation.result = one.result;
    EXPECT_EQ(DeedInWords(*FindModel(one.model), history, operation),
              one.words);
  }
}

TEST(Words, TellVersionsFromTheirValues) {
  History history;
  Values& values = history.values;
  Operation read;
  const Model& model = *FindModel("versioned-register");
  const auto words = [&](Value version, Value value) {
    read.result = values.Append(values.Append(kNil, version), value);
    return DeedInWords(model, history, read);
  };
  EXPECT_EQ(words(2, 3), "read 3, version 2");
  EXPECT_EQ(words(kUnseen, 3), "read 3");
  EXPECT_EQ(words(2, kUnseen), "read version 2");
}

TEST(Words, NameKeysAndRevisionsOfEtcd) {
  History history;
  Values& values = history.values;
  const Value key = values.Name("k1");
  etcd::Request request;
  etcd::Response response;
  Operation operation;
  operation.verb = Verb::kTransaction;
  const auto words = [&] {
    operation.argument = etcd::PutRequest(values, request);
    operation.result = etcd::PutResponse(values, response);
    return DeedInWords(*FindModel("etcd"), history, operation);
  };
  request.range.start = key;
  response.revision = 5;
  response.whole = true;
  response.found.push_back({{{key, 8, 4, 1}}, 1, 0});
  EXPECT_EQ(words(), "get k1, found k1 = 8 (revision 4), at revision 5");
  response.found.clear();
  request.what = etcd::Request::What::kTxn;
  etcd::Deed& put = request.success.emplace_back();
  put.what = etcd::Deed::What::kPut;
  put.key = key;
  put.value = 8;
  EXPECT_EQ(words(), "put k1 = 8, at revision 5");
  request.conditions.push_back({key, 3, 0});
  response.failed = true;
  EXPECT_EQ(words(),
            "if the revision of k1 is 3: put k1 = 8, condition failed, at "
            "revision 5");
}

}  // namespace
}  // namespace lin
