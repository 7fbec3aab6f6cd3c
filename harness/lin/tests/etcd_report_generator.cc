#include "harness/lin/tests/etcd_report_generator.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <map>
#include <random>
#include <set>
#include <string_view>
#include <utility>
#include <vector>

namespace harness {
namespace {

struct StoredKey {
  std::string value;
  uint64_t modified = 0;
  uint64_t version = 0;
  uint64_t lease = 0;
};

class ReportGenerator {
 public:
  ReportGenerator(const ReportShape& shape, uint64_t seed,
                  Corruption corruption)
      : shape_(shape), random_(seed), noise_(~seed), corruption_(corruption) {}

  EtcdReport Run() {
    uint64_t timeouts_left = 0;
    for (number_ = 0; number_ < shape_.operations; ++number_) {
      if (Below(100 * shape_.burst) < shape_.timeout_percent) {
        timeouts_left += shape_.burst;
      }
      const bool times_out = timeouts_left > 0;
      timeouts_left -= times_out ? 1 : 0;
      AddOperation(times_out);
    }
    report_.watch = fmt::format(
        R"({{"Request":{{"Key":"k"}},"Responses":[{{"Events":[{}]}}]}})"
        "\n",
        fmt::join(events_, ","));
    return std::move(report_);
  }

 private:
  using Exchange = std::pair<std::string, std::string>;  // Request, response.

  uint64_t Below(uint64_t bound) { return random_() % bound; }
  std::string AnyKey() { return fmt::format("k{:04}", Below(shape_.keys)); }

  void AddOperation(bool times_out) {
    completes_ = !times_out;
    takes_effect_ = !times_out || Below(2) == 0;
    changed_ = false;
    const uint64_t kind =
        times_out && Below(10) != 0 ? 50 + Below(46) : Below(100);
    const auto [request, result] = kind < 50   ? Range()
                                   : kind < 96 ? Transaction()
                                               : Maintenance();
    revision_ += changed_ ? 1 : 0;
    const uint64_t moment = 100 * (number_ + 10 * shape_.overlap);
    const uint64_t spread = 100 * shape_.overlap;
    // What times out may take effect long after its call.
    const uint64_t call = moment - 1 - Below(times_out ? 10 * spread : spread);
    const uint64_t returned = moment + 1 + Below(spread);
    report_.timeouts += times_out ? 1 : 0;
    report_.operations += fmt::format(
        R"({{"ClientId":{},"Input":{{{}}},"Call":{},"Output":{{{}}},)"
        R"("Return":{}}})"
        "\n",
        number_ % (2 * shape_.overlap + 1), request, call,
        times_out
            ? R"("Error":"context deadline exceeded")"
            : fmt::format(R"({},"Revision":{})", result, Noisy(revision_)),
        returned);
  }

  // Whether to apply this corruption to the current response.
  bool Corrupts(Corruption corruption) {
    const bool is_due = corruption == Corruption::kRandom
                            ? noise_() % (2 * shape_.operations) == 0
                            : 3 * number_ >= 2 * shape_.operations;
    if (corruption != corruption_ || report_.is_corrupted || !completes_ ||
        !is_due) {
      return false;
    }
    report_.is_corrupted = true;
    return true;
  }
  uint64_t Noisy(uint64_t number) {
    if (!Corrupts(Corruption::kRandom)) return number;
    return number > 1 && noise_() % 2 == 0 ? number - 1 : number + 1;
  }

  std::string EntryText(const std::string& key, StoredKey stored,
                        bool keys_only) {
    if (!keys_only && Corrupts(Corruption::kValue)) stored.value = "phantom";
    if (replaced_.contains(key) && Corrupts(Corruption::kStaleRead)) {
      stored = replaced_[key];
    }
    const uint64_t modified = Noisy(stored.modified);
    return fmt::format(
        R"({{"Key":"{}","Value":{{"Value":"{}"}},"ModRevision":{},"Version":{}}})",
        key, keys_only ? "" : stored.value, modified, Noisy(stored.version));
  }

  // An empty `key` means all keys.
  std::string Found(const std::string& key, uint64_t limit, bool keys_only) {
    std::vector<std::string> entries;
    uint64_t count = 0;
    for (const auto& [name, stored] : store_) {
      if (!key.empty() && name != key) continue;
      if (++count > limit && limit != 0) continue;
      if (limit == 0 && Corrupts(Corruption::kLostKey)) continue;
      if (completes_) known_[name] = stored.modified;
      entries.push_back(EntryText(name, stored, keys_only));
    }
    if (limit != 0 && count > limit && Corrupts(Corruption::kCount)) {
      count = shape_.keys + 1;
    }
    return fmt::format(R"("KVs":[{}],"Count":{})", fmt::join(entries, ","),
                       Noisy(count));
  }

  Exchange Range() {
    const std::string key = Below(2) == 0 ? AnyKey() : "";
    const uint64_t limit = key.empty() && Below(4) != 0 ? 1 + Below(4) : 0;
    const bool keys_only = Below(8) == 0;
    return {fmt::format(R"("Type":"range","Range":{{"Start":"{}","End":"{}",)"
                        R"("Limit":{},"KeysOnly":{}}})",
                        key.empty() ? "k" : key, key.empty() ? "l" : "", limit,
                        keys_only),
            fmt::format(R"("Range":{{{}}})", Found(key, limit, keys_only))};
  }

  void AddEvent(std::string_view type, const std::string& key,
                const std::string& value) {
    changed_ = true;
    events_.push_back(fmt::format(
        R"({{"Type":"{}-operation","Key":"{}","Value":{{"Value":"{}"}},)"
        R"("Revision":{}}})",
        type, key, value, revision_ + 1));
  }

  Exchange Write(const std::string& key, bool applies, uint64_t lease) {
    if (lease == 0 && Below(5) == 0) {
      const size_t deleted = applies ? store_.erase(key) : 0;
      if (deleted != 0) AddEvent("delete", key, "");
      if (applies) replaced_.erase(key);
      return {
          fmt::format(
              R"({{"Type":"delete-operation","Delete":{{"Key":"{}"}}}})", key),
          fmt::format(R"({{"Deleted":{}}})", deleted)};
    }
    const std::string value =
        fmt::format("v{}", shape_.repeats_values ? Below(2) : ++values_);
    if (applies) {
      if (completes_ && store_.contains(key)) replaced_[key] = store_[key];
      StoredKey& stored = store_[key];
      stored = {value, revision_ + 1, stored.version + 1, lease};
      if (completes_) known_[key] = stored.modified;
      AddEvent("put", key, value);
    }
    return {fmt::format(R"({{"Type":"put-operation","Put":{{"Key":"{}",)"
                        R"("Value":{{"Value":"{}"}},"LeaseID":{}}}}})",
                        key, value, lease),
            "{}"};
  }

  Exchange Transaction() {
    const std::string key = AnyKey();
    const uint64_t actual = store_.contains(key) ? store_[key].modified : 0;
    const bool compares = shape_.conditional_only || Below(2) == 0;
    const uint64_t expected = Below(4) == 0 ? known_[key] : actual;
    const bool holds = !compares || expected == actual;
    const bool is_leased = !compares && !leases_.empty() && Below(3) == 0;
    std::vector<Exchange> steps = {
        Write(key, holds && takes_effect_, is_leased ? *leases_.begin() : 0)};
    const std::string other = AnyKey();
    if (!shape_.conditional_only && !is_leased && other != key &&
        Below(4) == 0) {
      steps.push_back(Write(other, holds && takes_effect_, 0));
    }
    const bool has_two = steps.size() == 2;
    const std::string condition =
        fmt::format(R"({{"Key":"{}","ExpectedRevision":{}}})", key, expected);
    const std::string get = fmt::format(
        R"({{"Type":"range-operation","Range":{{"Start":"{}"}}}})", key);
    const std::string results =
        holds ? steps[0].second + (has_two ? "," + steps[1].second : "")
              : "{" + Found(key, 0, false) + "}";
    return {fmt::format(
                R"("Type":"txn","Txn":{{"Conditions":[{}],)"
                R"("OperationsOnSuccess":[{}],"OperationsOnFailure":[{}]}})",
                compares ? condition : "",
                steps[0].first + (has_two ? "," + steps[1].first : ""),
                compares ? get : ""),
            fmt::format(R"("Txn":{{"Failure":{},"Results":[{}]}})", !holds,
                        results)};
  }

  Exchange Maintenance() {
    if (!shape_.leases || Below(3) == 0) {
      return {fmt::format(R"("Type":"compact","Compact":{{"Revision":{}}})",
                          Noisy(revision_)),
              R"("Compact":{})"};
    }
    if (leases_.empty()) {
      // A client that times out does not learn the lease's id.
      const uint64_t lease = completes_ ? 1000 + number_ : 0;
      if (completes_) leases_.insert(lease);
      return {
          fmt::format(R"("Type":"leaseGrant","LeaseGrant":{{"LeaseID":{}}})",
                      lease),
          R"("LeaseGrant":{})"};
    }
    const uint64_t lease = leases_.extract(leases_.begin()).value();
    std::erase_if(store_, [&](const auto& entry) {
      if (!takes_effect_ || entry.second.lease != lease) return false;
      AddEvent("delete", entry.first, "");
      replaced_.erase(entry.first);
      return true;
    });
    return {
        fmt::format(R"("Type":"leaseRevoke","LeaseRevoke":{{"LeaseID":{}}})",
                    lease),
        R"("LeaseRevoke":{})"};
  }

  const ReportShape shape_;
  std::mt19937_64 random_;
  std::mt19937_64 noise_;  // Apart, so that a corrupted report is a copy.
  const Corruption corruption_;
  EtcdReport report_;
  std::vector<std::string> events_;
  std::map<std::string, StoredKey> store_;
  std::map<std::string, StoredKey> replaced_;  // By a completed put.
  std::map<std::string, uint64_t> known_;  // The revisions that clients saw.
  std::set<uint64_t> leases_;
  uint64_t revision_ = 1;
  uint64_t values_ = 0;
  // Of the current operation.
  uint64_t number_ = 0;
  bool completes_ = false;
  bool takes_effect_ = false;
  bool changed_ = false;
};

}  // namespace

EtcdReport GenerateEtcdReport(const ReportShape& shape, uint64_t seed,
                              Corruption corruption) {
  return ReportGenerator(shape, seed, corruption).Run();
}

}  // namespace harness
