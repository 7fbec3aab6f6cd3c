#include "harness/wal/test_member.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <span>
#include <utility>
#include <variant>

#include "raft/durable/file_system/paths.h"
#include "raft/durable/snapshots/snapshot_directory.h"
#include "raft/durable/snapshots/snapshot_file.h"
#include "raft/durable/wal/directory.h"
#include "raft/durable/wal/log.h"

namespace harness {
namespace {

using raft::Index;
using raft::Term;
using raft::durable::Join;
using raft::wal::SnapshotRecord;

constexpr size_t kNoWriter = SIZE_MAX;

std::string CommandAt(Index index, Term term) {
  return fmt::format("{}.{} ", index, term);
}

Terms PrefixOf(const Terms& terms, Index last) {
  return {terms.begin(), terms.begin() + static_cast<ptrdiff_t>(last)};
}

std::pair<Term, Index> EndOf(const Terms& terms) {
  return {terms.empty() ? 0 : terms.back(), terms.size()};
}

// Committed entries have even terms, and the others odd ones.
class HistoryWriter {
 public:
  HistoryWriter(SimFileSystem& files, const raft::durable::DiskOptions& disk,
                const Terms& committed)
      : files_(files),
        disk_(disk),
        committed_(committed),
        opened_(raft::wal::Log::Open(files, disk.log_directory, disk.log, 0)
                    .value()),
        state_(opened_.contents.state()) {}

  void Step(Random& random) {
    const uint64_t kind = random.Below(10);
    const Index more =
        std::min<Index>(matched_ + 1 + random.Below(4), committed_.size());
    if (kind < 5 && more > matched_) {
      state_.commit += random.Below(more + 1 - state_.commit);
      Append(matched_ + 1, std::span(committed_).first(more).subspan(matched_));
      matched_ = more;
    } else if (kind < 7 && matched_ > 0) {
      AppendOfTerm(log_.back() | 1U, 1 + random.Below(4));
    } else if (kind < 9 && matched_ > newest_) {
      state_.commit = matched_;
      Append(0, {});
      TakeSnapshot(matched_ - random.Below(matched_ - newest_));
    } else if (more > matched_) {
      TakeSnapshot(more);
      log_ = PrefixOf(committed_, more);
      state_.commit = matched_ = more;
      Append(0, {});
    }
  }

  void AppendOfTerm(Term term, size_t count) {
    Append(log_.size() + 1, Terms(count, term));
  }

  // A crash may have come between a snapshot's file and its record.
  void Finish(Random& random) {
    const Index unrecorded = matched_ + random.Below(3);
    if (random.Below(6) == 0 && unrecorded > newest_ &&
        unrecorded <= committed_.size())
      Save(unrecorded);
    opened_.log.Sync().value();
    if (random.Below(2) == 0) opened_.log.Close().value();
    opened_.log.Abandon();
  }

 private:
  void Append(Index first, std::span<const Term> terms) {
    std::vector<raft::Entry> entries;
    if (first != 0) log_.resize(first - 1);
    for (const Term term : terms) {
      log_.push_back(term);
      entries.push_back(
          {term, log_.size(), raft::Payload(CommandAt(log_.size(), term))});
    }
    state_.term = std::max(state_.term, EndOf(log_).first);
    opened_.log.Append(entries, &state_).value();
    opened_.log.Sync().value();
  }
  raft::Snapshot Save(Index index) {
    const raft::Snapshot snapshot = {
        raft::Payload(StateAfter(PrefixOf(committed_, index))),
        {.voters = {1, 2, 3}},
        index,
        committed_[index - 1]};
    raft::durable::SaveSnapshot(files_, disk_.snapshot_directory, snapshot)
        .value();
    return snapshot;
  }
  void TakeSnapshot(Index index) {
    opened_.log.AppendSnapshot(raft::wal::RecordOf(Save(index))).value();
    newest_ = index;
  }

  SimFileSystem& files_;
  const raft::durable::DiskOptions& disk_;
  const Terms& committed_;
  raft::wal::OpenedLog opened_;
  raft::HardState state_;
  Terms log_;
  Index matched_ = 0;  // The log has the committed entries up to here.
  Index newest_ = 0;   // Of the snapshots.
};

}  // namespace

std::string StateAfter(const Terms& terms) {
  std::string state;
  for (size_t i = 0; i < terms.size(); ++i) state += CommandAt(i + 1, terms[i]);
  return state;
}

WrittenLog::WrittenLog(SimFileSystem& files, raft::durable::DiskOptions disk,
                       const Terms& committed, Term last_term, Random& random)
    : disk_(std::move(disk)) {
  HistoryWriter writer(files, disk_, committed);
  for (uint64_t steps = random.Below(25); steps > 0; --steps)
    writer.Step(random);
  if (last_term != 0) writer.AppendOfTerm(last_term, 1);
  writer.Finish(random);
  for (Record& record : ReadRecords(files))
    Replay(std::move(record), committed);

  // A compaction keeps 2 snapshots, and the segments from the older one on.
  const std::string& directory = disk_.snapshot_directory;
  auto ends = raft::durable::ListSnapshots(files, directory).value().snapshots;
  for (; ends.size() > 2; ends.pop_back())
    raft::durable::RemoveSnapshot(files, directory, ends.back()).value();
  ReadSnapshots(files, committed);
  const auto segments =
      raft::wal::ReadDirectory(files, disk_.log_directory).value().segments;
  const Index oldest = ends.size() == 2 ? ends.back().index : 0;
  for (size_t i = raft::wal::FirstKept(segments, oldest); i-- > 0;)
    files.Discard(Join(disk_.log_directory, FileName(segments[i])));
  files.Crash(files.SeenChoices());
}

WrittenLog::WrittenLog(SimFileSystem& files, raft::durable::DiskOptions disk)
    : disk_(std::move(disk)) {
  Terms terms;
  const auto note = [&](Index index, Term term) {
    terms.resize(std::max<size_t>(terms.size(), index));
    if (index != 0) terms[index - 1] = term;
  };
  std::vector<Record> records = ReadRecords(files);
  for (const Record& record : records) {
    if (const auto* const entry = std::get_if<raft::Entry>(&record.content))
      note(entry->index, entry->term);
    if (const auto* const end = std::get_if<SnapshotRecord>(&record.content))
      note(end->index, end->term);
  }
  const auto names =
      raft::durable::ListSnapshots(files, disk_.snapshot_directory).value();
  for (const raft::EntryId& end : names.snapshots) note(end.index, end.term);
  for (Record& record : records) Replay(std::move(record), terms);
  ReadSnapshots(files, terms);
}

void WrittenLog::ReadSnapshots(SimFileSystem& files, const Terms& committed) {
  const std::string& directory = disk_.snapshot_directory;
  const auto names = raft::durable::ListSnapshots(files, directory).value();
  for (const raft::EntryId& end : names.snapshots) {
    const std::string name = raft::durable::SnapshotFileName(end);
    snapshots_[name] = PrefixOf(committed, end.index);
    bytes_[name] = files.Bytes(Join(directory, name));
  }
}

std::vector<WrittenLog::Record> WrittenLog::ReadRecords(SimFileSystem& files) {
  std::vector<Record> records;
  const std::vector<std::string> names =
      files.List(disk_.log_directory).value();
  for (const std::string& name : names) {
    if (name == raft::durable::kLostAndFound) continue;
    const std::string& bytes = bytes_[name] =
        files.Bytes(Join(disk_.log_directory, name));
    const auto segment = raft::wal::ParseSegmentName(name);
    if (!segment) continue;
    raft::wal::SegmentReader reader(bytes, segment->sequence, std::nullopt);
    while (const auto read = reader.Next()) {
      const std::string_view data = read->record.data.value_or(
          std::string_view(bytes).substr(read->begin, 0));
      const auto at = static_cast<uint64_t>(data.data() - bytes.data());
      records.push_back({name,
                         reader.records() - 1,
                         read->begin,
                         read->end,
                         at,
                         at + data.size(),
                         read->content,
                         {}});
    }
  }
  return records;
}

void WrittenLog::Replay(Record record, const Terms& committed) {
  Terms log = history_.empty() ? Terms() : history_.back();
  if (!records_.empty()) record.writers = records_.back().writers;
  if (const auto* const entry = std::get_if<raft::Entry>(&record.content)) {
    if (log.size() + 1 < entry->index)  // The earlier segments are gone.
      log = PrefixOf(committed, entry->index);
    log.resize(entry->index);
    record.writers.resize(entry->index, kNoWriter);
    log.back() = entry->term;
    record.writers.back() = records_.size();
  }
  const auto* const end = std::get_if<SnapshotRecord>(&record.content);
  if (end != nullptr && end->index != 0 &&
      (end->index > log.size() || log[end->index - 1] != end->term)) {
    log = PrefixOf(committed, end->index);
    record.writers.assign(end->index, kNoWriter);
  }
  history_.push_back(std::move(log));
  records_.push_back(std::move(record));
}

void WrittenLog::MoveTo(const std::string& directory) {
  disk_.log_directory = Join(directory, "log");
  disk_.snapshot_directory = Join(directory, "snap");
}

std::vector<std::string> WrittenLog::Paths(SimFileSystem& files) const {
  std::vector<std::string> paths;
  for (const auto& [name, bytes] : bytes_) {
    const std::string path =
        Join(snapshots_.contains(name) ? disk_.snapshot_directory
                                       : disk_.log_directory,
             name);
    if (files.Kind(path) == raft::durable::PathKind::kFile)
      paths.push_back(path);
  }
  return paths;
}

std::set<std::string> WrittenLog::SegmentsAbove(Index index) const {
  std::set<std::string> paths;
  for (const Record& record : records_) {
    const auto* const entry = std::get_if<raft::Entry>(&record.content);
    if (entry != nullptr && entry->index > index)
      paths.insert(Join(disk_.log_directory, record.segment));
  }
  return paths;
}

bool WrittenLog::IsIntact(SimFileSystem& files, const std::string& directory,
                          const std::string& name) const {
  return raft::durable::ReadFile(files, Join(directory, name)) ==
         bytes_.at(name);
}

WrittenLog::Harm WrittenLog::HarmOf(SimFileSystem& files,
                                    const Record& record) const {
  const std::string path = Join(disk_.log_directory, record.segment);
  if (files.Kind(path) != raft::durable::PathKind::kFile) return Harm::kFrame;
  const std::string& now = files.Bytes(path);
  const std::string& before = bytes_.at(record.segment);
  if (now.size() < record.end) return Harm::kFrame;
  Harm harm = Harm::kNone;
  for (uint64_t at = record.begin; at < record.end; ++at) {
    if (now[at] == before[at]) continue;
    if (at < record.data_begin || at >= record.data_end) return Harm::kFrame;
    harm = Harm::kData;
  }
  return harm;
}

// A record is verified if it is unharmed and the checksum before it is known:
// from a verified record, from a mark, or because it begins a segment.
std::vector<WrittenLog::Run> WrittenLog::Runs(SimFileSystem& files,
                                              bool has_marks) const {
  std::vector<Run> runs;
  bool knows_checksum = false;
  for (size_t i = 0; i < records_.size(); ++i) {
    const Harm harm = HarmOf(files, records_[i]);
    const bool is_verified =
        harm == Harm::kNone && (knows_checksum || records_[i].number == 0);
    knows_checksum = is_verified || (has_marks && harm != Harm::kFrame);
    if (!is_verified) continue;
    if (runs.empty() || runs.back().last + 1 != i) runs.push_back({i, i});
    runs.back().last = i;
  }
  return runs;
}

bool WrittenLog::Continues(const Run& run, const Terms& snapshot) const {
  const Terms& log = history_[run.last];
  const std::vector<size_t>& writers = records_[run.last].writers;
  const Index index = snapshot.size();
  if (log.size() < index || PrefixOf(log, index) != snapshot) return false;
  const auto in_run = [&](size_t writer) {
    return writer >= run.first && writer <= run.last;
  };
  if (!std::ranges::all_of(std::span(writers).subspan(index), in_run))
    return false;
  if (index == 0 || in_run(writers[index - 1])) return true;
  for (size_t i = run.first; i <= run.last; ++i) {
    const auto* const end = std::get_if<SnapshotRecord>(&records_[i].content);
    if (end != nullptr && end->index == index) return true;
  }
  return false;
}

std::set<Terms> WrittenLog::Recoverable(SimFileSystem& files) const {
  Terms snapshot;
  for (const auto& [name, terms] : snapshots_) {
    if (IsIntact(files, disk_.snapshot_directory, name) &&
        terms.size() > snapshot.size())
      snapshot = terms;
  }
  bool has_number = IsIntact(files, disk_.log_directory, "synced");
  for (size_t i = 1; i < records_.size(); ++i) {
    has_number |= records_[i].number == 1 &&
                  HarmOf(files, records_[i]) == Harm::kNone &&
                  HarmOf(files, records_[i - 1]) == Harm::kNone;
  }
  std::set<Terms> possible;
  for (const bool has_marks : {true, has_number}) {
    std::set<Terms> best = {snapshot};
    for (const Run& run : Runs(files, has_marks)) {
      const Terms& log = history_[run.last];
      if (!Continues(run, snapshot) || EndOf(log) < EndOf(*best.begin()))
        continue;
      if (EndOf(log) > EndOf(*best.begin())) best.clear();
      best.insert(log);
    }
    possible.merge(best);
  }
  return possible;
}

}  // namespace harness
