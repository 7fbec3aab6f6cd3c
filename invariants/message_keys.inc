// The permanent key of each message that a violation can quote; see
// message_key.h. To update this file, run: python3 -m ci.checks.message_table
// clang-format off

// harness/action/apply.cc
{"apply-1", "the node has pending work or a membership that no step reported"},

// harness/durable/disk_model.cc
{"disk_model-1", "a snapshot that was opened is in memory"},

// harness/durable/disk_steps.cc
{"disk_steps-1", "there is no directory"},
{"disk_steps-2", "after an orderly stop, {}"},

// harness/explore/checked_stream.cc
{"checked_stream-1", "there is no memory for a checksum"},

// harness/explore/checkpoint_fuzz.cc
{"checkpoint_fuzz-1", "it is not read again: {}"},
{"checkpoint_fuzz-2", "it says something else the second time"},

// harness/explore/memo.cc
{"memo-1", "a memo cannot have {} slots"},

// harness/explore/model_fuzz.cc
{"model_fuzz-1", "no line is named: {}"},
{"checkpoint_fuzz-1/2", "it is not read again: {}"},
{"checkpoint_fuzz-2/2", "it says something else the second time"},

// harness/explore/part_table.h
{"part_table-1", "{} keys, not {}"},

// harness/explore/state_set.cc
{"state_set-1", "{} slots cannot be told apart"},
{"state_set-2", "a distance of {} cannot be kept"},

// harness/explore/stepper.cc
{"stepper-1", "node {} does not start: {}"},
{"stepper-2", "there is no room for a message alone"},
{"stepper-3", "a link holds more messages than it can"},

// harness/fuzz/fuzz_flags.cc
{"fuzz_flags-1", "{} was set before"},

// harness/fuzz/mutate.cc
{"mutate-1", "{} bytes hold no header"},

// harness/lin/history_fuzz.cc
{"history_fuzz-1", "no words"},
{"history_fuzz-2", "{} on a {}: {}"},
{"history_fuzz-3", "no place: {}"},
{"history_fuzz-4", "it is read back as another:\n{}{}"},

// harness/strategy/byte_settling.cc
{"byte_settling-1", "{} nodes have no byte each"},

// harness/trace/trace_fuzz.cc
{"trace_fuzz-1", "refused without a reason"},
{"trace_fuzz-2", "refused in more than one line"},
{"trace_fuzz-3", "what was written is refused"},
{"trace_fuzz-4", "what was written is another trace"},
{"trace_fuzz-5", "it is written in two ways"},

// harness/wal/wal_directory_fuzz.cc
{"wal_directory_fuzz-1", "{} cannot be written"},
{"wal_directory_fuzz-2", "no directory"},
{"wal_directory_fuzz-3", "no text"},
{"wal_directory_fuzz-4", "no JSON"},
{"wal_directory_fuzz-5", "a report writes"},
{"wal_directory_fuzz-6", "a log that is refused is written to"},
{"wal_directory_fuzz-7", "opened, though there is no log: {}"},
{"wal_directory_fuzz-8", "{}, and a node says: {}"},
{"wal_directory_fuzz-9", "a node has entries up to {}: {}"},

// harness/world/clients.cc
{"clients-1", "client {} already has an open call"},

// harness/world/disk.cc
{"disk-1", "simulated disk failure"},

// harness/world/file_disk.cc
{"file_disk-1", "cannot open the storage: {}"},
{"file_disk-2", "creating a log in etcd's format"},
{"file_disk-3", "initializing the disk"},

// harness/world/network.cc
{"network-1", "only {} messages are in flight, expected at least {}"},
{"network-2", "only {} messages are on the link, expected at least {}"},

// harness/world/proposal.cc
{"proposal-1", "a change of {} nodes cannot be encoded as a ConfChange (v1)"},

// harness/world/replica.cc
{"replica-1", "cannot load snapshot {}: {}"},
{"stepper-1/2", "cannot start node {}: {}"},

// harness/world/replica_bytes.cc
{"replica_bytes-1", "a read context has the unexpected length of {} bytes"},
{"replica_bytes-2", "the membership change number is missing"},
{"replica_bytes-3", "an empty disk rejected the initial snapshot"},

// harness/world/replica_effects.h
{"replica_effects-1", "entry {} is not a command: {}"},
{"replica-1/2", "cannot load snapshot {}: {}"},

// harness/world/sim_disk.cc
{"sim_disk-1", "no write is waiting for an fsync"},
{"sim_disk-2", "an earlier write is still waiting for its fsync"},

// harness/world/sim_file.cc
{"sim_file-1", "bit {} of byte {} is outside a file of {} bytes"},

// harness/world/sim_file_system.cc
{"sim_file_system-1", "Input/output error"},
{"sim_file_system-2", "No space left on device"},
{"sim_file_system-3", "No such file or directory"},
{"sim_file_system-4", "Not a directory"},
{"sim_file_system-5", "file {} is not open"},
{"sim_file_system-6", "File exists"},
{"sim_file_system-7", "Is a directory"},
{"sim_file_system-8", "file {} is open read-only"},
{"sim_file_system-9", "make room in"},
{"sim_file_system-10", " is locked"},
{"sim_file_system-11", "{} and {} are in different directories"},
{"sim_file_system-12", "Directory not empty"},
{"sim_file_system-13", "make the directory"},
{"sim_file_system-14", "sync the directory"},

// harness/world/sim_file_system_crash.cc
{"sim_file_system_crash-1", "got {} crash choices, expected {}"},
{"sim_file_system_crash-2", "file {} does not exist"},

// invariants/linearizability/conflict_fuzz.cc
{"conflict_fuzz-1", "of a {} {:b} {} in conflict:\n{}"},
{"conflict_fuzz-2", "are not"},
{"conflict_fuzz-3", "the conflict of a {} is no small one:\n{}"},
{"conflict_fuzz-4", "of a {} {}:\n{}"},

// invariants/linearizability/lin_fuzz.cc
{"history_fuzz-2/2", "{} on a {}: {}"},
{"lin_fuzz-1", "a small budget"},

// invariants/linearizability/registers/sweep.cc
{"sweep-1", "the last of {} breadths is not all"},

// invariants/linearizability/testing/brute_conflict.cc
{"brute_conflict-1/2", "{} operations are too many"},

// invariants/linearizability/testing/brute_force.cc
{"brute_conflict-1", "{} operations are too many"},

// raft/base/byte_string.cc
{"byte_string-1", "{} of {} bytes"},

// raft/base/error.cc
{"error-1", "requested index is unavailable due to compaction"},
{"error-2", "requested entry at index is unavailable"},
{"error-3", "requested index is older than the existing snapshot"},
{"error-4", "snapshot is temporarily unavailable"},
{"error-5", "requested entries are temporarily unavailable"},
{"error-6", "raft proposal dropped"},
{"error-7", "no election was started"},
{"error-8", "raft: cannot step raft local message"},
{"error-9", "raft: cannot step as peer not found"},
{"error-10", "no correct peer sends this message"},
{"error-11", "bytes do not decode"},
{"error-12", "bad configuration"},
{"error-13", "bad membership change"},
{"error-14", "bad durable state"},
{"error-15", "input or output failed"},
{"error-16", "raft: stopped"},
{"error-17", "unknown error"},

// raft/base/jitter.cc
{"jitter-1", "a jitter cannot be below 0"},

// raft/base/move_only_function.h
{"move_only_function-1", "call of an empty function"},

// raft/base/payload.cc
{"payload-1", "a payload of {} bytes is too large"},

// raft/behaviour/cluster.cc
{"cluster-1", "an empty storage takes a configuration"},
{"cluster-2", "no node: {}"},
{"cluster-3", "a storage thread's answer was refused"},
{"cluster-4", "the storage has a newer snapshot"},
{"cluster-5", "entry {} does not decode"},
{"cluster-6", "a vote was refused"},
{"cluster-7", "node {} was not elected"},

// raft/behaviour/impossible_fuzz.cc
{"impossible_fuzz-1", "it cannot be, and is taken"},
{"impossible_fuzz-2", "refused, it changed the core"},
{"impossible_fuzz-3", "the short cut leads elsewhere"},
{"impossible_fuzz-4", "it cannot be, and the node took it"},
{"impossible_fuzz-5", "refused, it changed the node"},

// raft/cluster/http/append_stream.cc
{"append_stream-1", "a message of type {} on a stream of appends"},
{"append_stream-2", "an entry behind the last of {}"},
{"append_stream-3", "an append ends {} entries too early"},

// raft/cluster/http/incoming_bytes.cc
{"incoming_bytes-1", "{} of {} bytes were taken"},

// raft/cluster/http/streams_fuzz.cc
{"streams_fuzz-1", "it depends on how it is cut"},
{"streams_fuzz-2", "messages are read back as others"},
{"streams_fuzz-3", "appends are read back as others"},

// raft/cluster/http/web/http_fuzz.cc
{"streams_fuzz-1/2", "it depends on how it is cut"},

// raft/cluster/http/web/parser.cc
{"parser-1", "a head may have {} bytes"},
{"parser-2", "{} of {} bytes were read"},
{"parser-3", "the message has not ended"},
{"parser-4", "no head says yet whether the connection goes on"},
{"parser-5", "no head says yet how long the body is"},

// raft/cluster/http/web/request.cc
{"request-1", "a request '{} {}' to {}"},
{"request-2", "an answer has status {}"},

// raft/confchange/changer.cc
{"changer-1", "{:x} is reserved for a storage thread"},
{"changer-2", "unexpected conf type {}"},
{"changer-3", "removed all voters"},
{"changer-4", "{:x} is a member, and nothing is known of it"},
{"changer-5", "nothing is known of the member {:x}"},
{"changer-6", "members are out of order in {}"},
{"changer-7", "{:x} is followed and no member of {}"},
{"changer-8", "{} is in LearnersNext, but not Voters[1]"},
{"changer-9", "{} is in LearnersNext, but is already marked as learner"},
{"changer-10", "{} is in Learners and Voters[1]"},
{"changer-11", "{} is in Learners, but is not marked as learner"},
{"changer-12", "no progress for {}"},
{"changer-13", "cfg.LearnersNext must be nil when not joint"},
{"changer-14", "AutoLeave must be false when not joint"},
{"changer-15", "can't apply simple config change in joint config"},
{"changer-16", "more than one voter changed without entering joint config"},
{"changer-17", "a simple change leads to {}"},
{"changer-18", "config is already joint"},
{"changer-19", "can't make a zero-voter config joint"},
{"changer-20", "a joint change leads to {}, which is not"},
{"changer-21", "can't leave a non-joint config"},
{"changer-22", "nobody votes after leaving {}"},

// raft/confchange/changer_fuzz.cc
{"changer_fuzz-1", "a list is not sorted or names somebody twice"},
{"changer_fuzz-2", "the progress says otherwise who is a learner"},
{"changer_fuzz-3", "not the members have a progress"},
{"changer_fuzz-4", "it is not sound"},
{"changer_fuzz-5", "its ConfState is refused"},
{"changer_fuzz-6", "its ConfState leads elsewhere"},
{"changer_fuzz-7", "its ConfState is not its own equal"},
{"changer_fuzz-8", "a change was made in place"},
{"changer_fuzz-9", "refused for another reason"},
{"changer_fuzz-10", "leaving a joint configuration is refused"},
{"changer_fuzz-11", "a joint configuration follows a joint one"},
{"changer_fuzz-12", "nobody votes any more"},
{"changer_fuzz-13", "another change was made"},

// raft/confchange/restore.cc
{"restore-1", "no membership is equivalent to this ConfState"},
{"restore-2", "a configuration with {} outgoing voters was restored as {}"},

// raft/core/config.cc
{"config-1", "cannot use none as id"},
{"config-2", "cannot use local target as id"},
{"config-3", "heartbeat tick must be greater than 0"},
{"config-4", "election tick must be greater than heartbeat tick"},
{"config-5", "jitter cannot be null"},
{"config-6", "max inflight messages must be greater than 0"},
{"config-7", "max inflight bytes must be >= max message size"},
{"config-8", "CheckQuorum must be enabled when ReadOnlyOption is ReadOnlyLeaseBased"},

// raft/core/election.cc
{"election-1", "this node leads already"},
{"election-2", "this node is no voter, or has yet to install a snapshot"},
{"election-3", "a committed membership change has yet to be applied"},
{"election-4", "{:x} asks {:x} for its vote as {}"},
{"election-5", "{:x} promised {} ticks, which are more than a timeout of {}"},
{"election-6", "{:x} votes at term {} for a candidate of {}"},
{"election-7", "{:x} votes for {:x} and {:x} at term {}"},
{"election-8", "{:x} checks its quorum as {}"},
{"election-9", "{:x} is to hand over to {:x}, which is no voter"},
{"election-10", "{:x} tells {:x} to campaign and, as {}, hands over to {:x}"},

// raft/core/known_commits.cc
{"known_commits-1", "the term of the committed entry {}: {}"},

// raft/core/lease.cc
{"lease-1", "{:x} echoes a heartbeat of {}, and it is {}"},

// raft/core/lower_term.cc
{"lower_term-1", "term {} is not below {}"},

// raft/core/membership.cc
{"membership-1", "error scanning unapplied entries [{}, {}): {}"},
{"membership-2", "possible unapplied conf change at index {} (applied to {})"},
{"membership-3", "must transition out of joint config first"},
{"membership-4", "not in joint state; refusing empty conf change"},
{"membership-5", "must provide at least one peer to Bootstrap"},
{"membership-6", "can't bootstrap a nonempty Storage"},
{"membership-7", "a bootstrap change was checked and cannot be made"},

// raft/core/possibility.cc
{"possibility-1", "no node refuses itself"},
{"possibility-2", "this node was not in its term"},
{"possibility-3", "it has a term"},
{"possibility-4", "nobody else may ask for it"},
{"possibility-5", "it is for a storage thread"},
{"possibility-6", "no peer has this id"},
{"possibility-7", "it has no term"},
{"possibility-8", "no node sends it to itself"},
{"possibility-9", "index too large"},
{"possibility-10", "entries are not contiguous"},
{"possibility-11", "terms of entries are out of order"},
{"possibility-12", "impossible {} from {}: {}"},
{"possibility-13", "term too large"},
{"possibility-14", "it has no entries"},
{"possibility-15", "it asks for other than one read"},
{"possibility-16", "it acknowledges what was never sent"},
{"possibility-17", "it echoes what was never sent"},
{"possibility-18", "this node leads the term"},
{"possibility-19", "it commits what this node does not have"},
{"possibility-20", "its snapshot is of no term that was"},
{"possibility-21", "its configuration cannot be"},
{"possibility-22", "there is no storage thread"},
{"possibility-23", "it applied what was not handed out"},
{"possibility-24", "storage does not have the snapshot"},
{"possibility-25", "storage does not have the entry"},

// raft/core/proposals.cc
{"proposals-1", "a membership change of {} bytes came in and does not decode"},
{"proposals-2", "a membership change is pending at {}, and the log ends at {}"},
{"proposals-3", "{:x} appends entries of term {}, which it does not lead"},
{"proposals-4", "{:x} appends no entries at term {}"},
{"proposals-5", "entries up to {} were appended, and {} is the last"},

// raft/core/raft.cc
{"raft-1", "{:x} state.commit {} is out of range [{}, {}]"},
{"raft-2", "applied({}) is out of range [prevApplied({}), committed({})]"},
{"raft-3", "{:x} goes back from term {} to {}"},
{"raft-4", "a jitter of {} ticks was drawn from [0, {})"},
{"raft-5", "{:x} follows itself at term {}"},
{"raft-6", "invalid transition [leader -> pre-candidate]"},
{"raft-7", "invalid transition [leader -> candidate]"},
{"raft-8", "invalid transition [follower -> leader]"},
{"raft-9", "{:x} wins term {}, in which it voted for {:x}"},
{"raft-10", "{:x} wins term {}, which {:x} leads"},
{"raft-11", "{:x} leads without being a member"},
{"raft-12", "empty entry was dropped"},
{"raft-13", "message should not be self-addressed when sending {}"},
{"raft-14", "{:x} passes {} on to {:x}"},
{"raft-15", "this node has promised its leader some more ticks"},
{"raft-16", "{:x} leads term {} and follows {:x}"},

// raft/core/read_only.cc
{"read_only-1", "a read at index {} comes after one at {}"},

// raft/core/reads.cc
{"reads-1", "a request for {} reads was taken"},
{"reads-2", "a read waits for entry {}, and {} is committed"},

// raft/core/replication.cc
{"replication-1", "{:x} sends entries to {:x} at term {}, which it does not lead"},
{"replication-2", "{:x} is to be sent entry 0"},
{"replication-3", "{:x} is not sent entry {}, which is next"},
{"replication-4", "{:x} sends heartbeats at term {}, which it does not lead"},
{"replication-5", "{:x} matches up to {}, {} is next, and the log ends at {}"},
{"replication-6", "{:x} counts matches at term {}, which it does not lead"},

// raft/core/snapshots.cc
{"snapshots-1", "unexpected error ({})"},
{"snapshots-2", "need non-empty snapshot"},
{"snapshots-3", "unable to restore config {}: {}"},
{"snapshots-4", "the log ends at {} and is committed up to {} after a snapshot at {}"},
{"snapshots-5", "{:x} waits for a snapshot that it was not sent"},

// raft/driver.cc
{"driver-1", "there is nothing to take"},
{"driver-2", "no write waits"},
{"driver-3", "there is nothing to hear of"},
{"driver-4", "a Ready is durable at stage {}, where none is written"},
{"driver-5", "there is nothing to apply"},
{"driver-6", "batch {} of {} is applied"},
{"driver-7", "nothing is being applied"},
{"driver-8", "{} entries are applied too early"},
{"driver-9", "an own answer failed: {}"},

// raft/driver_fuzz.cc
{"driver_fuzz-1", "no first snapshot"},
{"driver_fuzz-2", "the term went back"},
{"driver_fuzz-3", "commit went back"},
{"driver_fuzz-4", "application has a gap"},
{"driver_fuzz-5", "no change, and it failed"},
{"driver_fuzz-6", "a change failed out of order"},
{"driver_fuzz-7", "the node does not start"},
{"driver_fuzz-8", "an impossible message changed the node"},

// raft/durable/disk_storage/disk_appender.cc
{"disk_appender-1", "{} writes are said to be durable, and one was not synced"},

// raft/durable/disk_storage/disk_storage.cc
{"disk_storage-1", "a log is written up to {} and shown up to {}"},

// raft/durable/disk_storage/disk_storage_open.cc
{"disk_storage_open-1", "{} is the log of another node or cluster"},
{"disk_storage_open-2", "the snapshot at {} is listed behind that at {}"},
{"disk_storage_open-3", "{} begins behind {}, and no snapshot in {} that can be read and was recorded leads there{}{}"},
{"disk_storage_open-4", "{} is no snapshot: left alone"},
{"disk_storage_open-5", "no snapshot is to be kept"},
{"disk_storage_open-6", "{} has snapshots, but {} {}"},
{"disk_storage_open-7", "has no log for them"},
{"disk_storage_open-6/2", "is not there"},

// raft/durable/disk_storage/disk_view.cc
{"disk_view-1", "entry {} is the last in memory of a log up to {}"},
{"disk_view-2", "entry {} of a log up to {} is looked for"},
{"disk_view-3", "entries' hi({}) is out of bound lastindex({})"},
{"disk_view-4", "entry {} was read back and is not there"},
{"disk_view-5", "the end of a snapshot, {}, was read back and is not there"},
{"disk_view-6", "write {} that replaces entries is shown after {}"},
{"disk_view-7", "what was prepared is shown too late"},
{"disk_view-8", "missing log entry [last: {}, append at: {}]"},
{"disk_view-9", "no entries have {} bytes"},
{"disk_view-10", "entry {} is shown behind entry {}"},
{"disk_view-11", "an answer to write {} that replaces entries comes after {}"},
{"disk_view-12", "entries up to {} were written of a log up to {}"},
{"disk_view-13", "a snapshot at {} of a log up to {}"},
{"disk_view-14", "a log behind {} does not follow on a snapshot at {}"},

// raft/durable/disk_storage/disk_view_read.cc
{"disk_view_read-1", "nothing says where entry {} is"},
{"disk_view_read-2", "entry {} is read back, and those from {} are here"},
{"disk_view_read-3", "no entries were read back"},
{"disk_view_read-4", "{} entries were read back, {} to {}"},
{"disk_view_read-5", "entries from {} on were wanted, and {} others were read"},

// raft/durable/disk_storage/disk_writer.cc
{"disk_writer-1", "{} snapshots of a log up to {} are out of order"},
{"disk_writer-2", "a snapshot at {} comes after one at {}"},
{"disk_writer-3", "write {} that replaces entries comes after {}"},
{"disk_writer-4", "a snapshot at {} is of a log up to {}"},
{"disk_writer-5", "of {} snapshots {} are to be kept"},

// raft/durable/file_system/paths.cc
{"paths-1", "cannot read "},
{"paths-2", ": it is longer than there is memory"},
{"parser-2/2", "{} of {} bytes were read"},
{"paths-3", "a file in {} has no name"},

// raft/durable/snapshots/snapshot_directory.cc
{"snapshot_directory-1", "a snapshot of nothing"},
{"snapshot_directory-2", "a snapshot at {} has data of {} bytes, and {} others"},
{"snapshot_directory-5", "cannot save {}: its {} bytes exceed the limit of {}"},
{"snapshot_directory-3", "{} is not made: its data changed meanwhile"},
{"snapshot_directory-4", "{} is damaged: {}"},

// raft/durable/snapshots/snapshot_file.cc
{"snapshot_file-1", "a file for a snapshot of nothing, term {}"},
{"snapshot_file-2", "its bytes are not a snapshot file's"},
{"snapshot_file-5", "its {} bytes exceed the limit of {}"},
{"snapshot_file-3", "its checksum does not fit its data"},
{"snapshot_file-4", "it ends at {} of term {}, not as its name says"},

// raft/durable/snapshots/snapshot_file_fuzz.cc
{"trace_fuzz-1/2", "refused without a reason"},
{"snapshot_file_fuzz-1", "another snapshot than its name says"},
{"snapshot_file_fuzz-2", "another snapshot is read after it was written again"},

// raft/durable/wal/contents.cc
{"contents-1", "metadata that is not that of the files before"},
{"contents-2", "entry {} is in the place of {}"},
{"contents-3", "an entry of index 0"},
{"contents-4", "entry {} behind entry {}: those between are missing"},
{"contents-5", "another entry {} of term {}"},
{"contents-6", "a state that is said to be entry {}"},
{"contents-7", "entry {} is kept behind {}"},
{"disk_view-9/2", "no entries have {} bytes"},
{"contents-8", "a state of term {} behind one of term {}"},
{"contents-9", "entry {} of term {} behind one of term {}"},
{"contents-10", "commit {} where the log ends at {}"},

// raft/durable/wal/directory.cc
{"directory-1", "the segment {} is missing, which `tail` names"},
{"directory-2", "there is no log in it"},
{"directory-3", "no segments lead to {} snapshots"},
{"directory-4", "of no segments some are kept for {}"},
{"directory-5", "the log begins with {}, behind the snapshot at {}: segments are missing"},
{"directory-6", "segment {} is missing or there twice, between {} and {}"},

// raft/durable/wal/entry_places.cc
{"entry_places-1", "an entry of index 0 stands at {}"},
{"entry_places-2", "entry {} stands at {}, and {} before it at {}"},

// raft/durable/wal/frame.cc
{"frame-1", "a frame of {} bytes and {} more has no length word"},
{"frame-2", "there is no room for a length word at {} of {} bytes"},
{"frame-3", "no frame holds {} bytes"},
{"frame-4", "offset {} is outside of {} bytes"},

// raft/durable/wal/log.cc
{"log-12", "open_segments_max is {}, but a new segment needs 2"},
{"log-1", "{} bytes are written to a segment of {}, and {} are open"},
{"log-2", "entry {} of {} bytes is too long for a log"},
{"log-3", "entry {} where the log ends before {}"},
{"log-4", "{} entries are numbered up to {}"},
{"log-5", "a state of term {} is written behind one of term {}"},
{"log-6", "a snapshot of nothing is recorded"},
{"log-7", "a snapshot has too many members for a log"},
{"log-8", "a segment of {} bytes was synced up to {}"},
{"log-9", "the last segment is to go"},
{"log-10", "{} segments have {} locks"},
{"log-11", "the log is closed"},

// raft/durable/wal/log_open.cc
{"log_open-1", "{} is there already"},
{"log_open-2", "the metadata are too long for a log"},
{"log_open-3", "a log is born with {} entries from {} on, and {} are committed"},
{"log_open-4", "entry {} is too long for a log"},
{"log_open-5", "of {} segments those in [{}, {}) are the log"},
{"log_open-6", "{} is being changed"},
{"log_open-7", "{} bytes are torn at {} of {}"},
{"log_open-8", "records were read up to {} of {} bytes"},
{"log_open-9", "cut {} bytes at {}:{} ({}); if this disk lies, an acknowledged entry may be among them"},
{"log_open-10", "{} is not the log's: left alone"},

// raft/durable/wal/read_entries.cc
{"read_entries-1", "{} is damaged at {}: {} (entry {} was to be read)"},
{"read_entries-2", "entry {} in the place of {}"},
{"read_entries-3", "{} is read before it is open"},
{"read_entries-4", "the records end here"},
{"disk_view_read-1/2", "nothing says where entry {} is"},
{"read_entries-5", "the place of entry {} comes behind that of {}"},

// raft/durable/wal/read_log.cc
{"read_log-1", "; it is entry {} of term {}, {}"},
{"read_log-2", "which is committed"},
{"read_log-3", "not known to be committed"},
{"read_log-4", "{} is damaged at {}: {} (before it: entries up to {}, commit {})"},
{"read_log-5", "the number of another log"},
{"read_log-6", "the records end before those of its head do"},
{"read_log-7", "zeros behind the last record, and a segment after it"},
{"read_log-8", "{}, and no crash did that: {}"},
{"read_log-9", "a record at {} of {} bytes is torn"},
{"read_log-10", "segment {} of {} is read"},
{"read_log-11", "it names no segment"},
{"snapshot_directory-4/2", "{} is damaged: {}"},

// raft/durable/wal/record.cc
{"record-1", "a record of type {} has fields of another"},
{"record-2", "a mark that ends with a 0, as torn records do"},

// raft/durable/wal/segment_reader.cc
{"segment_reader-1", "a length of zero with something behind it"},
{"segment_reader-2", "the file ends inside a length"},
{"segment_reader-3", "a length that no writer writes"},
{"segment_reader-4", "the file ends inside the record"},
{"segment_reader-5", "padding that is not zeros"},
{"segment_reader-6", "a record of a type that cannot be here"},
{"segment_reader-7", "a mark in a log without a number"},
{"segment_reader-8", "a mark that was not written here"},
{"segment_reader-9", "data that are not of the record's type"},
{"segment_reader-10", "a checksum that does not fit the data"},
{"segment_reader-11", "{} is read of a file from {} on"},
{"segment_reader-12", "bytes that are no record's"},
{"segment_reader-13", "a record ends at {}, and its file at {}"},

// raft/durable/wal/segment_writer.cc
{"segment_writer-1", "a head at {}"},
{"segment_writer-2", "a record before the head"},
{"segment_writer-3", "a segment of {} bytes is synced up to {}"},
{"segment_writer-4", "a frame begins at {}"},

// raft/durable/wal/tail_file.cc
{"tail_file-1", " is damaged: it names no segment"},

// raft/durable/wal/term_ranges.cc
{"term_ranges-1", "the term at {} of a log from {} to {}"},
{"term_ranges-2", "no term is known behind {}"},
{"term_ranges-3", "{} is cut where a log begins behind {}"},
{"term_ranges-4", "{} ranges of terms are left of the entries from {} to {}"},

// raft/durable/wal/torn_tail.cc
{"torn_tail-1", "a whole frame ends at unit {} of {}"},
{"torn_tail-2", "a frame at {} of {} bytes cannot be read"},
{"torn_tail-3", "it was synced before the file got its name"},
{"torn_tail-4", "the record at {} shows that it was synced"},
{"torn_tail-5", "records follow from {} up to the end of the log"},
{"torn_tail-6", "no write that a crash cut short leaves this"},

// raft/durable/wal/wal_record_fuzz.cc
{"wal_record_fuzz-4", "another value is read back"},
{"wal_record_fuzz-1", "other bytes are written for what was read"},
{"wal_record_fuzz-5", "nothing was omitted, and other bytes are written"},
{"wal_record_fuzz-2", "another record is written for the one that was read"},
{"wal_record_fuzz-3", "another frame is written for the one that was read"},

// raft/durable/wal/wal_segment_fuzz.cc
{"wal_segment_fuzz-1", "another frame is written for the one at {}"},
{"wal_segment_fuzz-2", "it stops at {} instead of {}"},
{"wal_segment_fuzz-3", "something is behind the end"},
{"wal_segment_fuzz-4", "damage without a reason"},

// raft/example/kv/command.cc
{"command-1", "a command is cut short, has bytes left over or holds a malformed number"},
{"command-2", "a command of an unknown kind"},

// raft/example/kv/gob.cc
{"gob-1", "the field {} is no text"},
{"gob-2", "the field {} is of a type without a name"},
{"gob-3", "a value of a type that is not described"},
{"gob-4", "a field that is not one"},
{"gob-5", "the value does not end where it should"},
{"gob-6", "not a description and a value"},
{"gob-7", "the description is not one of a struct"},

// raft/example/kv/gob_fuzz.cc
{"gob_fuzz-1", "gob: "},
{"gob_fuzz-2", "no reason"},
{"gob_fuzz-3", "read back as another"},

// raft/example/kv/kv_fuzz.cc
{"kv_fuzz-1", "bytes were refused without a reason"},
{"kv_fuzz-2", "a command has two encodings"},
{"kv_fuzz-3", "a repetition has another outcome"},
{"kv_fuzz-4", "a store has two snapshots"},
{"kv_fuzz-5", "a snapshot restores another store"},
{"kv_fuzz-6", "equal stores have different fingerprints"},

// raft/example/kv/store.cc
{"store-1", "the snapshot of a store is cut short or holds a malformed number"},
{"store-2", "the snapshot of a store has keys or clients out of order, an outcome with unknown flags, what is no session, or bytes left over"},

// raft/example/kv_server/call_fuzz.cc
{"call_fuzz-1", "a request was refused without a reason"},
{"call_fuzz-2", "it is read as another"},
{"call_fuzz-3", "a tag is read as another"},
{"call_fuzz-4", "raftexample's members do not know that"},

// raft/log/log_fuzz.cc
{"log_fuzz-1", "another index is committed"},
{"log_fuzz-2", "applied is beyond applying"},
{"log_fuzz-3", "applying is beyond committed"},
{"log_fuzz-4", "the log begins elsewhere"},
{"log_fuzz-5", "the log ends elsewhere"},
{"log_fuzz-6", "an entry has another term"},
{"log_fuzz-7", "there is an entry too many"},
{"log_fuzz-8", "the log cannot be read"},
{"log_fuzz-9", "other entries are read"},
{"log_fuzz-10", "another answer to an append"},
{"log_fuzz-11", "a snapshot is handed out too late"},
{"log_fuzz-12", "another entry is applied"},
{"log_fuzz-13", "what is applied is not durable"},
{"log_fuzz-14", "the storage refuses to compact"},
{"log_fuzz-15", "what is stable is not durable"},
{"log_fuzz-16", "something else than what is stable is durable"},

// raft/log/raft_log.cc
{"raft_log-1", "storage says that it has the entries [{}, {}]"},
{"raft_log-2", "unexpected error when getting the last term at {}: {}"},
{"snapshots-1/2", "unexpected error ({})"},
{"raft_log-3", "entry {} conflict with committed entry [committed({})]"},
{"raft_log-4", "index, {}, is out of range [{}]"},
{"raft_log-5", "after({}) is out of range [committed({})]"},
{"raft_log-6", "tocommit({}) is out of range [lastIndex({})]. Was the raft log corrupted, truncated, or lost?"},
{"raft_log-7", "a snapshot at {} would take back what is committed up to {}"},
{"raft_log-8", "applying entry size ({}-{})={} not positive"},
{"raft_log-9", "unexpected error when getting unapplied entries ({})"},
{"raft_log-10", "applying({}) is out of range [prevApplying({}), committed({})]"},
{"raft-2/2", "applied({}) is out of range [prevApplied({}), committed({})]"},
{"raft_log-11", "invalid slice {} > {}"},
{"raft_log-12", "slice[{},{}) out of bound [{},{}]"},
{"raft_log-13", "entries[{}:{}) is unavailable from storage"},
{"raft_log-14", "got 0 entries in [{}, {})"},
{"raft_log-15", "asked for the entries [{}, {}), storage gave {} others"},
{"raft_log-16", "committed={}, applied={}, applying={}, unstable.offset={}, unstable.offsetInProgress={}, len(unstable.Entries)={}"},

// raft/log/storage_guard.h
{"storage_guard-1", "cannot read the log storage"},

// raft/log/unstable.cc
{"unstable-1", "entries before {} are being written, and [{}, {}) are unstable"},
{"unstable-2", "{} entries are numbered from {} to {}"},
{"unstable-3", "entry {} is appended to a log that starts after {}"},
{"unstable-4", "invalid unstable.slice {} > {}"},
{"unstable-5", "unstable.slice[{},{}) out of bound [{},{}]"},

// raft/quorum/joint.cc
{"joint-1", "the voter {:x} does not come after {:x}"},

// raft/quorum/quorum_fuzz.cc
{"log_fuzz-1/2", "another index is committed"},
{"quorum_fuzz-1", "the votes decide otherwise"},
{"quorum_fuzz-2", "Contains is wrong"},
{"quorum_fuzz-3", "All is wrong"},

// raft/raw_node.cc
{"raw_node-1", "a local message failed: {}"},

// raft/raw_node_ready.cc
{"raw_node_ready-1", "{:x} overlooks a Ready"},
{"raw_node_ready-2", "two accepted Ready structs without call to Advance"},
{"raw_node_ready-3", "{:x} has not heard that entry {} is applied"},
{"raw_node_ready-4", "entry {} is handed out behind {}"},
{"raw_node_ready-5", "{:x} has not heard {} answers to its last Ready"},
{"raw_node_ready-6", "Advance must not be called when using AsyncStorageWrites"},

// raft/storage/entry_chunks.cc
{"entry_chunks-1", "cannot drop {} of {} entries"},

// raft/storage/memory_storage.cc
{"disk_view-3/2", "entries' hi({}) is out of bound lastindex({})"},
{"memory_storage-1", "the entries [{}, {}) are asked for"},
{"memory_storage-2", "no snapshot replaces the one at {}"},
{"memory_storage-3", "snapshot {} is out of bound lastindex({})"},
{"memory_storage-4", "compact {} is out of bound lastindex({})"},
{"unstable-2/2", "{} entries are numbered from {} to {}"},
{"disk_view-8/2", "missing log entry [last: {}, append at: {}]"},

// raft/tracker/inflights.cc
{"inflights-1", "cannot add into a full inflights"},
{"inflights-2", "a message up to entry {} is sent after one up to {}"},
{"inflights-3", "a message of {} bytes is one of {} bytes in flight"},

// raft/tracker/progress.cc
{"progress-1", "{} waits for a snapshot at {}"},
{"progress-2", "a snapshot at {} is sent to who has the log up to {}"},
{"progress-3", "sending append in unhandled state {}"},

// raft/tracker/tracker.cc
{"tracker-1", "{} has what only joint configurations have"},
{"tracker-2", "{:x} is to be a member of {}, which is not sorted"},
{"tracker-3", "{:x} is to leave {}, which is not sorted"},
{"tracker-4", "peer {:x} begins with match {} and next {}"},
{"tracker-5", "peer {:x} is already tracked"},

// raft/wire/conf_change_codec.cc
{"conf_change_codec-1", "a membership change of {} bytes was encoded in {}"},
{"conf_change_codec-2", "type of change"},
{"conf_change_codec-3", "a membership change"},

// raft/wire/decode.cc
{"decode-1", "type of entry"},
{"decode-2", "more than {} levels of responses"},
{"decode-3", "type of message"},
{"decode-4", "an entry"},
{"decode-5", "a hard state"},

// raft/wire/encode.cc
{"encode-2", "cannot encode {} bytes: no reader accepts more than {}"},
{"encode-1", "{} bytes were encoded where {} fit"},
{"decode-2/2", "more than {} levels of responses"},

// raft/wire/reader.cc
{"reader-1", "cannot decode {}: {}"},
{"reader-2", "{} at byte {}, where {} are read"},
{"reader-3", "{} at byte {}"},
{"reader-4", "too large a field number"},
{"reader-5", "a number that does not end"},
{"reader-6", "a number that does not fit in 64 bits"},
{"reader-7", "a bad length {}"},
{"reader-8", "a fixed number that does not end"},
{"reader-9", "a field with the number 0"},
{"reader-10", "a field with the wire type {}"},

// raft/wire/reader.h
{"reader-11", "too many bytes"},

// raft/wire/wire_fuzz.cc
{"kv_fuzz-1/2", "bytes were refused without a reason"},
{"wire_fuzz-1", "protobuf refuses what was accepted"},
{"wire_fuzz-2", "protobuf reads something else: {}"},
{"wire_fuzz-3", "{} bytes were encoded in {}"},
{"wire_fuzz-4", "protobuf writes other bytes: {}"},
{"wire_fuzz-5", "not what was encoded: {}"},
{"wire_fuzz-6", "bytes that are given away are read as something else"},
