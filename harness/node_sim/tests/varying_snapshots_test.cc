// Equal states need not have equal bytes.
#include <gmock/gmock.h>
#include <google/protobuf/struct.pb.h>
#include <gtest/gtest.h>

#include <atomic>
#include <chrono>
#include <cstdint>
#include <string>
#include <string_view>
#include <unordered_map>

#include "harness/node_sim/simulation.h"
#include "harness/node_sim/tests/registry.h"
#include "raft/base/fingerprint.h"
#include "raft/base/payload.h"

namespace harness::registry {
namespace {

using testing::HasSubstr;

class ProtobufMap : public Registry {
 protected:
  std::string Encode(const Names& names) const override {
    google::protobuf::Struct all;
    for (const auto& [name, value] : names)
      (*all.mutable_fields())[name].set_string_value(value);
    return all.SerializeAsString();
  }
  Names Decode(std::string_view bytes) const override {
    google::protobuf::Struct all;
    EXPECT_TRUE(all.ParseFromString(std::string(bytes)));
    Names names;
    for (const auto& [name, value] : all.fields())
      names[name] = value.string_value();
    return names;
  }
};

// Each table has its own salt, and so its own order.
class SaltedTable : public Registry {
 protected:
  std::string Encode(const Names& names) const override {
    static std::atomic<uint64_t> tables = 0;
    const auto hash = [salt = ++tables](const std::string& name) {
      raft::Fingerprint salted(salt);
      salted.Add(raft::Payload(name).Hash());
      return salted.Get();
    };
    const std::unordered_map<std::string, std::string, decltype(hash)> table(
        names.begin(), names.end(), 0, hash);
    std::string lines;
    for (const auto& [name, value] : table)
      lines += Registry::Encode({{name, value}});
    return lines;
  }
};

class StampedHeader : public Registry {
 protected:
  std::string Encode(const Names& names) const override {
    const auto now = std::chrono::system_clock::now().time_since_epoch();
    return fmt::format("{:020}\n{}", now.count(), Registry::Encode(names));
  }
  Names Decode(std::string_view bytes) const override {
    return Registry::Decode(bytes.substr(bytes.find('\n')));
  }
};

template <typename Encoding>
class Aliased final : public Encoding {
  raft::StateMachine::Picture TakePicture() override {
    return raft::StateMachine::Bytes(
        [this] { return this->Encode(this->names()); });
  }
};

template <typename Encoding>
class DropsAName final : public Encoding {
  Names Decode(std::string_view bytes) const override {
    Names names = Encoding::Decode(bytes);
    names.erase("k1");
    return names;
  }
};

template <typename Encoding>
class VaryingSnapshots : public testing::Test {};
using Encodings = testing::Types<ProtobufMap, SaltedTable, StampedHeader>;
TYPED_TEST_SUITE(VaryingSnapshots, Encodings);

TYPED_TEST(VaryingSnapshots, PassFromTwentySeeds) {
  for (uint64_t seed = 1; seed < 20'000; seed += 1000) {
    const SimulationResult result =
        Search(WorkloadOf<TypeParam>(), {.seed = seed, .runs = 4});
    EXPECT_EQ(result.evidence, "") << seed;
    EXPECT_TRUE(result) << seed;
  }
}

// The restored instance would be right again once it has caught up.
TYPED_TEST(VaryingSnapshots, AnAliasedOneIsFoundWhenItIsWritten) {
  Workload workload = WorkloadOf<Aliased<TypeParam>>();
  const SimulationResult found = Search(workload);
  EXPECT_THAT(found.evidence, HasSubstr("Once it is restored, the query"));
  EXPECT_THAT(found.evidence, HasSubstr("commands from after TakePicture"));
  EXPECT_TRUE(ReplayTrace(WorkloadOf<TypeParam>(), found.trace_path));
  workload.query = [](Draw&) { return "unknown"; };
  EXPECT_EQ(ReplayTrace(workload, found.trace_path).evidence, found.evidence);
}

TEST(VaryingOrder, DoesNotChangeTheCause) {
  for (uint64_t seed = 1; seed < 5'000; seed += 1000) {
    for (const Workload& workload : {WorkloadOf<DropsAName<ProtobufMap>>(),
                                     WorkloadOf<DropsAName<SaltedTable>>()}) {
      EXPECT_THAT(Search(workload, {.seed = seed}).evidence,
                  HasSubstr("Cause: Restore loses or alters state"));
    }
  }
}

// The core fails to read its log in the round whose tick ends a call.
TEST(CorrectRegistry, ADeadlineMayExpireWhileTheNodeFails) {
  EXPECT_TRUE(ReplayTrace(
      WorkloadOf<Registry>(),
      "harness/node_sim/tests/testdata/deadline_after_failed_read.textproto"));
}

}  // namespace
}  // namespace harness::registry
