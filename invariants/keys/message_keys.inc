// The permanent key of each message that a violation can quote; see
// message_key.h. To update this file, run: python3 -m ci.checks.message_table
// clang-format off

// harness/action/core_backend.cc
{"apply-1", "the node has pending work or a membership that no step reported"},

// harness/backends/node/checks/core_probe.cc
{"core_probe-1", "the log has an entry at index {} that no node wrote"},

// harness/backends/node/checks/history_check.cc
{"history_check-1", "the workload's history does not fit its model: {}"},

// harness/backends/node/checks/impostors.cc
{"impostors-1", "a copy of node {} cannot start: {}"},

// harness/backends/node/host.cc
{"host-1", "it sends to the unknown node {}"},

// harness/backends/node/host_calls.cc
{"host_calls-1", "a caller of node {} would block for ever"},

// harness/backends/node/host_start.cc
{"host_start-1", "the workload's log fails on the initial members of node {}: {}"},
{"host_faults-1", "cannot create the log of node {}"},

// harness/backends/node/node_disk.cc
{"node_disk-1", "cannot create the simulated directory {}"},
{"node_disk-2", "cannot move the simulated directory {}"},

// harness/backends/node/operations.cc
{"operations-1", "the workload returned an empty command, which a node refuses"},

// harness/backends/node/process.cc
{"process-1", "the workers of node {} never become idle"},

// harness/backends/node/sim_executor.cc
{"sim_executor-1", "the simulator has no action for another worker named '{}'"},
{"sim_executor-2", "the simulator supports one timer per node"},

// harness/backends/node/workload.h
{"workload-1", "Draw::Below needs a positive bound"},

// harness/backends/node/workload_files.cc
{"oracle-1", "Workload::make returned null"},
{"workload_files-1", "Workload::open fails on an empty directory: {}"},

// harness/conformance/log_stores_fuzz.cc
{"log_stores_fuzz-1", "power cut"},
{"log_stores_fuzz-2", "{}\n  The last events:{}"},

// harness/durable/disk_model.cc
{"disk_model-1", "a snapshot that was opened is in memory"},

// harness/durable/disk_steps.cc
{"disk_steps-1", "there is no directory"},
{"disk_steps-2", "after an orderly stop, {}"},

// harness/durable/file_systems_fuzz.cc
{"file_systems_fuzz-1", "another error"},
{"file_systems_fuzz-2", "sync everything: "},
{"file_systems_fuzz-3", "open to write"},
{"file_systems_fuzz-4", "open to read"},
{"file_systems_fuzz-5", "kind of"},
{"file_systems_fuzz-6", "rename to "},
{"file_systems_fuzz-7", "make directory"},
{"file_systems_fuzz-8", "{} in open file {} ({}): {}"},
{"file_systems_fuzz-9", "read {} at {}"},
{"file_systems_fuzz-10", "truncate to {}"},
{"file_systems_fuzz-11", "write {} at {}"},
{"file_systems_fuzz-12", "{} differs from POSIX\n  expected {}\n  got      {}\nThe calls before:\n  {}"},
{"file_systems_fuzz-13", "SimFileSystem after a power cut"},
{"file_systems_fuzz-14", "ForgetfulFileSystem after a kill"},
{"file_systems_fuzz-15", "cannot create a folder in {}"},

// harness/durable/log_steps.cc
{"log_steps-1", "no directory"},

// harness/explore/checked_stream.cc
{"checked_stream-1", "out of memory for a checksum"},

// harness/explore/checkpoint_fuzz.cc
{"checkpoint_fuzz-1", "the written checkpoint does not parse: {}"},
{"checkpoint_fuzz-2", "the checkpoint changed in a round trip"},

// harness/explore/memo.cc
{"memo-1", "a memo cannot have {} slots"},

// harness/explore/model_fuzz.cc
{"model_fuzz-1", "the error has no line number: {}"},
{"checkpoint_fuzz-1/2", "the written model does not parse: {}"},
{"checkpoint_fuzz-2/2", "the model changed in a round trip"},

// harness/explore/moves.cc
{"trail-1", "the message of a move is not in flight"},

// harness/explore/part_table.h
{"part_table-1", "{} keys, not {}"},

// harness/explore/state_set.cc
{"state_set-1", "too many slots: {}"},
{"state_set-2", "distance {} is too large"},

// harness/explore/stepper.cc
{"stepper-1", "node {} does not start: {}"},
{"stepper-2", "the empty network has no capacity for one message"},

// harness/explore/trail.cc
{"trail-2", "a state of the counterexample cannot be reproduced"},
{"trail-3", "the counterexample's states lead to no violation"},
{"trail-4", "the counterexample has no violation"},

// harness/explore/worlds.cc
{"stepper-3", "a link holds more messages than it can"},

// harness/fuzz/fuzz_flags.cc
{"fuzz_flags-1", "{} was not validated"},

// harness/lin/history_fuzz.cc
{"history_fuzz-1", "a non-linearizable history has no explanation"},
{"history_fuzz-2", "wrong result from {} for model {}: {}"},
{"history_fuzz-3", "the parse error does not name the file: {}"},
{"history_fuzz-4", "the history changed in a round trip:\n{}{}"},

// harness/run/golden.cc
{"golden-1", "unknown strategy '{}'"},

// harness/run/long_trace.cc
{"long_trace-1", "it has been confirmed"},

// harness/strategy/byte_settling.cc
{"byte_settling-1", "too many nodes to encode: {}"},

// harness/strategy/pct.cc
{"pct-1", "the PCT depth must be at least 1"},

// harness/subject/reply_fuzz.cc
{"reply_fuzz-1", "the error about a reply is not printable"},
{"reply_fuzz-2", "the reply changed in a round trip"},
{"reply_fuzz-3", "a copy of the world took another course"},
{"reply_fuzz-4", "the description of a node is not printable"},
{"reply_fuzz-5", "the violation lacks a key or is not printable"},
{"reply_fuzz-6", "the name or the error of a hello is not printable"},

// harness/trace/end_of_run.cc
{"end_of_run-1", "simulated clients do not send this kind of command"},

// harness/trace/minimize/shrinker.cc
{"shrinker-1", "the trace has no violation"},

// harness/trace/trace.cc
{"replay-1", "the trace needs its subject"},
{"trace-1", "the trace is no stand-in"},
{"signature-1", "a violation of {} has no key"},

// harness/trace/trace_fuzz.cc
{"trace_fuzz-1", "the error message is empty"},
{"trace_fuzz-2", "the error message has several lines"},
{"trace_fuzz-3", "the written trace does not parse"},
{"trace_fuzz-4", "the trace changed in a round trip"},
{"trace_fuzz-5", "the text changed in a round trip"},

// harness/trace/watchdog.cc
{"watchdog-1", "a thread has two watchdogs"},

// harness/wal/member/idle_checks.cc
{"idle_checks-1", "a healthy member reports: {}"},
{"idle_checks-2", "a healthy member reports a problem"},
{"idle_checks-3", "an idle member has not applied its log"},
{"idle_checks-4", "a snapshot has failed"},
{"idle_checks-5", "the member exchanges ids against its options, or the reverse"},
{"idle_checks-6", "the member has not published its directory id"},
{"idle_checks-7", "the newest snapshot file ends at {}, but the node reports {}"},
{"idle_checks-8", "the file {} is left over"},
{"idle_checks-9", "{} snapshots are kept"},
{"idle_checks-10", "a snapshot is due at index {}"},
{"idle_checks-11", "a snapshot of {} bytes is reported with {}"},
{"idle_checks-12", "a member without a reserve monitors its disk"},
{"idle_checks-13", "space is low on an empty disk"},
{"idle_checks-14", "{} bytes are reserved for a state of {}"},
{"idle_checks-15", "the log's volume has a reserve of {} bytes"},
{"idle_checks-16", "space is not low with {} of {} bytes available"},
{"idle_checks-17", "space is low with {} of {} bytes available"},

// harness/wal/member/member_life.cc
{"member_life-1", "the log of an unfinished force opens"},
{"member_life-2", "a member with a reserve does not start on a full disk: {}"},
{"member_life-3", "a start is refused without a cause: {}"},
{"member_life-4", "damage is reported with the wrong code: {}"},
{"member_life-5", "a refused log changes a file"},
{"member_life-6", "a refused log leaves a file open"},
{"member_life-7", "a start warns of a log that had no fault: {}"},
{"member_life-8", "the state after a start is wrong: {}"},
{"member_life-9", "the member leads term {} after term {}"},
{"member_life-10", "the directory id must change with the cluster, and only then"},
{"member_life-11", "a derived cluster id must change with the cluster, and only then"},
{"member_life-12", "the state of an idle member is wrong: {}"},
{"member_life-13", "the member does not start after a force"},

// harness/wal/member/member_life_fuzz.cc
{"member_life_fuzz-1", "{}\n  The member's life:{}"},

// harness/wal/member/recoveries.cc
{"recoveries-1", "{} ignores an error in {}"},
{"recoveries-2", "{} leaves a file open"},
{"recoveries-3", "{} succeeds"},
{"recoveries-4", "{} changes a file"},
{"recoveries-5", "a force reports index {} and commit index {} for the state at {}"},
{"recoveries-6", "a force keeps {} bytes, which is not all that is recoverable"},
{"recoveries-7", "the state after a force is wrong: {}"},
{"recoveries-8", "a force is refused without a cause: {}"},
{"recoveries-9", "reset_members was not called"},
{"recoveries-10", "a refused force changes a file"},
{"recoveries-11", "a finished force leaves its marker"},
{"recoveries-12", "a force leaves out data, and sets nothing aside"},
{"recoveries-13", "a force has set nothing aside in {}"},
{"recoveries-14", "a force deletes a file with unused data"},
{"recoveries-15", "an unfinished member counts as a member"},
{"recoveries-16", "{} leaves a damaged member without a marker"},
{"recoveries-17", "ForceNewClusterFrom changes its source"},
{"recoveries-18", "a restore is refused: {}"},
{"recoveries-19", "a restore loads {} bytes at index {}, and not {} at index {}"},
{"recoveries-20", "the state machine gets a damaged backup"},
{"recoveries-21", "a sound member needs a repair: {}"},
{"recoveries-24", "a sound log does not open: {}"},
{"recoveries-25", "a replay does not end where the log does: {}"},
{"recoveries-26", "the state after a replay is wrong: {}"},
{"recoveries-27", "a start with another state is not refused: {}"},
{"recoveries-22", "a second program uses a running node's log"},
{"recoveries-23", "a refused second program changes a file, or leaves one open"},

// harness/wal/member/running_member.cc
{"running_member-1", "the first read returns {} of the state's {} bytes"},
{"running_member-2", "Stop fails without a fault: {}"},
{"running_member-3", "Stop succeeds although a write has failed"},
{"running_member-4", "a file stays open after the node has ended"},
{"running_member-5", "Stop leaves {} open"},
{"running_member-6", "Capture fails without a fault: {}"},
{"running_member-7", "a backup of {} bytes announces {}: {}"},
{"running_member-8", "the node keeps running after an error in {}"},
{"running_member-9", "{} stays open on an idle node"},
{"running_member-10", "the node accepts {}"},
{"running_member-11", "{} fails without a cause: {}"},
{"running_member-12", "a thread of the node has thrown: {}"},
{"running_member-13", "the node stops without a fault: {}"},

// harness/wal/member/text_machine.h
{"text_machine-1", "entry {} is applied to the state at {}"},

// harness/wal/wal_directory_fuzz.cc
{"wal_directory_fuzz-1", "{} cannot be written"},
{"wal_directory_fuzz-2", "the log directory cannot be created"},
{"wal_directory_fuzz-3", "the text report of the WAL failed or is empty"},
{"wal_directory_fuzz-4", "the JSON report of the WAL failed or is empty"},
{"wal_directory_fuzz-5", "inspecting the WAL modified its files"},
{"wal_directory_fuzz-6", "a failed open modified the WAL"},
{"wal_directory_fuzz-7", "the WAL opens although inspecting it failed: {}"},
{"wal_directory_fuzz-8", "the WAL report ({}) disagrees with recovery: {}"},
{"wal_directory_fuzz-9", "the recovered last index {} differs from the WAL report: {}"},
{"wal_directory_fuzz-10", "an accepted file `synced` changed when it was written again"},
{"wal_directory_fuzz-11", "a repair did not set {} aside"},
{"wal_directory_fuzz-15", "a dry run of a repair changed files"},
{"wal_directory_fuzz-16", "only the dry run of a repair fails: {}"},
{"wal_directory_fuzz-17", "a repair changed files, which its dry run did not announce"},
{"wal_directory_fuzz-12", "a refused or needless repair changed files"},
{"wal_directory_fuzz-13", "a repaired member cannot start"},
{"wal_directory_fuzz-14", "a repaired member may vote again in one of its old terms"},

// harness/world/clients.cc
{"clients-1", "client {} already has an open call"},

// harness/world/disk/disk.cc
{"disk-1", "simulated disk failure"},

// harness/world/disk/file_disk.cc
{"file_disk-4", "a read-back failed without a disk fault: {}"},
{"file_disk-6", "a background read includes entry {}, but only entries up to {} are safe from being overwritten"},
{"file_disk-1", "cannot open the storage: {}"},
{"file_disk-2", "creating a log in etcd's format"},
{"file_disk-5", "open files after a failed start"},
{"file_disk-3", "initializing the disk"},

// harness/world/disk/sim_disk.cc
{"sim_disk-1", "no write is waiting for an fsync"},
{"sim_disk-2", "an earlier write is still waiting for its fsync"},

// harness/world/disk/sim_file.cc
{"sim_file-1", "bit {} of byte {} is outside a file of {} bytes"},

// harness/world/disk/sim_file_system.cc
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
{"sim_file_system-15", "Operation not permitted"},
{"sim_file_system-12", "Directory not empty"},
{"sim_file_system-13", "make the directory"},
{"sim_file_system-14", "sync the directory"},

// harness/world/disk/sim_file_system_crash.cc
{"sim_file_system_crash-1", "got {} crash choices, expected {}"},
{"sim_file_system_crash-2", "file {} does not exist"},

// harness/world/disk/slow_snapshots.cc
{"slow_snapshots-1", "the node keeps asking for the unavailable snapshot at index {}"},

// harness/world/named_values.cc
{"named_values-1", "{}none, a list of nodes (1,3), one node (node1 to node{}) or a bit mask ({} to {})"},
{"named_values-2", "a number from {} to {}"},

// harness/world/network.cc
{"network-1", "only {} messages are in flight, expected at least {}"},
{"network-2", "only {} messages are on the link, expected at least {}"},

// harness/world/replica.cc
{"replica-1", "cannot load snapshot {}: {}"},
{"stepper-1/2", "cannot start node {}: {}"},

// harness/world/replica_bytes.cc
{"replica_bytes-1", "a read context has the unexpected length of {} bytes"},
{"replica_bytes-2", "the membership change number is missing"},
{"replica_bytes-3", "an empty disk rejected the initial snapshot"},
{"proposal-1", "a change of {} nodes cannot be encoded as a ConfChange (v1)"},

// harness/world/replica_effects.h
{"replica_effects-1", "entry {} is not a command: {}"},
{"replica-1/2", "cannot load snapshot {}: {}"},

// invariants/goal_needs_text.cc
{"goal_needs_text-1", "the goal '{}' needs a mechanism without a text"},

// invariants/linearizability/conflict_fuzz.cc
{"conflict_fuzz-1", "model {}: by brute force, operations {:b} {} in conflict:\n{}"},
{"conflict_fuzz-2", "are not"},
{"conflict_fuzz-3", "the conflict for model {} is neither self-contained nor marked as possibly non-minimal:\n{}"},
{"conflict_fuzz-4", "the minimized conflict for model {} is wrong: {}:\n{}"},

// invariants/linearizability/lin_fuzz.cc
{"history_fuzz-2/2", "wrong result from {} for model {}: {}"},
{"lin_fuzz-1", "a small budget"},

// invariants/linearizability/registers/sweep.cc
{"sweep-1", "the last of {} search widths must be unlimited"},

// invariants/linearizability/testing/brute_conflict.cc
{"brute_conflict-1/2", "{} operations are too many"},

// invariants/linearizability/testing/brute_force.cc
{"brute_conflict-1", "{} operations are too many"},

// raft/base/byte_string.cc
{"byte_string-1", "a part of {} bytes exceeds its buffer of {}"},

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
{"error-10", "invalid message: no correct peer sends it"},
{"error-11", "malformed data"},
{"error-12", "invalid configuration"},
{"error-13", "invalid membership change"},
{"error-14", "invalid durable state"},
{"error-15", "I/O error"},
{"error-16", "raft: stopped"},
{"error-17", "unknown error"},

// raft/base/histogram.cc
{"histogram-1", "invalid bucket count {}"},
{"histogram-2", "the first bucket bound must be positive, got {} ns"},
{"histogram-3", "negative duration: {} ns"},

// raft/base/jitter.cc
{"jitter-1", "the jitter range must be positive"},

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
{"impossible_fuzz-1", "the core did not reject an impossible message"},
{"impossible_fuzz-2", "a rejected message changed the core's state"},
{"impossible_fuzz-3", "StepFrequent disagrees with Step"},
{"impossible_fuzz-4", "RawNode accepted an impossible message"},
{"impossible_fuzz-5", "a rejected message changed RawNode's state"},

// raft/cluster/http/append_stream.cc
{"append_stream-1", "cannot send message type {} on an append stream"},
{"append_stream-2", "unexpected entry after the last of {}"},
{"append_stream-3", "an append is missing {} entries"},

// raft/cluster/http/incoming_bytes.cc
{"incoming_bytes-1", "consumed {} bytes of a buffer of {}"},

// raft/cluster/http/net/connect.cc
{"connect-1", "connecting to {} outside the loop thread"},

// raft/cluster/http/net/listener.cc
{"listener-1", "the listener has no accept callback"},

// raft/cluster/http/net/loop.cc
{"loop-12", "a loop on a Network has no Asio context"},
{"loop-10", "Loop::Stop called on the loop thread"},
{"loop-11", "a timer of {} ms has an empty task"},

// raft/cluster/http/net/socket.cc
{"socket-1", "concurrent reads on one socket"},
{"socket-2", "write of {} buffers while {} are still being written"},
{"socket-3", "read {} bytes into a buffer of {}"},
{"socket-4", "wrote {} bytes more than were queued"},

// raft/cluster/http/streams_fuzz.cc
{"streams_fuzz-1", "the parse result depends on how the input is split into chunks"},
{"streams_fuzz-4", "the checked blocks depend on how the input is split"},
{"streams_fuzz-5", "the reader accepted blocks that no writer produces"},
{"streams_fuzz-6", "valid checked blocks were refused"},
{"streams_fuzz-7", "a damaged block was accepted"},
{"streams_fuzz-2", "messages changed in a stream round trip"},
{"streams_fuzz-3", "append messages changed in a stream round trip"},

// raft/cluster/http/web/http_fuzz.cc
{"streams_fuzz-1/2", "the parse result depends on how the input is split into chunks"},

// raft/cluster/http/web/parser.cc
{"parser-1", "the header limit of {} bytes is too large"},
{"parser-2", "read {} bytes from an input of {}"},
{"parser-3", "Next called before the end of the message"},
{"parser-4", "keep_alive called before the end of the headers"},
{"parser-5", "body_size called before the end of the headers"},

// raft/cluster/http/web/request.cc
{"request-2", "invalid response status {}"},
{"request-1", "invalid request '{} {}' to {}"},

// raft/cluster/node/clock.h
{"clock-1", "tick must be positive, got {} ms"},

// raft/cluster/node/disk_log.cc
{"disk_log-1", "the log in {} was started twice"},
{"disk_log-2", "write of {} entries before the log started"},
{"disk_log-3", "entries up to {} reported durable outside the append thread"},
{"disk_log-4", "entries up to {} reported applied outside the loop thread"},
{"disk_log-5", "saving the snapshot at index {} would block the loop thread"},
{"disk_log-6", "compaction at index {} outside the loop thread"},

// raft/cluster/node/identity/backup.cc
{"recovery-2", "cannot restore {} without members"},

// raft/cluster/node/identity/force.cc
{"recovery-1", "a forced cluster has 1 member, not {}"},

// raft/cluster/node/identity/refused_changes.cc
{"refused_changes-1", "cannot record the refusal at index {} without a state on disk"},

// raft/cluster/node/lean_view.cc
{"lean_view-1", "the replacement for the snapshot at index {} is null or older"},
{"lean_view-2", "read the snapshot at index {} without a request"},
{"lean_view-3", "read the snapshot at index {}, expected {}"},

// raft/cluster/node/loop/applier.cc
{"applier-1", "cannot apply entry {} after entry {}"},
{"applier-2", "the membership change at index {} has no result"},

// raft/cluster/node/loop/apply_pipeline.cc
{"loop_applying-1", "entry {} {} a membership change"},
{"loop_applying-2", "came with"},
{"loop_applying-3", "came without"},
{"apply_pipeline-1", "entry {} is applied, but the log has the commit index {}"},
{"loop_applying-4", "apply completed with no batch pending"},
{"loop_applying-5", "{} results for {} entries"},
{"loop_applying-7", "restore completed with no snapshot pending"},

// raft/cluster/node/loop/log_retention.cc
{"loop_applying-11", "first log index {} does not fit the snapshot at {}"},

// raft/cluster/node/loop/loop.cc
{"loop-1", "node {:x} started twice"},
{"loop-2", "node {:x} ran outside its loop thread"},
{"loop-3", "{} writes completed, but {} were pending"},
{"loop-8", "node {:x} applied index {} beyond commit index {}"},
{"loop-9", "node {:x} regressed from term {}, applied {} to term {}, applied {}"},

// raft/cluster/node/loop/loop_calls.cc
{"loop-4", "a proposal in term {} became entry {} of term {}"},

// raft/cluster/node/loop/loop_effects.cc
{"loop-5", "node {:x} wrote {} entries {}"},
{"loop-6", "after it stopped"},
{"loop-7", "before it started"},

// raft/cluster/node/loop/open_calls.cc
{"open_calls-1", "request {} cannot wait for entry {}"},
{"open_calls-2", "request {} cannot wait for a command of {} bytes"},
{"open_calls-3", "the result for entry {} has index {}"},

// raft/cluster/node/loop/snapshot_schedule.cc
{"loop_applying-6", "the snapshot at index {} is not newer than the one at {}"},
{"loop_applying-8", "MsgSnap to node {:x} has no snapshot"},
{"loop_applying-9", "snapshot saved with none in progress"},
{"loop_applying-10", "snapshot index {} exceeds applied index {}"},

// raft/cluster/node/memory_log.cc
{"disk_log-2/2", "write of {} entries before the log started"},

// raft/cluster/node/node.cc
{"node-1", "a request completed twice"},

// raft/cluster/node/node_start.cc
{"node-2", "node {:x} has no log"},

// raft/cluster/node/snapshots/save_picture.cc
{"save_picture-1", "cannot save a snapshot at index 0"},

// raft/cluster/node/snapshots/snapshot_receiver.cc
{"snapshot_receiver-1", "a snapshot chunk was written outside a transfer"},

// raft/cluster/node/snapshots/snapshot_store.cc
{"snapshot_store-1", "the snapshot at index {} is not being received"},

// raft/cluster/node/worker.cc
{"worker-1", "posted an empty task"},
{"worker-2", "Worker::Join called on the worker's own thread"},

// raft/cluster/recording/moment.cc
{"moment-1", "unknown recording event type {}"},

// raft/confchange/changer.cc
{"changer-1", "{:x} is reserved for a storage thread"},
{"changer-2", "unexpected conf type {}"},
{"changer-3", "removed all voters"},
{"changer-4", "cannot add {:x}: it is already a member, but has no progress record"},
{"changer-5", "member {:x} has no progress record"},
{"changer-6", "members are not sorted in {}"},
{"changer-7", "{:x} has a progress record but is not in {}"},
{"changer-8", "{} is in LearnersNext, but not Voters[1]"},
{"changer-9", "{} is in LearnersNext, but is already marked as learner"},
{"changer-10", "{} is in Learners and Voters[1]"},
{"changer-11", "{} is in Learners, but is not marked as learner"},
{"changer-12", "no progress for {}"},
{"changer-13", "cfg.LearnersNext must be nil when not joint"},
{"changer-14", "AutoLeave must be false when not joint"},
{"changer-15", "can't apply simple config change in joint config"},
{"changer-16", "more than one voter changed without entering joint config"},
{"changer-17", "a simple change produced the joint configuration {}"},
{"changer-18", "config is already joint"},
{"changer-19", "can't make a zero-voter config joint"},
{"changer-20", "a joint change produced the non-joint configuration {}"},
{"changer-21", "can't leave a non-joint config"},
{"changer-22", "no voters remain after leaving {}"},

// raft/confchange/changer_fuzz.cc
{"changer_fuzz-1", "a member list is unsorted or has a duplicate ID"},
{"changer_fuzz-2", "Progress::is_learner disagrees with the configuration"},
{"changer_fuzz-3", "the progress map does not hold exactly the members"},
{"changer_fuzz-4", "the new configuration fails CheckMembership"},
{"changer_fuzz-5", "Restore rejected the ConfState of a valid configuration"},
{"changer_fuzz-6", "the configuration changed in a ConfState round trip"},
{"changer_fuzz-7", "the restored ConfState is not equivalent to the original"},
{"changer_fuzz-8", "the changer modified its input configuration"},
{"changer_fuzz-9", "a rejected change has an error code other than kBadConfChange"},
{"changer_fuzz-10", "a request to leave a joint configuration was rejected"},
{"changer_fuzz-11", "a change to a joint configuration did not leave joint consensus"},
{"changer_fuzz-12", "an accepted change removed all voters"},
{"changer_fuzz-13", "the new configuration differs from the model's"},

// raft/confchange/restore.cc
{"restore-1", "the ConfState describes no valid membership"},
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
{"election-1", "this node is already the leader"},
{"election-2", "this node is no voter, or has yet to install a snapshot"},
{"election-3", "a committed membership change has yet to be applied"},
{"election-4", "{:x} requested a vote from {:x} in state {}"},
{"election-5", "{:x} granted a lease of {} ticks, above the election timeout of {}"},
{"election-6", "{:x} voted in term {} for a candidate of term {}"},
{"election-7", "{:x} voted for both {:x} and {:x} in term {}"},
{"election-8", "{:x} ran CheckQuorum in state {}"},
{"election-9", "{:x} cannot transfer leadership to non-voter {:x}"},
{"election-10", "{:x} sent MsgTimeoutNow to {:x} in state {} with transferee {:x}"},

// raft/core/known_commits.cc
{"known_commits-1", "cannot read the term of committed entry {}: {}"},

// raft/core/lease.cc
{"lease-1", "{:x} acknowledged a heartbeat of tick {}, but the current tick is {}"},

// raft/core/lower_term.cc
{"lower_term-1", "term {} is not below {}"},

// raft/core/membership.cc
{"membership-1", "error scanning unapplied entries [{}, {}): {}"},
{"membership-2", "possible unapplied conf change at index {} (applied to {})"},
{"membership-3", "must transition out of joint config first"},
{"membership-4", "not in joint state; refusing empty conf change"},
{"membership-5", "must provide at least one peer to Bootstrap"},
{"membership-6", "can't bootstrap a nonempty Storage"},
{"membership-7", "a validated bootstrap change failed"},

// raft/core/possibility.cc
{"possibility-1", "a node never rejects itself"},
{"possibility-2", "this node has not reached that term"},
{"possibility-3", "a local message must have no term"},
{"possibility-4", "a peer must not send this local message"},
{"possibility-5", "it is for a storage thread"},
{"possibility-6", "invalid sender id"},
{"possibility-7", "it has no term"},
{"possibility-8", "no node sends it to itself"},
{"possibility-9", "index too large"},
{"possibility-10", "entries are not contiguous"},
{"possibility-11", "terms of entries are out of order"},
{"possibility-12", "impossible {} from {}: {}"},
{"possibility-13", "term too large"},
{"possibility-14", "it has no entries"},
{"possibility-15", "it must carry exactly one read request"},
{"possibility-16", "it acknowledges entries that were never sent"},
{"possibility-17", "it echoes a context that was never sent"},
{"possibility-18", "this node is the leader of that term"},
{"possibility-19", "its commit index exceeds the last log index"},
{"possibility-20", "its snapshot has an invalid term"},
{"possibility-21", "its configuration is invalid"},
{"possibility-22", "there is no storage thread"},
{"possibility-23", "it reports entries that were never handed out to apply"},
{"possibility-24", "storage does not have the snapshot"},
{"possibility-25", "storage does not have the entry"},

// raft/core/proposals.cc
{"proposals-1", "cannot decode a proposed membership change of {} bytes"},
{"proposals-2", "pending membership change at index {} exceeds last index {}"},
{"proposals-3", "{:x} appended entries in term {} without being leader"},
{"proposals-4", "{:x} appended an empty batch in term {}"},
{"proposals-5", "appended entries up to {}, but the last index is {}"},

// raft/core/raft.cc
{"raft-17", "Config::applied is 0, but the snapshot covers the entries from {0} to {1} of the log: restore it, and set applied to {1}"},
{"raft-1", "{:x} state.commit {} is out of range [{}, {}]"},
{"raft-2", "applied({}) is out of range [prevApplied({}), committed({})]"},
{"raft-3", "{:x} decreased its term from {} to {}"},
{"raft-4", "jitter of {} ticks is outside [0, {})"},
{"raft-5", "{:x} became its own follower in term {}"},
{"raft-6", "invalid transition [leader -> pre-candidate]"},
{"raft-7", "invalid transition [leader -> candidate]"},
{"raft-8", "invalid transition [follower -> leader]"},
{"raft-9", "{:x} won term {} after voting for {:x}"},
{"raft-10", "{:x} won term {}, which already has leader {:x}"},
{"raft-11", "{:x} became leader without being a member"},
{"raft-12", "empty entry was dropped"},
{"raft-13", "message should not be self-addressed when sending {}"},
{"raft-14", "{:x} cannot forward {} to {:x}"},
{"raft-15", "the lease that this node granted its leader has not expired"},
{"raft-16", "{:x} is leader in term {} but follows {:x}"},

// raft/core/read_only.cc
{"read_only-1", "read index {} is below the previous read index {}"},

// raft/core/reads.cc
{"reads-1", "a read request has {} entries, expected 1"},
{"reads-2", "read index {} exceeds commit index {}"},

// raft/core/replication.cc
{"replication-1", "{:x} sent entries to {:x} in term {} without being leader"},
{"replication-2", "the next index of {:x} is 0"},
{"replication-3", "the append to {:x} does not start at next index {}"},
{"replication-4", "{:x} sent heartbeats in term {} without being leader"},
{"replication-5", "invalid progress of {:x}: match {}, next {}, last index {}"},
{"replication-6", "{:x} tried to commit in term {} without being leader"},

// raft/core/snapshots.cc
{"snapshots-1", "unexpected error ({})"},
{"snapshots-2", "need non-empty snapshot"},
{"snapshots-3", "unable to restore config {}: {}"},
{"snapshots-4", "last index {} and commit index {} after restoring a snapshot at {}"},
{"snapshots-5", "{:x} is in StateSnapshot without a pending snapshot"},

// raft/driver.cc
{"driver-1", "no Ready to take"},
{"driver-2", "no write is pending"},
{"driver-3", "no write completion is pending"},
{"driver-4", "a Ready became durable in stage {}, which has no write"},
{"driver-5", "there is nothing to apply"},
{"driver-6", "batch {} is out of range: {} are queued"},
{"driver-7", "nothing is being applied"},
{"driver-8", "{} entries finished applying before they started"},
{"driver-9", "a self-addressed response failed: {}"},

// raft/driver_fuzz.cc
{"driver_fuzz-1", "the storage rejected the initial snapshot"},
{"driver_fuzz-2", "the term decreased"},
{"driver_fuzz-3", "the commit index decreased"},
{"driver_fuzz-4", "entries were not applied in consecutive order"},
{"driver_fuzz-5", "a normal entry was reported as a failed configuration change"},
{"driver_fuzz-6", "a failed configuration change was reported out of log order"},
{"driver_fuzz-7", "the node does not start"},
{"driver_fuzz-8", "an impossible message changed the node"},

// raft/durable/disk_storage/disk_appender.cc
{"disk_appender-1", "{} writes reported durable before an fsync"},

// raft/durable/disk_storage/disk_storage.cc
{"disk_storage-1", "the log on disk ends at {}, but its view ends at {}"},

// raft/durable/disk_storage/disk_storage_open.cc
{"disk_storage_open-1", "{} is the log of another node or cluster"},
{"disk_storage_open-2", "the snapshots at {} and {} are out of order"},
{"disk_storage_open-3", "{} starts after index {}, and no snapshot in {} that is readable and recorded covers the gap{}{}"},
{"disk_storage_open-4", "ignored {}: not a snapshot file"},
{"disk_storage_open-8", "{}; the snapshot at index {} makes that segment obsolete, so it was removed. Check this disk"},
{"disk_storage_open-5", "snapshots_kept must be positive"},
{"disk_storage_open-6", "{} has snapshots, but {} {}"},
{"disk_storage_open-7", "has no log for them"},
{"disk_storage_open-6/2", "does not exist"},

// raft/durable/disk_storage/disk_view.cc
{"disk_view-1", "the last cached entry is {}, but the last index is {}"},
{"disk_view-2", "entry {} is beyond last index {}"},
{"disk_view-3", "entries' hi({}) is out of bound lastindex({})"},
{"disk_view-4", "entry {} is missing after a read from disk"},
{"disk_view-5", "the snapshot's last entry {} is missing after a read from disk"},
{"disk_view-6", "truncation {} is out of order after truncation {}"},
{"disk_view-7", "the prepared snapshot is out of date"},
{"disk_view-8", "missing log entry [last: {}, append at: {}]"},
{"disk_view-9", "an empty cache accounts for {} bytes"},
{"disk_view-10", "entry {} does not follow entry {}"},
{"disk_view-11", "truncation {} completed, but the latest is {}"},
{"disk_view-12", "wrote entries up to {}, beyond last index {}"},
{"disk_view-13", "requested snapshot index {} exceeds last index {}"},
{"disk_view-14", "the log starts after {}, beyond the snapshot at {}"},

// raft/durable/disk_storage/disk_view_read.cc
{"disk_view_read-1", "the disk position of entry {} is unknown"},
{"disk_view_read-2", "empty range to read from disk: [{}, {})"},
{"disk_view_read-3", "a read from disk returned no entries"},
{"disk_view_read-4", "{} entries read from disk span indexes {} to {}"},
{"disk_view_read-5", "requested entries from index {}, but read {} others"},

// raft/durable/disk_storage/disk_writer.cc
{"disk_writer-1", "{} snapshots are out of order (last index {})"},
{"disk_writer-2", "cannot record the snapshot at index {} after the one at {}"},
{"disk_writer-3", "cannot write truncation {} after truncation {}"},
{"disk_writer-4", "snapshot index {} exceeds last index {}"},
{"disk_writer-5", "cannot prune {} snapshots down to {}"},

// raft/durable/file_system/file_system.h
{"file_system-1", "cannot link "},

// raft/durable/file_system/paths.cc
{"paths-1", "cannot read "},
{"paths-2", ": the file does not fit in memory"},
{"parser-2/2", "read {} bytes from an input of {}"},
{"paths-3", "empty file name in {}"},

// raft/durable/file_system/posix_file_system.cc
{"posix_file_system-1", "unknown open mode {}"},
{"sim_file_system-5/2", "file {} is not open"},
{"posix_file_system-2", "descriptor {} is in use for {}, but was returned for {}"},
{"posix_file_system-3", "allocate space for"},
{"posix_file_system-4", "{} is locked: another node uses it"},
{"posix_file_system-5", "create the directory"},
{"posix_file_system-6", "open the directory"},
{"sim_file_system-14/2", "sync the directory"},

// raft/durable/forgetful/forgetful_disk.cc
{"sim_file_system-5/3", "file {} is not open"},

// raft/durable/forgetful/forgetful_names.cc
{"forgetful_names-1", "{} is outside {}"},

// raft/durable/snapshots/snapshot_directory.cc
{"snapshot_directory-3", "cannot save {}: its data changed while it was written"},
{"snapshot_directory-1", "cannot write a snapshot file for index 0"},
{"snapshot_directory-2", "the snapshot at index {} has {} bytes, but its pieces have {}"},
{"snapshot_directory-5", "cannot save {}: its {} bytes exceed the limit of {}"},
{"snapshot_directory-6", "the snapshot"},
{"snapshot_directory-7", "cannot load {}: {}"},
{"snapshot_directory-4", "{} is damaged: {}"},

// raft/durable/snapshots/snapshot_file.cc
{"snapshot_file-2", "not a snapshot file"},
{"snapshot_file-5", "its {} bytes of data can only be read in pieces"},
{"snapshot_file-1", "a snapshot of term {} has index 0"},
{"snapshot_file-3", "snapshot checksum mismatch"},
{"snapshot_file-4", "its index {} and term {} do not match its file name"},

// raft/durable/snapshots/snapshot_file_fuzz.cc
{"trace_fuzz-1/2", "a snapshot file was rejected with an empty error message"},
{"snapshot_file_fuzz-1", "the snapshot's index or term differs from its file name"},
{"snapshot_file_fuzz-2", "the snapshot changed in a round trip"},

// raft/durable/snapshots/snapshot_reader.cc
{"snapshot_reader-1", "not a snapshot file, or truncated"},
{"snapshot_reader-2", "cannot read {} in pieces of 0 bytes"},
{"snapshot_reader-3", "it has no index"},
{"snapshot_file-3/2", "snapshot checksum mismatch"},
{"snapshot_reader-4", "it was truncated while it was read"},
{"snapshot_directory-4/3", "{} is damaged: {}"},
{"snapshot_reader-5", "{} is damaged: its index {} and term {} do not match its file name"},

// raft/durable/wal/contents.cc
{"contents-1", "metadata differs from that of earlier segments"},
{"contents-2", "found entry {}, expected {}"},
{"contents-3", "an entry has index 0"},
{"contents-4", "gap in the log: entry {} follows entry {}"},
{"contents-5", "two different entries have index {} and term {}"},
{"contents-6", "entry {} appears to be a hard state with a corrupt record type"},
{"contents-7", "cached entry {} does not follow entry {}"},
{"disk_view-9/2", "an empty cache accounts for {} bytes"},
{"contents-8", "a hard state of term {} follows one of term {}"},
{"contents-9", "entry {} of term {} follows an entry of term {}"},
{"contents-10", "commit index {} exceeds last index {}"},

// raft/durable/wal/directory.cc
{"directory-1", "segment {} is missing, but the file `tail` names it"},
{"directory-2", "the directory contains no log"},
{"directory-3", "{} snapshots but no segments"},
{"directory-4", "no segments to keep for index {}"},
{"directory-5", "the log starts with {}, after the snapshot at index {}: segments are missing"},
{"directory-6", "segment {} is missing or duplicated between {} and {}"},

// raft/durable/wal/entry_places.cc
{"entry_places-1", "the entry at offset {} has index 0"},
{"entry_places-2", "entry {} at offset {} is not after entry {} at offset {}"},

// raft/durable/wal/frame.cc
{"frame-1", "cannot encode a frame of {} bytes with {} bytes of padding"},
{"frame-2", "no room for a frame length at offset {} of {} bytes"},
{"frame-3", "a record of {} bytes does not fit in a frame"},
{"frame-4", "offset {} is outside of {} bytes"},

// raft/durable/wal/log.cc
{"log-12", "open_segments_max is {}, but a new segment needs 2"},
{"log-1", "cannot write {} bytes to a segment of {} bytes with {} files open"},
{"log-2", "entry {} of {} bytes is too long for the log"},
{"log-3", "entry {} leaves a gap: the next index is {}"},
{"log-4", "{} entries up to index {} are not contiguous"},
{"log-5", "cannot write a hard state of term {} after term {}"},
{"log-6", "cannot record a snapshot at index 0"},
{"log-7", "the snapshot has too many members for a log record"},
{"log-8", "a segment of {} bytes was synced up to {}"},
{"log-9", "cannot remove the last segment"},
{"log-10", "{} segments have {} open files"},
{"log-11", "the log is closed"},

// raft/durable/wal/log_open.cc
{"log_open-1", "{} already exists"},
{"log_open-2", "the metadata is too long for a log record"},
{"log_open-3", "invalid initial log: {} entries from index {}, commit index {}"},
{"log_open-4", "entry {} is too long for the log"},
{"log_open-5", "invalid range of {} segments: [{}, {})"},
{"log_open-6", "{} changed while it was being opened"},
{"log_open-7", "a torn tail of {} bytes at offset {} exceeds the file size {}"},
{"log_open-8", "records end at offset {}, beyond the file size {}"},
{"log_open-9", "cut {} bytes at {}:{} ({}) as a torn tail; if this disk ignores fsync, an acknowledged entry may be lost"},
{"log_open-10", "ignored {}: not a log file"},

// raft/durable/wal/read_entries.cc
{"read_entries-1", "{} is damaged at {}: {} (while reading entry {})"},
{"read_entries-2", "read entry {}, expected {}"},
{"read_entries-3", "{} was read before it was opened"},
{"read_entries-4", "unexpected end of records"},
{"disk_view_read-1/2", "the disk position of entry {} is unknown"},
{"read_entries-5", "the positions of entries {} and {} are out of order"},

// raft/durable/wal/read_log.cc
{"read_log-13", "the initial members are incomplete"},
{"read_log-1", "; it is entry {} of term {}, {}"},
{"read_log-2", "which is committed"},
{"read_log-3", "not known to be committed"},
{"read_log-4", "{} is damaged at {}: {} (before it: entries up to {}, commit {})"},
{"read_log-5", "the segment belongs to another log"},
{"read_log-6", "the segment header is incomplete"},
{"read_log-7", "zeros follow the last record, but this is not the last segment"},
{"read_log-8", "{}; this is not a torn write: {}"},
{"read_log-9", "torn record at offset {}, beyond the file size {}"},
{"read_log-10", "segment {} is out of range: the log has {}"},
{"read_log-12", "synced records are lost: the log ends at offset {} of segment {}, but was synced up to offset {} of segment {}"},
{"read_log-11", "it names no segment"},
{"snapshot_directory-4/2", "{} is damaged: {}"},

// raft/durable/wal/record.cc
{"record-1", "a record of type {} has fields of another type"},
{"record-2", "a sync mark must not end with 0, as torn records do"},

// raft/durable/wal/segment_reader.cc
{"segment_reader-1", "data follows a zero record length"},
{"segment_reader-2", "the file ends inside a record length"},
{"segment_reader-3", "invalid record length"},
{"segment_reader-4", "the file ends inside the record"},
{"segment_reader-5", "nonzero padding"},
{"segment_reader-6", "unexpected record type"},
{"segment_reader-7", "a sync mark in a log without an id"},
{"segment_reader-8", "a sync mark from another position or log"},
{"segment_reader-9", "the data does not match the record type"},
{"segment_reader-10", "record checksum mismatch"},
{"segment_reader-11", "offset {} is before the buffer, which starts at {}"},
{"segment_reader-12", "malformed record"},
{"segment_reader-13", "a record ends at offset {}, past the end of the file at {}"},

// raft/durable/wal/segment_writer.cc
{"segment_writer-1", "segment header at offset {}, expected 0"},
{"segment_writer-2", "record written before the segment header"},
{"segment_writer-3", "a segment of {} bytes is synced up to {}"},
{"segment_writer-4", "unaligned frame at offset {}"},

// raft/durable/wal/tail_file.cc
{"tail_file-1", " is damaged: it names no segment"},

// raft/durable/wal/term_ranges.cc
{"term_ranges-1", "index {} is outside the log [{}, {}]"},
{"term_ranges-2", "no term is known after index {}"},
{"term_ranges-3", "cannot truncate at index {}: the log starts after {}"},
{"term_ranges-4", "{} term ranges remain for the entries [{}, {}]"},

// raft/durable/wal/torn_tail.cc
{"torn_tail-1", "a frame ends at unit {}, beyond the last unit {}"},
{"torn_tail-2", "invalid frame offset {} in a file of {} bytes"},
{"torn_tail-3", "the header was synced before the file was renamed"},
{"torn_tail-4", "the record at {} shows that it was synced"},
{"torn_tail-5", "valid records follow from offset {} to the end of the log"},
{"torn_tail-6", "an interrupted write cannot produce these bytes"},

// raft/durable/wal/wal_record_fuzz.cc
{"wal_record_fuzz-4", "a record's payload changed in a round trip"},
{"wal_record_fuzz-1", "a re-encoded payload differs by more than omitted fields"},
{"wal_record_fuzz-5", "a re-encoded payload has the same size but different bytes"},
{"wal_record_fuzz-2", "a re-encoded record has different bytes or the wrong size"},
{"wal_record_fuzz-3", "a re-encoded frame differs from the input"},

// raft/durable/wal/wal_segment_fuzz.cc
{"wal_segment_fuzz-1", "the frame at offset {} has wrong bounds or re-encodes differently"},
{"wal_segment_fuzz-2", "the segment reader stopped at offset {} instead of {}"},
{"wal_segment_fuzz-3", "non-zero bytes follow a clean end of the segment"},
{"wal_segment_fuzz-4", "corruption was reported with an empty reason"},

// raft/example/kv/command.cc
{"command-1", "a command is truncated, has trailing bytes or holds a malformed number"},
{"command-2", "unknown command type"},

// raft/example/kv/gob.cc
{"gob-1", "the field {} is not a string"},
{"gob-2", "the field {} has an unsupported type"},
{"gob-3", "the value has an undefined type"},
{"gob-4", "field number out of range"},
{"gob-5", "the value is truncated or has trailing bytes"},
{"gob-6", "expected a type definition and a value"},
{"gob-7", "the type definition is not a struct"},

// raft/example/kv/gob_fuzz.cc
{"gob_fuzz-1", "gob: "},
{"gob_fuzz-2", "the decoding error lacks the gob prefix"},
{"gob_fuzz-3", "the put changed in a gob round trip"},

// raft/example/kv/kv_fuzz.cc
{"kv_fuzz-1", "a decoding error has the wrong code or an empty message"},
{"kv_fuzz-2", "a re-encoded command differs from the input"},
{"kv_fuzz-3", "a retried command returned a different result"},
{"kv_fuzz-4", "a restored store's snapshot differs from the input"},
{"kv_fuzz-5", "the store changed in a snapshot round trip"},
{"kv_fuzz-6", "equal stores have different fingerprints"},

// raft/example/kv/store.cc
{"store-1", "the store snapshot is truncated or holds a malformed number"},
{"store-2", "the store snapshot has unsorted keys or clients, an outcome with unknown flags, an invalid session, or trailing bytes"},

// raft/example/kv_server/store/exchange.cc
{"exchange-1", "malformed message between the service and its state machine"},
{"exchange-2", "a command was applied without an outcome"},

// raft/example/kv_server/tests/call_fuzz.cc
{"call_fuzz-1", "a rejected request lacks a 4xx status or an error message"},
{"call_fuzz-2", "the command changed in a round trip"},
{"call_fuzz-3", "the expected value changed in a percent-encoding round trip"},
{"call_fuzz-5", "the canonical spelling of a key names another key"},
{"call_fuzz-4", "raftexample mode accepted a command other than a put"},
{"call_fuzz-6", "the state machine changed in a snapshot round trip"},
{"call_fuzz-7", "equal state machines have different digests"},
{"call_fuzz-8", "a refused entry has the wrong error, or changed the state"},
{"call_fuzz-9", "a restored state depends on how its snapshot is split"},

// raft/log/log_fuzz.cc
{"log_fuzz-1", "the commit index differs from the model's"},
{"log_fuzz-2", "the applied index exceeds the applying index"},
{"log_fuzz-3", "the applying index exceeds the commit index"},
{"log_fuzz-4", "the log's first index differs from the model's"},
{"log_fuzz-5", "the log's last index or term differs from the model's"},
{"log_fuzz-6", "an entry has another term"},
{"log_fuzz-7", "the log has an entry past its last index"},
{"log_fuzz-8", "the log cannot be read"},
{"log_fuzz-9", "the log's entries differ from the model's"},
{"log_fuzz-10", "the result of an append differs from the model's"},
{"log_fuzz-11", "the storage rejected a pending snapshot as out of date"},
{"log_fuzz-12", "an applied entry differs from the model's"},
{"log_fuzz-13", "an applied entry is not in stable storage"},
{"log_fuzz-14", "the storage failed to compact applied entries"},
{"log_fuzz-15", "an entry marked stable is missing from storage"},
{"log_fuzz-16", "an entry marked stable has a different term in storage"},

// raft/log/raft_log.cc
{"raft_log-1", "storage reports the invalid index range [{}, {}]"},
{"raft_log-2", "unexpected error when getting the last term at {}: {}"},
{"snapshots-1/2", "unexpected error ({})"},
{"raft_log-3", "entry {} conflict with committed entry [committed({})]"},
{"raft_log-4", "index, {}, is out of range [{}]"},
{"raft_log-5", "after({}) is out of range [committed({})]"},
{"raft_log-6", "tocommit({}) is out of range [lastIndex({})]. Was the raft log corrupted, truncated, or lost?"},
{"raft_log-7", "a snapshot at index {} is below commit index {}"},
{"raft_log-8", "applying entry size ({}-{})={} not positive"},
{"raft_log-9", "unexpected error when getting unapplied entries ({})"},
{"raft_log-10", "applying({}) is out of range [prevApplying({}), committed({})]"},
{"raft-2/2", "applied({}) is out of range [prevApplied({}), committed({})]"},
{"raft_log-11", "invalid slice {} > {}"},
{"raft_log-12", "slice[{},{}) out of bound [{},{}]"},
{"raft_log-13", "entries[{}:{}) is unavailable from storage"},
{"raft_log-14", "got 0 entries in [{}, {})"},
{"raft_log-15", "requested entries [{}, {}), but storage returned {} others"},
{"raft_log-16", "committed={}, applied={}, applying={}, unstable.offset={}, unstable.offsetInProgress={}, len(unstable.Entries)={}"},

// raft/log/storage_guard.h
{"storage_guard-1", "cannot read the log storage"},

// raft/log/unstable.cc
{"unstable-1", "in-progress offset {} is outside the unstable entries [{}, {})"},
{"unstable-2", "{} entries from index {} to {} are not contiguous"},
{"unstable-3", "cannot append entry {} to a log that starts after {}"},
{"unstable-4", "invalid unstable.slice {} > {}"},
{"unstable-5", "unstable.slice[{},{}) out of bound [{},{}]"},

// raft/quorum/joint.cc
{"joint-1", "voters are not sorted: {:x} follows {:x}"},

// raft/quorum/quorum_fuzz.cc
{"log_fuzz-1/2", "the commit index differs from the model's"},
{"quorum_fuzz-1", "the vote result differs from the model's"},
{"quorum_fuzz-2", "JointVoters::Contains disagrees with the voter lists"},
{"quorum_fuzz-3", "JointVoters::All is not the union of the voter lists"},

// raft/raw_node.cc
{"raw_node-1", "a local message failed: {}"},

// raft/raw_node_ready.cc
{"raw_node_ready-1", "{:x} has work that HasReady does not report"},
{"raw_node_ready-2", "two accepted Ready structs without call to Advance"},
{"raw_node_ready-3", "{:x} has no Advance for applied entry {}"},
{"raw_node_ready-4", "committed entry {} does not follow entry {}"},
{"raw_node_ready-5", "{:x} has {} undelivered responses to its last Ready"},
{"raw_node_ready-6", "Advance must not be called when using AsyncStorageWrites"},

// raft/storage/conformance.cc
{"conformance-1", "Entries with a limit of {} bytes returned {} entries, expected {}"},
{"conformance-2", "Entries(3, 5) returned the wrong entries"},
{"conformance-3", "entries changed after they were returned"},
{"conformance-4", "reading a compacted entry did not return kCompacted"},
{"conformance-5", "reading a compacted term did not return kCompacted"},
{"conformance-6", "A new storage has an empty state and an empty log."},
{"conformance-7", "Appended entries are read back, also after a restart."},
{"conformance-8", "The last saved term, vote and commit index are read back."},
{"conformance-9", "An append permanently replaces the entries at and after its first index."},
{"conformance-10", "Entries respects the limit on encoded bytes, but returns at least one entry."},
{"conformance-11", "Returned entries never change."},
{"conformance-12", "A snapshot from a leader replaces the whole log."},
{"conformance-13", "Compaction keeps the entries after the snapshot, and the term before the first entry."},
{"conformance-14", "After random operations, reads match a simple in-memory model."},

// raft/storage/conformance_model.cc
{"conformance_model-1", "the first index is {}, expected at most {}"},
{"conformance_model-2", "the last index is {}, expected {}"},
{"conformance_model-3", "Load returned the hard state {}, expected {}"},
{"conformance_model-4", "Load returned the membership {}, expected {}"},
{"conformance_model-5", "Snapshot: null"},
{"conformance_model-6", "Snapshot returned the wrong snapshot, at index {}"},
{"conformance_model-7", "TermAt({}) is {}, not {}"},
{"conformance_model-8", "TermAt beyond the last index did not return kUnavailable"},
{"conformance-2/2", "Entries({}, {}) returned the wrong entries"},

// raft/storage/entry_chunks.cc
{"entry_chunks-1", "cannot drop {} of {} entries"},

// raft/storage/memory_storage.cc
{"disk_view-3/2", "entries' hi({}) is out of bound lastindex({})"},
{"memory_storage-1", "empty range of entries [{}, {})"},
{"memory_storage-2", "cannot replace the snapshot at index {} with null"},
{"memory_storage-3", "snapshot {} is out of bound lastindex({})"},
{"memory_storage-4", "compact {} is out of bound lastindex({})"},
{"unstable-2/2", "{} entries from index {} to {} are not contiguous"},
{"disk_view-8/2", "missing log entry [last: {}, append at: {}]"},

// raft/tracker/inflights.cc
{"inflights-1", "cannot add into a full inflights"},
{"inflights-2", "in-flight index {} is below the previous index {}"},
{"inflights-3", "a message of {} bytes exceeds the {} bytes in flight"},

// raft/tracker/progress.cc
{"progress-1", "{} has a pending snapshot at index {}"},
{"progress-2", "snapshot index {} is below match index {}"},
{"progress-3", "sending append in unhandled state {}"},

// raft/tracker/tracker.cc
{"tracker-1", "{} is not joint but has LearnersNext or AutoLeave"},
{"tracker-2", "cannot insert {:x} into the unsorted set {}"},
{"tracker-3", "cannot erase {:x} from the unsorted set {}"},
{"tracker-4", "invalid initial progress of peer {:x}: match {}, next {}"},
{"tracker-5", "peer {:x} is already tracked"},

// raft/transport/exchange.h
{"exchange-3", "transport of node {:x} started twice"},

// raft/transport/loopback.cc
{"loopback-1", "message for {:x}, which is not connected"},

// raft/transport/node_messages_fuzz.cc
{"node_messages_fuzz-1", "the decoder of a {} disagrees with KindOf"},
{"node_messages_fuzz-2", "a {} changed in a round trip"},
{"node_messages_fuzz-3", "the fields that a node adds changed in a round trip"},

// raft/wire/conf_change_codec.cc
{"conf_change_codec-1", "a membership change of {} bytes was encoded in {}"},
{"conf_change_codec-2", "change type"},
{"conf_change_codec-3", "a membership change"},

// raft/wire/decode.cc
{"decode-1", "entry type"},
{"decode-2", "more than {} levels of responses"},
{"decode-3", "message type"},
{"decode-4", "an entry"},
{"decode-5", "a hard state"},

// raft/wire/encode.cc
{"encode-2", "cannot encode {} bytes: no reader accepts more than {}"},
{"encode-1", "encoded {} bytes into a buffer of {}"},
{"decode-2/2", "more than {} levels of responses"},

// raft/wire/reader.cc
{"reader-1", "cannot decode {}: {}"},
{"reader-2", "{} at byte {}, outside the input of {} bytes"},
{"reader-3", "{} at byte {}"},
{"reader-4", "field number too large"},
{"reader-5", "truncated varint"},
{"reader-6", "varint overflows 64 bits"},
{"reader-7", "invalid length {}"},
{"reader-8", "truncated fixed-width field"},
{"reader-9", "field number 0"},
{"reader-10", "unsupported wire type {}"},

// raft/wire/reader.h
{"reader-11", "too many bytes"},

// raft/wire/wire_fuzz.cc
{"kv_fuzz-1/2", "a decoding error has the wrong code or an empty message"},
{"wire_fuzz-1", "protobuf rejects bytes that the codec accepted"},
{"wire_fuzz-2", "protobuf and the codec decode different values: {}"},
{"wire_fuzz-3", "EncodedSize returned {}, but the encoding has {} bytes"},
{"wire_fuzz-4", "protobuf and the codec encode different bytes: {}"},
{"wire_fuzz-5", "the value changed in a codec round trip: {}"},
{"wire_fuzz-6", "TakeMessage and DecodeMessage return different results"},

// Retired keys, which are never reused
{"mutate-1", ""},
{"paths-4", ""},
{"settings_help-1", ""},
