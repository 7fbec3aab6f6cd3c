"""The floors of the house: which room may use which.

One table for two readers: BUILD files take their visibility from it, and
ci/checks/layers_test.py holds every #include against it (so this file keeps to
what Bazel and Python both understand).

A room is a folder, or one pair of files where a folder holds several rooms
(raft/types.h is `raft/types`). The rooms stand lowest first, each with the
rooms it may use besides itself.
"""

_WORDS = ["raft/base", "raft/types", "raft/wire", "raft/describe"]
_PARTS = _WORDS + ["raft/quorum"]
_CONFIGURATIONS = _PARTS + ["raft/tracker", "raft/confchange"]
_STORED = _CONFIGURATIONS + ["raft/storage"]
_FILES = ["raft/durable/crc32c", "raft/durable/file_system"]
_DURABLE = _FILES + ["raft/durable/forgetful", "raft/durable/wal", "raft/durable/snapshots", "raft/durable/disk_storage", "raft/durable/reserve"]
_CORE = _STORED + ["raft/log", "raft/core"]
_DRIVEN = _CORE + ["raft/raw_node", "raft/driver"]
_LIBRARY = _DRIVEN + ["raft/transport", "raft/example"]
_CHECKED = _LIBRARY + _DURABLE + ["invariants", "invariants/linearizability"]
_HTTP = ["raft/cluster/http", "raft/cluster/http/net", "raft/cluster/http/web"]
_WORLD = _CHECKED + ["harness/world"]
_ACTION = _WORLD + ["harness/action"]
_TRACE = _ACTION + ["harness/trace"]
_CHOSEN = _TRACE + ["harness/strategy"]
_RUN = _CHOSEN + ["harness/run"]
_SEARCH = _RUN + ["harness/explore", "harness/script", "harness/flags"]
_TESTED = _SEARCH + ["harness/property", "harness/fuzz", "harness/bench"]

ROOMS = {
    "raft/base": [],
    "raft/types": ["raft/base"],
    "raft/wire": ["raft/base", "raft/types"],
    "raft/describe": ["raft/base", "raft/types", "raft/wire"],
    "raft/quorum": _WORDS,
    "raft/tracker": _PARTS,
    "raft/confchange": _PARTS + ["raft/tracker"],
    "raft/storage": _CONFIGURATIONS,
    "raft/durable/crc32c": [],
    "raft/durable/file_system": ["raft/base"],
    "raft/durable/forgetful": ["raft/base", "raft/durable/file_system"],
    "raft/durable/wal": _WORDS + _FILES,
    "raft/durable/snapshots": _WORDS + _FILES + ["raft/durable/wal"],
    "raft/log": _STORED,
    "raft/core": _STORED + ["raft/log"],
    "raft/raw_node": _CORE,
    "raft/raw_node_ready": _CORE + ["raft/raw_node"],
    "raft/raw_node_text": _CORE + ["raft/raw_node"],
    "raft/driver": _CORE + ["raft/raw_node"],
    "raft/durable/disk_storage": _DRIVEN + _FILES + ["raft/durable/wal", "raft/durable/snapshots"],
    "raft/durable/reserve": _WORDS + _FILES + ["raft/durable/wal", "raft/durable/snapshots", "raft/durable/disk_storage"],
    "raft/transport": _DRIVEN,
    "raft/example": _DRIVEN + ["raft/transport"],
    "raft/cluster/http": _WORDS,
    "raft/cluster/http/net": ["raft/base"],
    "raft/cluster/http/web": ["raft/base", "raft/cluster/http/net"],
    "raft/cluster/http/peer": _WORDS + ["raft/transport"] + _HTTP,
    "raft/cluster/state_machine": _WORDS,
    "raft/cluster/node": _DRIVEN + _DURABLE + ["raft/transport", "raft/cluster/state_machine"],
    "raft/cluster/recording": _STORED + ["raft/cluster/node"],
    "raft/example/start_counter": _LIBRARY + _DURABLE,
    "raft/example/durable_nodes": _LIBRARY + _DURABLE + ["raft/cluster/state_machine", "raft/cluster/node"],
    "raft/example/one_node": _LIBRARY + ["raft/cluster/state_machine", "raft/cluster/node"],
    "raft/example/sqlite": _LIBRARY + _FILES + _HTTP + ["raft/cluster/http/peer", "raft/cluster/state_machine", "raft/cluster/node"],
    "raft/example/guide": _LIBRARY + _FILES + ["raft/cluster/state_machine", "raft/cluster/node"],
    "raft/example/kv_server/cgroup": [],
    "raft/example/kv_server": _LIBRARY + _DURABLE + _HTTP + ["raft/example/kv_server/cgroup", "raft/cluster/http/peer", "raft/cluster/state_machine", "raft/cluster/node", "raft/cluster/recording"],
    "raft/behaviour": _DRIVEN,
    "invariants": _WORDS,
    "invariants/linearizability": ["raft/base"],
    "harness/flags": ["raft/example/kv_server/cgroup"],
    "harness/world": _CHECKED,
    "harness/durable": _WORLD + ["harness/flags", "raft/cluster/state_machine", "raft/cluster/node"],
    "harness/action": _WORLD + ["raft/cluster/state_machine"],
    # A backend uses nothing above the interpreter. Only programs, the installed
    # APIs and harness/subject may name one: see BACKEND_USERS. Servers contain
    # nodes, and use their disks.
    "harness/backends/subject": _ACTION,
    "harness/backends/causes": _DRIVEN + ["invariants", "raft/transport", "raft/cluster/node"],
    "harness/backends/node": _ACTION + ["harness/backends/causes", "raft/cluster/state_machine", "raft/cluster/node", "raft/example/kv_server"],
    "harness/backends/server": _ACTION + _HTTP + ["harness/backends/causes", "harness/backends/node", "raft/cluster/http/peer", "raft/cluster/state_machine", "raft/cluster/node", "raft/example/kv_server"],
    "harness/trace": _ACTION + ["harness/flags"],
    "harness/flags/launcher": [],
    "harness/subject/kits/c": [],
    "harness/subject/adapters/raftproof": _DRIVEN + ["harness/subject/kits/c"],
    "harness/lin": _TRACE + ["harness/flags"],
    "harness/strategy": _TRACE,
    "harness/fuzz": _CHOSEN,
    "harness/subject": _CHOSEN + ["harness/backends/subject", "harness/flags"],
    "harness/view": _CHOSEN + ["harness/flags", "raft/cluster/recording"],
    "harness/explore": _CHOSEN + ["harness/flags"],
    "harness/run": _CHOSEN + ["harness/flags", "harness/view", "harness/explore"],
    "harness/property": _RUN + ["harness/flags", "harness/view"],
    "harness/node_sim": _RUN + ["harness/explore", "harness/property", "harness/backends/node", "harness/backends/server", "harness/fuzz", "harness/flags", "harness/view", "raft/cluster/state_machine", "raft/cluster/node", "raft/example/kv_server"],
    "harness/scenario": _RUN + ["harness/explore", "harness/node_sim", "harness/backends/node", "harness/backends/subject", "raft/example/kv_server"],
    "harness/conformance": _CHOSEN + _HTTP + ["harness/backends/node", "harness/node_sim", "raft/cluster/http/peer", "raft/cluster/node", "raft/example/sqlite"],
    "harness/script": _RUN + ["harness/flags"],
    "harness/canary": _SEARCH,
    "harness/bench": _SEARCH,
    "harness/chaos/supervisor": [],
    "harness/chaos": ["raft/example/kv_server"],
    "ci/checks/compat": ["raft/example/kv_server"],
    "corpus/compat": _DRIVEN + _DURABLE + ["raft/cluster/node", "harness/node_sim"],
    "harness/wal": _WORLD + ["harness/durable", "raft/cluster/node"],
    "harness/wal/member": _WORLD + ["harness/backends/node", "harness/wal", "raft/cluster/state_machine", "raft/cluster/node"],
    "harness/interop": _STORED + _DURABLE + ["harness/flags"],
    "harness/raftproof_server": _ACTION + ["harness/backends/server", "harness/node_sim"],
    "harness/print_settings": _ACTION + ["harness/backends/node", "harness/backends/server"],
    "harness/raftproof_tools": _TESTED + ["harness/subject", "harness/lin", "harness/wal"],
    "harness/raftproof_no_tools": ["harness/raftproof_tools"],
    "harness/raftproof": _TESTED + ["harness/backends/node", "harness/backends/subject", "harness/node_sim", "harness/view", "harness/flags/launcher", "harness/raftproof_tools"],
}

BACKEND_USERS = ["harness/print_settings", "harness/raftproof", "harness/raftproof_server", "harness/backends/node", "harness/backends/server", "harness/node_sim", "harness/conformance", "harness/wal/member", "harness/scenario", "harness/subject"]

# A header that only some files may name, although the floors would allow more:
# the beginnings of those files' paths. Tests and benches may name it anywhere
# but in invariants/.
SEALED = {
    "raft/raw_node.h": [
        "raft/",
        "harness/world/replica.",
        "harness/conformance/log_store.h",
        "harness/backends/node/",
        "harness/script/",
        "harness/bench/library_workload.",
        "harness/subject/adapters/raftproof/",
    ],
    "raft/core/raft.h": ["raft/", "harness/world/replica.", "harness/script/"],
}

# Includes that may close a cycle; any other cycle is an error. A header and the
# source of the same name count as one file.
MUTUAL = {
    "harness/backends/server/checks/cause_watch": ["servers"],
    "harness/backends/subject/subject_backend": ["doer", "node_memo"],
    "harness/view/frames": ["cause", "deferred_work", "flights", "folding", "shown_calls", "shown_entries", "shown_node", "stall", "subject_words"],
    "harness/view/words": ["subject_words"],
    "harness/world/replica": ["replica_effects"],
    "invariants/linearizability/model": ["model_tables"],
    "raft/cluster/http/net/socket": ["make_socket"],
    "raft/cluster/http/web/server": ["connection"],
    "raft/durable/forgetful/forgetful_file_system": ["forgetful_disk"],
    "raft/example/kv_server/server/flags": ["network_flags"],
    "raft/storage/conformance": ["conformance_model"],
}

# Only these rooms know protobuf.
PROTOBUF_ROOMS = ["raft/wire", "harness/trace"]

# The rooms that are a pair of files: their folder is their Bazel package.
_FILE_ROOMS = {
    "raft/types": "raft",
    "raft/raw_node": "raft",
    "raft/raw_node_ready": "raft",
    "raft/raw_node_text": "raft",
    "raft/driver": "raft",
    "raft/durable/crc32c": "raft/durable",
    "raft/cluster/state_machine": "raft/cluster",
    "raft/example/start_counter": "raft/example",
    "raft/example/durable_nodes": "raft/example",
    "raft/example/one_node": "raft/example",
    "harness/print_settings": "harness",
    "harness/raftproof": "harness",
    "harness/raftproof_no_tools": "harness",
    "harness/raftproof_server": "harness",
    "harness/raftproof_tools": "harness",
}

def seen_from_above(room):
    """Returns the visibility of a target of `room`: the rooms that may use it.

    In a BUILD file:

        package(default_visibility = seen_from_above("raft/quorum"))
    """
    if room not in ROOMS:
        fail("ci/bazel/floors.bzl has no row for the module " + room)
    packages = {}
    for user, used in ROOMS.items():
        if user == room or room in used:
            package = "//%s:__subpackages__" % user
            if user in _FILE_ROOMS:
                package = "//%s:__pkg__" % _FILE_ROOMS[user]
            packages[package] = True
    if room.startswith("raft/"):
        # It hands all of the library to embedders.
        packages["//raft/embed:__pkg__"] = True
    return sorted(packages)
