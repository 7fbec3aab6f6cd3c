// ServerMember: the status of a simulated server after an action.
#pragma once

#include <fmt/format.h>

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "harness/world/member.h"
#include "raft/cluster/node/glance.h"
#include "raft/describe/describe.h"

namespace harness::server_sim {

// No action reaches into a server, so it shows no pending work and no log.
class ServerMember final : public Member {
 public:
  explicit ServerMember(raft::NodeId id) : Member(id) {}

  // `history` is a hash of all bytes and times of the run so far.
  void Update(bool up, const raft::Glance& glance, uint64_t history) {
    up_ = up;
    history_ = history;
    view_ = {.up = up,
             .term = glance.term,
             .role = glance.soft_state.role,
             .lead = glance.soft_state.lead,
             .commit = glance.commit,
             .applied = glance.applied,
             .first_index = glance.first,
             .last_index = glance.last};
  }

  bool leads() const override { return view_.role == raft::Role::kLeader; }
  invariants::NodeView View() const override { return view_; }
  raft::Index applied() const override { return view_.applied; }
  void AddTo(raft::Fingerprint& hash) const override {
    for (const uint64_t word :
         {history_, view_.term, view_.commit, view_.applied})
      hash.Add(word);
  }
  void AddAllTo(raft::Fingerprint& hash) const override { AddTo(hash); }
  std::shared_ptr<Member> Copy() const override {
    return std::make_shared<ServerMember>(*this);
  }
  std::string Describe() const override {
    if (!up_) return fmt::format("{}: down", id_);
    return fmt::format("{}: {} term={} log={}..{} commit={} applied={}", id_,
                       raft::Name(view_.role), view_.term, view_.first_index,
                       view_.last_index, view_.commit, view_.applied);
  }

  uint64_t TicksToTimeout() const override { return 0; }
  uint64_t TicksToBeat() const override { return 0; }
  const invariants::Limits& Limits() const override { return limits_; }
  void Peers(std::vector<invariants::PeerView>& peers) const override {
    peers.clear();
  }
  bool AwaitsSnapshot(raft::NodeId /*peer*/) const override { return false; }
  bool CanCompact() const override { return false; }
  raft::EntryId LastEntry() const override { return {}; }
  std::optional<raft::Term> TermAt(raft::Index /*index*/) const override {
    return std::nullopt;
  }
  void Entries(raft::Index /*low*/, raft::Index /*high*/,
               raft::EntryList& /*entries*/) const override {}
  const raft::Configuration& configuration() const override {
    return configuration_;
  }
  const raft::ConfState& membership() const override { return membership_; }
  uint64_t UnappliedChanges() const override { return 0; }
  size_t unsynced() const override { return 0; }
  uint64_t crash_options() const override { return 1; }
  uint64_t fail_options() const override { return 1; }
  bool on_files() const override { return true; }
  size_t unsure() const override { return 0; }

 private:
  invariants::NodeView view_;
  uint64_t history_ = 0;
  invariants::Limits limits_;
  raft::Configuration configuration_;
  raft::ConfState membership_;
};

}  // namespace harness::server_sim
