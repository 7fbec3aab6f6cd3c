#include "harness/view/recorded.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <ctime>
#include <map>
#include <optional>
#include <utility>

#include "harness/action/action.h"
#include "harness/view/scenes.h"
#include "harness/view/shown_entries.h"

namespace harness {
namespace {

using raft::MessageType;
using raft::Moment;
using Kind = Scene::Kind;

bool IsHeartbeat(const Moment* moment) {
  return moment->message.type == MessageType::kHeartbeat ||
         moment->message.type == MessageType::kHeartbeatResp;
}

std::string TimeOf(uint64_t microseconds) {
  const std::time_t seconds =
      static_cast<std::time_t>(microseconds / 1'000'000);
  std::tm utc{};
  gmtime_r(&seconds, &utc);
  return fmt::format("{:02}:{:02}:{:02}.{:06}", utc.tm_hour, utc.tm_min,
                     utc.tm_sec, microseconds % 1'000'000);
}

std::string DescribeMembers(const raft::ConfState& members) {
  std::string text = fmt::format("voters=({})", fmt::join(members.voters, " "));
  if (!members.voters_outgoing.empty()) {
    text += fmt::format("&&({})", fmt::join(members.voters_outgoing, " "));
  }
  if (!members.learners.empty()) {
    text += fmt::format(" learners=({})", fmt::join(members.learners, " "));
  }
  return text;
}

// A node, as its recording says.
class Recorded {
 public:
  const ShownNode& shown() const { return shown_; }

  void Take(const Scene& scene, ShownEntries& entries) {
    if (scene.kind == Kind::kKilled || scene.kind == Kind::kEnded) {
      shown_ = {};
      log_.clear();
      return;
    }
    if (scene.kind == Kind::kBegan) shown_.view.up = true;
    for (const Moment* moment : scene.wrote) Write(moment->message, entries);
    if (scene.rested != nullptr) Rest(*scene.rested);
    shown_.log.clear();
    const size_t left_out = log_.size() - std::min(log_.size(), kShownEntries);
    for (auto it = std::next(log_.begin(), static_cast<long>(left_out));
         it != log_.end(); ++it) {
      shown_.log.push_back(it->second);
    }
  }

 private:
  void Write(const raft::Message& write, ShownEntries& entries) {
    invariants::NodeView& view = shown_.view;
    if (write.snapshot != nullptr) {
      log_.clear();
      view.last_index = write.snapshot->index;
      view.first_index = view.last_index + 1;
      view.commit = std::max(view.commit, view.last_index);
    }
    if (!write.entries.empty()) {
      log_.erase(log_.lower_bound(write.entries.front().index), log_.end());
      for (const raft::Entry& entry : write.entries) {
        log_[entry.index] = entries.PositionOf(entry);
      }
      view.last_index = write.entries.back().index;
    }
    if (write.term == 0) return;
    view.term = write.term;
    view.vote = write.vote;
    view.commit = std::max(view.commit, write.commit);
  }

  void Rest(const Moment& moment) {
    invariants::NodeView& view = shown_.view;
    view.role = moment.soft_state.role;
    view.lead = moment.soft_state.lead;
    view.term = moment.term;
    view.commit = moment.commit;
    view.applied = view.noted = moment.applied;
    view.first_index = moment.first;
    log_.erase(log_.begin(), log_.lower_bound(moment.first));
    shown_.configuration = DescribeMembers(moment.members);
    const auto& learners = moment.members.learners;
    const bool is_learner =
        std::ranges::find(learners, moment.node) != learners.end();
    shown_.kind = is_learner ? MemberKind::kLearner : MemberKind::kVoter;
  }

  ShownNode shown_;
  std::map<raft::Index, size_t> log_;  // Positions of entries, by index.
};

class Filmer {
 public:
  Filmer(const std::vector<Scene>& scenes, Frames& frames)
      : scenes_(scenes),
        frames_(frames),
        entries_(frames.entries),
        shows_(scenes.size()) {
    for (const Scene& scene : scenes) {
      frames.nodes = std::max<size_t>(frames.nodes, scene.node);
      // Who was not recorded is there, too, and down.
      if (scene.heard == nullptr) continue;
      frames.nodes = std::max<size_t>(frames.nodes, scene.heard->message.from);
    }
    frames.members = frames.nodes;
    nodes_.resize(frames.nodes);
    ChooseScenes();
  }

  void Film(size_t steps_max) {
    const size_t shown =
        static_cast<size_t>(std::count(shows_.begin(), shows_.end(), true));
    size_t left_out = shown - std::min(shown, steps_max);
    frames_.origin = fmt::format("{} steps", shown - left_out);
    if (left_out != 0) {
      frames_.origin =
          fmt::format("the last {} of {} steps", shown - left_out, shown);
    }
    for (size_t i = 0; i < scenes_.size(); ++i) {
      Recorded& node = nodes_[scenes_[i].node - 1];
      node.Take(scenes_[i], entries_);
      if (!shows_[i]) continue;
      if (left_out != 0) {
        --left_out;
        continue;
      }
      if (frames_.steps.empty()) AddBeginning(scenes_[i]);
      Add(i);
    }
    if (frames_.steps.empty()) AddBeginning({});
    EndFlights();
  }

 private:
  // Those in which something shows, and those in which a message was sent whose
  // arrival shows.
  void ChooseScenes() {
    std::vector<Moment> rested(nodes_.size());
    for (size_t i = 0; i < scenes_.size(); ++i) {
      const Scene& scene = scenes_[i];
      bool shows = scene.kind != Kind::kWorked && scene.kind != Kind::kHeard;
      shows |= !scene.wrote.empty();
      shows |= scene.heard != nullptr && !IsHeartbeat(scene.heard);
      shows |= !std::ranges::all_of(scene.said, IsHeartbeat);
      if (scene.rested != nullptr) {
        Moment& before = rested[scene.node - 1];
        shows |= before.term != scene.rested->term ||
                 before.soft_state != scene.rested->soft_state ||
                 before.commit != scene.rested->commit ||
                 before.members != scene.rested->members;
        before = *scene.rested;
      }
      shows_[i] = shows;
    }
    // What is sent comes before what arrives.
    for (size_t i = scenes_.size(); i-- > 0;) {
      if (shows_[i] && scenes_[i].source)
        shows_[scenes_[i].source->scene] = true;
    }
  }

  void AddBeginning(const Scene& first) {
    ShownStep& step = frames_.steps.emplace_back();
    frames_.beginning =
        fmt::format("The recording begins at {}", TimeOf(first.at));
    for (size_t id = 1; id <= nodes_.size(); ++id) {
      step.nodes.push_back(AddState(id));
    }
  }

  size_t AddState(raft::NodeId id) {
    frames_.states.push_back(nodes_[id - 1].shown());
    return frames_.states.size() - 1;
  }

  void Add(size_t i) {
    const Scene& scene = scenes_[i];
    ShownStep step;
    step.number = frames_.steps.size();
    step.action = ActionOf(scene);
    step.text = fmt::format("{} node {}", TimeOf(scene.at), scene.node);
    step.nodes = frames_.steps.back().nodes;
    step.nodes[scene.node - 1] = AddState(scene.node);
    step.touched = {scene.node};
    if (scene.heard != nullptr) step.ended.push_back(Arrive(scene));
    for (size_t k = 0; k < scene.said.size(); ++k) {
      if (IsHeartbeat(scene.said[k]) && !IsHeard(i, k)) continue;
      flights_[{i, k}] = frames_.messages.size();
      step.sent.push_back(AddMessage(scene.said[k]->message, step.number));
    }
    frames_.steps.push_back(std::move(step));
  }

  static Action ActionOf(const Scene& scene) {
    switch (scene.kind) {
      case Kind::kBegan:
        return {.verb = Verb::kRestart, .node = scene.node};
      case Kind::kKilled:
        return {.verb = Verb::kKill, .node = scene.node};
      case Kind::kHeard: {
        const raft::Message& message = scene.heard->message;
        return {.verb = Verb::kDeliver,
                .node = message.from,
                .peer = message.to,
                .type = message.type,
                .term = message.term,
                .index = message.index};
      }
      default:
        return {.verb = Verb::kReady, .node = scene.node};
    }
  }

  // Whether it arrives in a step that shows.
  bool IsHeard(size_t scene, size_t said) {
    if (heard_.empty()) {
      for (size_t i = 0; i < scenes_.size(); ++i) {
        const auto& source = scenes_[i].source;
        if (source && shows_[i]) heard_[{source->scene, source->said}] = true;
      }
    }
    return heard_.contains({scene, said});
  }

  size_t AddMessage(const raft::Message& message, uint64_t sent) {
    ShownMessage shown;
    shown.from = message.from;
    shown.to = message.to;
    shown.type = message.type;
    shown.kind = raft::KindOf(message);
    shown.term = message.term;
    shown.index = message.index;
    shown.log_term = message.log_term;
    shown.commit = message.commit;
    shown.reject = message.reject;
    for (const raft::Entry& entry : message.entries) {
      shown.entries.push_back(entries_.PositionOf(entry));
    }
    if (message.snapshot != nullptr) shown.snapshot = message.snapshot->index;
    shown.sent = sent;
    frames_.messages.push_back(std::move(shown));
    return frames_.messages.size() - 1;
  }

  // Returns the message that arrives in the step that is being added.
  size_t Arrive(const Scene& scene) {
    std::optional<size_t> message;
    if (scene.source) {
      const auto flight =
          flights_.find({scene.source->scene, scene.source->said});
      if (flight != flights_.end()) message = flight->second;
    }
    // It was sent before all that is shown, or by who was not recorded.
    if (!message) {
      message = AddMessage(scene.heard->message, 0);
      frames_.steps.front().sent.push_back(*message);
    }
    frames_.messages[*message].ended = frames_.steps.size();
    frames_.messages[*message].fate = Fate::kDelivered;
    return *message;
  }

  // What never arrived was lost on its way, nobody knows where.
  void EndFlights() {
    for (size_t i = 0; i < frames_.messages.size(); ++i) {
      ShownMessage& message = frames_.messages[i];
      if (message.fate != Fate::kInFlight) continue;
      message.fate = Fate::kLost;
      message.ended = message.sent;
      frames_.steps[message.sent].ended.push_back(i);
    }
  }

  const std::vector<Scene>& scenes_;
  Frames& frames_;
  ShownEntries entries_;
  std::vector<Recorded> nodes_;  // By id - 1.
  std::vector<bool> shows_;      // Whether a scene does.
  // Messages by the scene that sent them, and their place there.
  std::map<std::pair<size_t, size_t>, size_t> flights_;
  std::map<std::pair<size_t, size_t>, bool> heard_;
};

}  // namespace

Frames FramesOf(const std::vector<std::vector<Moment>>& recordings,
                size_t steps_max, std::string title) {
  Frames frames;
  frames.title = std::move(title);
  const std::vector<Scene> scenes = ScenesOf(recordings);
  Filmer(scenes, frames).Film(steps_max);
  return frames;
}

}  // namespace harness
