#include "harness/backends/node/checks/short_lived_arguments.h"

#include <algorithm>
#include <cstring>
#include <span>
#include <utility>

#include "raft/base/block_pool.h"

// Null unless AddressSanitizer is linked.
// NOLINTNEXTLINE(bugprone-reserved-identifier,readability-identifier-naming)
extern "C" [[gnu::weak]] int __asan_address_is_poisoned(const volatile void*);

namespace harness::node_sim {
namespace {

constexpr int kOverwrittenByte = 0xdd;
constexpr uint64_t kRetiredBytesMax = uint64_t{8} << 20U;
// A state machine may keep every payload. Each call looks at so many of the
// newest ones, and at as many older ones in turn.
constexpr size_t kCopiesPerLook = 64;

// The sanitizer names the line that reads freed memory.
bool FreesAtOnce() { return __asan_address_is_poisoned != nullptr; }

}  // namespace

// A copy of `T` for one call. Its payloads are copies too.
template <typename T>
class ShortLivedArguments::Argument {
 public:
  Argument(ShortLivedArguments& owner, const T& original)
      : owner_(owner), copy_(std::make_shared<T>(original)) {
    Detach(*copy_);
  }
  Argument(const Argument&) = delete;
  Argument& operator=(const Argument&) = delete;
  ~Argument() {
    *copy_ = T();
    owner_.Retire(std::move(copy_), sizeof(T));
    owner_.OverwriteReleased();
  }

  const T& get() const { return *copy_; }

 private:
  void Detach(raft::Payload& bytes) { bytes = owner_.CopyOf(bytes.view()); }
  void Detach(raft::Entry& entry) { Detach(entry.data); }
  void Detach(raft::Snapshot& snapshot) { Detach(snapshot.data); }
  void Detach(raft::ConfChangeV2& change) { Detach(change.context); }
  void Detach(raft::MembershipChange& change) { Detach(change.change); }

  ShortLivedArguments& owner_;
  std::shared_ptr<T> copy_;
};

// A piece ends at the next call of Next.
class ShortLivedArguments::Source final : public raft::SnapshotSource {
 public:
  Source(ShortLivedArguments& owner, raft::SnapshotSource& data)
      : owner_(owner), data_(data) {}

  uint64_t size() const override { return data_.size(); }
  raft::Result<std::string_view> Next() override {
    piece_ = {};
    owner_.OverwriteReleased();
    const raft::Result<std::string_view> piece = data_.Next();
    if (!piece) return piece;
    piece_ = owner_.CopyOf(*piece);
    return piece_.view();
  }

 private:
  ShortLivedArguments& owner_;
  raft::SnapshotSource& data_;
  raft::Payload piece_;
};

raft::Result<std::string> ShortLivedArguments::Apply(const raft::Entry& entry) {
  return machine_.Apply(Argument(*this, entry).get());
}

bool ShortLivedArguments::Accepts(const raft::Entry& entry,
                                  const raft::ConfChangeV2& change) {
  const Argument own_entry(*this, entry);
  return machine_.Accepts(own_entry.get(), Argument(*this, change).get());
}

raft::Result<std::string> ShortLivedArguments::Changed(
    const raft::Entry& entry, const raft::MembershipChange& change) {
  const Argument own_entry(*this, entry);
  return machine_.Changed(own_entry.get(), Argument(*this, change).get());
}

std::string ShortLivedArguments::Query(std::string_view query) {
  return machine_.Query(Argument(*this, raft::Payload(query)).get().view());
}

raft::Result<void> ShortLivedArguments::Restore(
    const raft::Snapshot& snapshot) {
  return machine_.Restore(Argument(*this, snapshot).get());
}

raft::Result<void> ShortLivedArguments::RestoreFrom(
    const raft::Snapshot& head, raft::SnapshotSource& data) {
  const Argument own_head(*this, head);
  Source source(*this, data);
  raft::Result<void> restored = machine_.RestoreFrom(own_head.get(), source);
  // The default of RestoreFrom has just freed a payload of its own. One of the
  // same size usually takes its place, and is then overwritten too.
  if (!machine_.RestoresInPieces()) CopyOf(std::string(data.size(), '\0'));
  return restored;
}

raft::Payload ShortLivedArguments::CopyOf(std::string_view bytes) {
  return bytes.empty() ? raft::Payload() : copies_.emplace_back(bytes);
}

void ShortLivedArguments::OverwriteReleased() {
  const auto look = [this](raft::Payload& copy) {
    if (copy.is_shared()) return;
    // NOLINTNEXTLINE(*-const-cast): nobody else owns these bytes.
    std::memset(const_cast<char*>(copy.view().data()), kOverwrittenByte,
                copy.size());
    const uint64_t bytes = copy.size();
    Retire(std::make_shared<raft::Payload>(std::move(copy)), bytes);
  };
  const size_t old = copies_.size() - std::min(copies_.size(), kCopiesPerLook);
  if (next_old_ >= old) next_old_ = 0;
  const size_t end = std::min(next_old_ + kCopiesPerLook, old);
  const auto sweep = [&](size_t first, size_t last) {
    const auto part = std::span(copies_).subspan(first, last - first);
    std::ranges::for_each(part, look);
    const auto gone =
        std::ranges::remove_if(part, &raft::Payload::empty).size();
    const auto until = copies_.begin() + static_cast<ptrdiff_t>(last);
    copies_.erase(until - static_cast<ptrdiff_t>(gone), until);
    return last - gone;
  };
  sweep(old, copies_.size());
  next_old_ = sweep(next_old_, end);
}

void ShortLivedArguments::Retire(std::shared_ptr<void> memory, uint64_t bytes) {
  if (FreesAtOnce()) {
    const raft::PoolBypass bypass;
    return memory.reset();
  }
  while (retired_bytes_ > kRetiredBytesMax) {
    retired_bytes_ -= retired_.front().bytes;
    retired_.pop_front();
  }
  retired_.push_back({std::move(memory), bytes});
  retired_bytes_ += bytes;
}

}  // namespace harness::node_sim
