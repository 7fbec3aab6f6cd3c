// Service: answers the clients of one member of the cluster.
#pragma once

#include <atomic>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "raft/cluster/http/net/loop.h"
#include "raft/cluster/http/net/tls.h"
#include "raft/cluster/http/peer/http_transport.h"
#include "raft/cluster/http/web/request.h"
#include "raft/cluster/http/web/server.h"
#include "raft/cluster/node/node.h"
#include "raft/example/kv_server/service/backup_sender.h"
#include "raft/example/kv_server/service/call.h"
#include "raft/example/kv_server/service/long_reads.h"
#include "raft/example/kv_server/service/loop_watch.h"
#include "raft/example/kv_server/service/quorum_watch.h"
#include "raft/example/kv_server/service/report.h"
#include "raft/example/kv_server/service/upkeep.h"
#include "raft/example/kv_server/store/exchange.h"
#include "raft/example/kv_server/store/quota.h"
#include "raft/example/kv_server/store/state_summary.h"

namespace kv {

struct ServiceOptions {
  raft::NodeId id = raft::kNone;
  bool compatible = false;   // There are members of raftexample's.
  bool lease_reads = false;  // The node reads by leases.
  uint64_t patience_ticks = 50;
  uint64_t value_bytes_max = 8 << 20;
  std::shared_ptr<raft::http::Tls> tls = nullptr;  // Null: no https.
  Quota quota = {};
  std::vector<std::string> admin_names = {};  // See access.h.
  // Returns text to append to the metrics. Called from any thread.
  std::function<std::string()> more_metrics = [] { return std::string(); };
  const StateSummary* summary = nullptr;  // Machine::summary. Required.
  std::chrono::milliseconds patience{5000};  // `patience_ticks` as a duration.
  raft::Executor* executor = &raft::ThreadExecutor();  // That of the node.
  // Returns the size of the process. Null: the operating system is queried.
  std::function<uint64_t()> memory_bytes = nullptr;
};

// Called on the thread of `loop`, which is its server's. Each request is asked of the node
// once, and answered when the node has said what became of it.
class Service : public raft::http::Handler {
 public:
  // All of them outlive it, and the last call of the node.
  Service(ServiceOptions options, raft::Node& node,
          raft::http::HttpTransport& transport, Counters& counters,
          raft::http::Loop& loop);

  std::optional<raft::http::Response> Refuse(
      const raft::http::Request& request) override;
  uint64_t BodyBytesMax(const raft::http::Request& request) override;
  uint64_t ContentLengthMax(const raft::http::Request& request) override {
    return BodyBytesMax(request);
  }
  void Handle(raft::http::Request&& request,
              raft::http::Answer answer) override;

  // It never waits for the state machine. From any thread but the node's own.
  raft::Result<Report> GetReport() const;
  QuorumWatch& quorum() { return quorum_; }
  Upkeep& upkeep() { return upkeep_; }
  // To be called when the node has stopped: answers who was put off.
  void Stop();

 private:
  using AnswerPtr = std::shared_ptr<raft::http::Answer>;
  // A change of the members that is not proposed yet.
  struct Wish {
    Call call;
    AnswerPtr answer;
    int looks = 0;
    raft::Index since = 0;  // Who lacks this entry is not reached.
  };

  void ReadBehindAnEntry(std::string question, raft::Done done);
  // service_reads.cc
  void Ask(Call call, AnswerPtr answer);
  void FinishRead(const Call& call, const AnswerPtr& answer,
                  const raft::Answer& came);
  void ReadAgain(const Call& call, const AnswerPtr& answer, uint64_t bytes);
  void SendNextLongResult();
  // service_operations.cc
  std::optional<raft::http::Response> RefuseToOperate(const Call& call) const;
  std::string QuorumAdvice() const;
  void Backup(const Call& call, const AnswerPtr& answer);
  void Hash(const Call& call, const AnswerPtr& answer);
  raft::http::Response MemberList(const Call& call,
                                  const raft::Answer& came) const;
  void AddStorageTo(Report& report) const;
  // service_writes.cc
  void Write(Call call, AnswerPtr answer);
  void WriteBesideRaftexample(Call call, AnswerPtr answer);
  void BeginSessionChecks(Call call, AnswerPtr answer);
  void Propose(Call call, AnswerPtr answer);

  // service_forward.cc
  void Change(Call call, raft::http::Request&& request, AnswerPtr answer);
  void SendToLeader(const raft::http::Request& request, const Members& members,
                    const AnswerPtr& answer);
  void TakePassedOn(std::string_view bytes, raft::http::Answer answer);

  void Weigh(Wish wish);
  void Decide(Wish wish, Members members);
  void ProposeChange(const Wish& wish, const Report& report);
  void AddSecondVoter(const Wish& wish);
  void WeighAgain();
  void Show(Call::Kind kind, AnswerPtr answer);
  void Health(Call::Kind kind, AnswerPtr answer);
  // What a node is to call when it has an answer to `call`, which is no read.
  raft::Done Finish(Call call, AnswerPtr answer);

  const ServiceOptions options_;
  raft::Node& node_;
  raft::http::HttpTransport& transport_;
  Counters& counters_;
  raft::http::Loop& loop_;
  std::atomic<uint64_t> number_;  // Makes commands unique: the next one.
  Upkeep upkeep_{options_.id, options_.quota, options_.patience_ticks, node_,
                 *options_.summary};
  std::vector<Wish> postponed_;
  std::optional<raft::http::Timer> pause_;  // Until they are weighed again.
  LongReads long_reads_{loop_, 32 << 20};
  std::deque<std::function<void()>> long_results_;  // Each sends one.
  QuorumWatch quorum_;
  mutable LoopWatch loop_watch_{loop_};  // Of the waits in GetReport.
  BackupSender backups_{loop_, *options_.executor};
};

}  // namespace kv
