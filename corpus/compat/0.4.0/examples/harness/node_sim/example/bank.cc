// A bank as a raft::StateMachine, and the workload that tests it.
// docs/testing-your-state-machine.md explains it.
#include <cstdint>
#include <map>
#include <memory>
#include <sstream>
#include <string>
#include <string_view>

#include "harness/node_sim/simulation.h"
#include "harness/node_sim/workload.h"
#include "raft/base/error.h"
#include "raft/cluster/state_machine.h"
#include "raft/types.h"

namespace {

constexpr uint64_t kAccounts = 4;
constexpr int64_t kTotal = 100;

struct State {
  std::map<uint64_t, int64_t> balances = {{0, kTotal}};  // None of them is 0.
  std::map<uint64_t, uint64_t> sequences;  // The last command of each client.
  uint64_t receipts = 0;
};

template <typename Map>
void Save(std::ostream& out, const Map& map) {
  out << map.size() << ' ';
  for (const auto& [key, value] : map) out << key << ' ' << value << ' ';
}

template <typename Map>
void Load(std::istream& in, Map& map) {
  uint64_t count = 0;
  uint64_t key = 0;
  for (in >> count; count > 0 && in >> key; --count) in >> map[key];
}

class Bank final : public raft::StateMachine {
 public:
  // A command is "CLIENT SEQUENCE FROM TO AMOUNT". It moves at most the amount.
  raft::Result<std::string> Apply(const raft::Entry& entry) override {
    std::istringstream in{std::string(entry.data.view())};
    uint64_t client = 0;
    uint64_t sequence = 0;
    uint64_t from = 0;
    uint64_t to = 0;
    int64_t amount = 0;
    in >> client >> sequence >> from >> to >> amount;
    if (!in || amount <= 0) return "invalid";
    if (sequence <= state_.sequences[client]) return "repeated";
    state_.sequences[client] = sequence;
    const auto source = state_.balances.find(from);
    if (source == state_.balances.end()) return "no such account";
    if (amount >= source->second) amount = source->second;
    source->second -= amount;
    if (source->second == 0) state_.balances.erase(source);
    state_.balances[to] += amount;
    return "receipt " + std::to_string(++state_.receipts);
  }

  // A query is "total", "accounts", or the number of an account.
  std::string Query(std::string_view question) override {
    int64_t total = 0;
    std::string accounts;
    for (const auto& [account, balance] : state_.balances) {
      total += balance;
      accounts += std::to_string(account) + " ";
    }
    if (question == "total") return std::to_string(total);
    if (question == "accounts") return accounts;
    const uint64_t account = std::stoull(std::string(question));
    if (!state_.balances.contains(account)) return "0";
    return std::to_string(state_.balances[account]);
  }

  // The function runs later, in another thread, so it owns a copy of the state.
  Picture TakePicture() override {
    return [state = state_]() -> raft::Result<std::string> {
      std::ostringstream out;
      Save(out, state.balances);
      Save(out, state.sequences);
      out << state.receipts;
      return out.str();
    };
  }

  raft::Result<void> Restore(const raft::Snapshot& snapshot) override {
    std::istringstream in{std::string(snapshot.data.view())};
    state_.balances.clear();
    state_.sequences.clear();
    Load(in, state_.balances);
    Load(in, state_.sequences);
    in >> state_.receipts;
    if (!in) return raft::Fail(raft::ErrorCode::kBadBytes, "not a bank");
    return {};
  }

  raft::Result<std::string> Changed(
      const raft::Entry& /*entry*/,
      const raft::MembershipChange& /*change*/) override {
    return "";
  }

 private:
  State state_;
};

std::string DrawTransfer(harness::Draw& draw) {
  std::ostringstream out;
  out << draw.client() << ' ' << draw.sequence() << ' ' << draw.Below(kAccounts)
      << ' ' << draw.Below(kAccounts) << ' ' << 1 + draw.Below(kTotal);
  return out.str();
}

std::string DrawQuestion(harness::Draw& draw) {
  if (draw.Below(2) == 0) return "accounts";
  return std::to_string(draw.Below(kAccounts));
}

std::string DescribeTransfer(std::string_view command) {
  std::istringstream in{std::string(command)};
  std::string from;
  std::string to;
  std::string amount;
  in >> from >> from >> from >> to >> amount;
  return "transfer " + amount + " from account " + from + " to " + to;
}

}  // namespace

harness::Workload harness::SimulatedWorkload() {
  return {.make = [] { return std::make_unique<Bank>(); },
          .command = DrawTransfer,
          .query = DrawQuestion,
          .check =
              [](raft::StateMachine& bank) {
                return bank.Query("total") == std::to_string(kTotal);
              },
          .describe = DescribeTransfer,
          .retries = true,
          .name = "bank"};
}
