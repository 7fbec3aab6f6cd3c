#include "raft/base/histogram.h"

#include <fmt/format.h>

#include <iterator>

#include "raft/base/check.h"

namespace raft {

Histogram::Histogram(std::chrono::nanoseconds first, size_t buckets)
    : first_(first), buckets_(buckets) {
  RAFT_CHECK(buckets > 0 && buckets <= kBucketsMax, "invalid bucket count {}",
             buckets);
  RAFT_CHECK(first.count() > 0,
             "the first bucket bound must be positive, got {} ns",
             first.count());
}

void Histogram::Add(std::chrono::nanoseconds took) {
  RAFT_CHECK(took.count() >= 0, "negative duration: {} ns", took.count());
  size_t bucket = 0;
  for (auto end = first_; bucket < buckets_ && took > end; end *= 2) ++bucket;
  ++counts_[bucket];
  nanoseconds_ += static_cast<uint64_t>(took.count());
}

void Histogram::AppendTo(std::string& text, std::string_view name,
                         std::string_view labels) const {
  const std::string_view comma = labels.empty() ? "" : ",";
  const std::string all = labels.empty() ? "" : fmt::format("{{{}}}", labels);
  uint64_t count = 0;
  double end = static_cast<double>(first_.count()) / 1e9;
  for (size_t bucket = 0; bucket <= buckets_; ++bucket, end *= 2) {
    count += counts_[bucket];
    fmt::format_to(std::back_inserter(text), "{}_bucket{{{}{}le=\"{}\"}} {}\n",
                   name, labels, comma,
                   bucket == buckets_ ? "+Inf" : fmt::format("{:.6g}", end),
                   count);
  }
  fmt::format_to(std::back_inserter(text), "{0}_sum{1} {2}\n{0}_count{1} {3}\n",
                 name, all, static_cast<double>(nanoseconds_) / 1e9, count);
}

}  // namespace raft
